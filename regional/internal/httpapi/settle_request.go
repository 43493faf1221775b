package httpapi

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// idempotencyKey is the header field that names a settlement without a reservation. maxKeyBytes bounds its value.
const (
	idempotencyKey = "Idempotency-Key"
	maxKeyBytes    = 255
)

// settlement is what a request to /v1/settle asks for.
type settlement struct {
	enforce.Request
	id         string // the same for all that count once together, empty if it counts each time
	escapedKey string // of the sources
	// hasReservation is false for a settlement by descriptors.
	hasReservation bool
}

// readSettlement reads a request from its URL, from a form or from JSON.
func (cfg *Config) readSettlement(r *http.Request) (s settlement, err error) {
	body, kind, err := readBody(r)
	switch {
	case err != nil:
	case len(body) == 0:
		s, err = cfg.parseSettleQuery(r.URL.RawQuery, cfg.sources(r))
	case r.URL.RawQuery != "":
		err = fmt.Errorf("%w: send the parameters in the URL or in the body, not in both", ErrBadRequest)
	case kind == formType:
		s, err = cfg.parseSettleQuery(strings.TrimRight(string(body), "\r\n"), cfg.sources(r))
	case kind == jsonType:
		s, err = cfg.parseSettleBody(body)
	default:
		err = fmt.Errorf("%w: a body must be of type %s or %s, not %q", ErrBadRequest, jsonType, formType, r.Header.Get("Content-Type"))
	}
	keys := r.Header.Values(idempotencyKey)
	if err != nil || len(keys) == 0 {
		return s, err
	}
	key := keys[0]
	if len(key) >= 2 && key[0] == '"' && key[len(key)-1] == '"' { // as the IETF's draft writes it
		key = key[1 : len(key)-1]
	}
	if len(keys) > 1 || key == "" || len(key) > maxKeyBytes {
		return s, fmt.Errorf("%w: %s: expected a single value of 1 to %d bytes", ErrBadRequest, idempotencyKey, maxKeyBytes)
	}
	s.id = cmp.Or(s.id, fmt.Sprintf("key %q %q", s.Domain, key)) // a reservation comes first
	return s, nil
}

// parseSettleBody reads a reservation and the actual cost, or all that a reservation would have.
func (cfg *Config) parseSettleBody(body []byte) (s settlement, err error) {
	o := readObject(body, settleFields)
	actual := o.costs("actual")
	if !actual.given() {
		o.fail("actual is missing; set it to the actual cost of the request")
	}
	if v := o.fields["reservation"]; v.Exists() {
		id := o.text("reservation", v)
		if len(o.fields) > 2 {
			o.fail("a reservation already identifies the request: send only reservation and actual")
		}
		if o.err != nil {
			return s, o.err
		}
		return cfg.reserved(id, actual)
	}
	estimate := o.costs("estimate")
	if !estimate.given() {
		o.fail("send either reservation, or domain, descriptors and estimate (the hits originally requested)")
	}
	req := o.request()
	reserved := o.flag("reserved")
	if o.err != nil {
		return s, o.err
	}
	s.Request, err = settlementOf(req, estimate, actual)
	s.AfterReserve = reserved
	return s, err
}

// settlementOf is enforce.Settlement with a cost for each descriptor.
func settlementOf(req enforce.Request, estimate, actual costs) (enforce.Request, error) {
	n := len(req.Descriptors)
	if err := cmp.Or(estimate.check("estimate", n), actual.check("actual", n)); err != nil {
		return req, err
	}
	// One number would charge the tokens of an answer to the limit of requests, too. Only 0 is the same in all units.
	if !actual.isList && actual.of(0) > 0 && estimate.differ() {
		return req, fmt.Errorf("%w: the descriptors have different estimates: send actual as a list of %d in JSON, "+
			"or 0 to refund everything", ErrBadRequest, n)
	}
	all := enforce.Request{Domain: req.Domain, AnyOrder: req.AnyOrder, Settle: true}
	for i := range n {
		alone := enforce.Request{Descriptors: req.Descriptors[i : i+1]}
		one, err := enforce.Settlement(alone, estimate.of(i), actual.of(i))
		if err != nil {
			return req, err
		}
		all.Descriptors = append(all.Descriptors, one.Descriptors...)
	}
	return all, nil
}

// parseSettleQuery reads reservation=ID&actual=N, or the parameters of parseSettle. Beside a domain, reservation is the key of an entry.
func (cfg *Config) parseSettleQuery(raw string, from *sources) (s settlement, err error) {
	values, _ := url.ParseQuery(raw) // parseSettle says what is wrong
	if !values.Has("reservation") || values.Has("domain") {
		s.Request, err = parseSettle(raw, from)
		s.escapedKey = from.escapedKey
		return s, err
	}
	actual, err := strconv.ParseUint(values.Get("actual"), 10, 64)
	isAlone := len(values) == 2 && len(values["reservation"])+len(values["actual"]) == 2
	if err != nil || actual > enforce.MaxCost || !isAlone {
		return s, fmt.Errorf("%w: expected only reservation=ID&actual=N, where N is an integer from 0 to %d%s",
			ErrBadRequest, enforce.MaxCost, costAdvice(values.Get("actual")))
	}
	return cfg.reserved(values.Get("reservation"), oneCost(actual))
}

// reserved returns the settlement of a reservation.
func (cfg *Config) reserved(id string, actual costs) (s settlement, err error) {
	r, err := parseReservedCall(id)
	if r != nil && r.region != cfg.Region {
		return s, fmt.Errorf("%w: settle it at an agent in %.128q; this one is in %q", errOtherRegion, r.region, cfg.Region)
	}
	if err != nil {
		return s, err
	}
	s.Request, err = r.settlement(actual)
	s.id = settle.ReservationID(r.nonce, r.IsAnchored)
	s.hasReservation = true
	return s, err
}

// parseSettle reads the parameters of /v1/settle: those of /v1/check without hits, wait and body, and
//
//	estimate=N          the hits that /v1/check was asked for
//	actual=N            the real cost
func parseSettle(raw string, from *sources) (enforce.Request, error) {
	var rest []string
	var estimate, actual *uint64
	for part := range strings.SplitSeq(raw, "&") {
		k, v, _ := strings.Cut(part, "=")
		var amount **uint64
		switch name, _ := url.QueryUnescape(k); name {
		case "estimate":
			amount = &estimate
		case "actual":
			amount = &actual
		default:
			rest = append(rest, part)
			continue
		}
		n, err := strconv.ParseUint(v, 10, 64)
		if err != nil || n > enforce.MaxCost || *amount != nil {
			return enforce.Request{}, fmt.Errorf("%w: %q: expected a single integer from 0 to %d%s",
				ErrBadRequest, part, enforce.MaxCost, costAdvice(v))
		}
		*amount = &n
	}
	q, err := parse("/v1/settle", strings.Join(rest, "&"), from)
	switch {
	case err != nil:
		return enforce.Request{}, err
	case estimate == nil || actual == nil:
		return enforce.Request{},
			fmt.Errorf("%w: expected estimate=N (the hits originally requested) and actual=N (the actual cost)", ErrBadRequest)
	case q.Descriptors[0].Hits != nil:
		return enforce.Request{}, fmt.Errorf("%w: hits is not supported here; use estimate and actual", ErrBadRequest)
	case q.wait > 0 || q.body:
		return enforce.Request{}, fmt.Errorf("%w: wait and body are not supported here", ErrBadRequest)
	}
	return enforce.Settlement(q.Request, *estimate, *actual)
}
