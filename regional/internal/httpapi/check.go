package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/typed"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/problem"
	"github.com/quorate/quorate/regional/internal/waiting"
	"github.com/quorate/quorate/regional/internal/webgate"
)

// maxEntries bounds the entries of one /v1/check.
const maxEntries = 64

// maxWait bounds wait=DURATION. It is shorter than the server's WriteTimeout.
const maxWait = 30 * time.Second

// Allowed is the body of a 200 of /v1/check with body=true, or with a JSON body.
type Allowed struct {
	Allowed   bool           `json:"allowed"`
	Rule      string         `json:"rule,omitempty"`
	Reason    enforce.Reason `json:"reason"`
	Remaining *uint32        `json:"remaining,omitempty"`
	// DelayMS is the X-RateLimit-Delay-Ms header field: hold the request back for so long.
	DelayMS int64 `json:"delay_ms,omitempty"`
	// Reservation is the id that /v1/settle takes, if the request has asked for one.
	Reservation string `json:"reservation,omitempty"`
	// Unmatched has the positions of the descriptors that no rule matches, from 0, and is nil if there are none. The
	// pointer keeps the type comparable.
	Unmatched *[]int `json:"unmatched,omitempty"`
}

func (cfg *Config) check(w http.ResponseWriter, r *http.Request) {
	q, err := cfg.readCheck(r)
	if err == nil && q.reserve {
		q.Reserves = true
		err = cfg.checkReservable(q.Request)
	}
	if err != nil {
		fail(w, err)
		return
	}
	cfg.warnOfEscapedSource(w, q.Domain, q.escapedKey)
	d, notHeld, err := cfg.decide(r.Context(), &q)
	if err != nil {
		fail(w, err)
		return
	}
	cfg.setHeaders(w, r, d)
	switch {
	case d.Over && isForGRPC(r):
		denyGRPC(w)
	case d.Over:
		p := problem.Denied(d)
		p.Detail += notHeld
		p.Unmatched = unmatchedOf(d)
		problem.Write(w, p)
	case q.body:
		a := allowed(d)
		if q.reserve {
			a.Reservation = cfg.reservationID(q.Request, &d)
		}
		writeJSON(w, a)
	default:
		// Without a body, gateways that read none can use the connection again.
		w.Header().Set("Cache-Control", "no-store")
	}
}

// readCheck reads a request from its query or, if it has none, from JSON. Beside a query a body means nothing, because gateways
// may forward that of their client.
func (cfg *Config) readCheck(r *http.Request) (q query, err error) {
	if r.Method == http.MethodPost && r.URL.RawQuery == "" {
		q, err = readCheckBody(r)
	} else {
		from := cfg.sources(r)
		q, err = parse("/v1/check", r.URL.RawQuery, from)
		q.escapedKey = from.escapedKey
		if err == nil {
			err = discardBody(r)
		}
	}
	switch {
	case err != nil:
	case q.priced && !cfg.TrustQuery(r):
		err = fmt.Errorf("%w: hits and override are not accepted, because a client may have written them into the query or the body: "+
			"send client_token, or start the agent with trust_query", ErrBadRequest)
	case q.reserve && cfg.SettleOnce == nil:
		err = fmt.Errorf("%w: this server does not support reservations", ErrBadRequest)
	}
	return q, err
}

func readCheckBody(r *http.Request) (query, error) {
	switch body, kind, err := readBody(r); {
	case err != nil:
		return query{}, err
	case len(body) == 0:
		return query{}, fmt.Errorf("%w: domain is missing; use /v1/check?domain=DOMAIN&KEY=VALUE, "+
			"or send a body of type %s", ErrBadRequest, jsonType)
	case kind != jsonType:
		return query{}, fmt.Errorf("%w: a body must be of type %s, not %q", ErrBadRequest, jsonType, r.Header.Get("Content-Type"))
	default:
		return parseCheckBody(body)
	}
}

// decide makes the decision. If the request should have waited and could not, notHeld says why, as the end of a sentence.
func (cfg *Config) decide(ctx context.Context, q *query) (d enforce.Decision, notHeld string, err error) {
	if q.skipsAll {
		return d, "", nil
	}
	if q.wait == 0 {
		d, err = cfg.Decide(ctx, q.Request)
	} else if d, err = cfg.Wait(ctx, q.Request, q.wait); errors.Is(err, waiting.ErrFull) {
		return d, "; " + err.Error(), nil
	}
	return d, "", err
}

func (cfg *Config) sources(r *http.Request) *sources {
	return &sources{header: r.Header, clients: cfg.Clients, preflight: webgate.IsPreflight(r)}
}

// setHeaders writes the header fields of a decision.
func (cfg *Config) setHeaders(w http.ResponseWriter, r *http.Request, d enforce.Decision) {
	style := cfg.Headers
	style.Explain = style.Explain || headers.Asked(r.Header.Get(headers.Explain))
	for _, h := range headers.Render(d, style, time.Now()) {
		w.Header().Set(h.Name, h.Value)
	}
	if style.Reason {
		nameUnmatched(w.Header(), d)
	}
}

func allowed(d enforce.Decision) Allowed {
	a := Allowed{Allowed: true, Reason: enforce.NoRule, DelayMS: headers.Milliseconds(d.Delay)}
	if positions := unmatchedOf(d); positions != nil {
		a.Unmatched = &positions
	}
	if bind := headers.Binding(d); bind != nil {
		if a.Rule, a.Reason = bind.Rule.ID, bind.Reason; !bind.Partial {
			a.Remaining = &bind.Remaining
		}
		return a
	}
	for i := range d.Statuses {
		if s := &d.Statuses[i]; s.Rule != nil {
			a.Rule, a.Reason = s.Rule.ID, s.Reason
			break
		}
	}
	return a
}

// query is what the query or the body of a request asks for.
type query struct {
	enforce.Request
	priced  bool // it has hits or override
	wait    time.Duration
	body    bool
	reserve bool
	// skipsAll says that a CORS preflight lacks a value of every descriptor.
	skipsAll bool
	// escapedKey is that of the sources.
	escapedKey string
}

// parse reads the query of /v1/check. The order of its pairs does not matter. If rules match in
// several orders, the rule that names the most values counts, see rules.Set.Arrange. (Envoy's
// descriptors are ordered lists, over gRPC and in /json.)
//
//	domain=D            required, once
//	hits=N              the cost; 0 charges nothing, default 1
//	override=N/UNIT     the request's own limit instead of the rules', like 10/minute,
//	                    for each descriptor
//	descriptor=QUERY    another descriptor, whose pairs are encoded once more; may be
//	                    repeated, and equal descriptors count once
//	wait=DURATION       hold a request for so long before it is denied, like 2s
//	body=true           answer a 200 with a body, too
//	KEY=VALUE           all others are the entries of one descriptor
//
// Inside descriptor=QUERY the reserved names can be keys of entries. Values of entries are read from
// the sources.
func parse(path, raw string, from *sources) (query, error) {
	q := query{Request: enforce.Request{AnyOrder: true}}
	pairs, err := parsePairs(raw, from)
	if err != nil {
		return q, err
	}
	first, skipPlain := from.take()
	var (
		plain   []rules.Entry
		hits    *uint64
		limit   rules.Override
		domains int
		entries = 0
	)
	for _, p := range pairs {
		switch p.Key {
		case "domain":
			q.Domain = p.Value
			domains++
		case "hits":
			n, err := typed.Number(p.Value, enforce.MaxCost)
			if err != nil || hits != nil {
				return q, fmt.Errorf("%w: hits=%q: expected a single integer from 0 to %d%s",
					ErrBadRequest, p.Value, enforce.MaxCost, costAdvice(p.Value))
			}
			hits, q.priced = &n, true
		case "override":
			o, err := rules.ParseOverride(p.Value)
			switch {
			case err != nil:
				return q, fmt.Errorf("%w: override=%q: %w", ErrBadRequest, p.Value, err)
			case !limit.IsZero():
				return q, fmt.Errorf("%w: override=%q: duplicate parameter; it applies to all descriptors, "+
					"so specify it once, or use /json", ErrBadRequest, p.Value)
			}
			limit, q.priced = o, true
		case "wait":
			d, err := typed.Duration(p.Value)
			if err != nil || d <= 0 || d > maxWait || q.wait != 0 {
				return q, fmt.Errorf("%w: wait=%q: expected a single duration of at most %v, like 2s", ErrBadRequest, p.Value,
					maxWait)
			}
			q.wait = d
		case "body":
			if p.Value != "true" {
				return q, fmt.Errorf("%w: body=%q: set it to true or omit it", ErrBadRequest, p.Value)
			}
			q.body = true
		case "descriptor":
			inner, err := parsePairs(p.Value, from)
			if err != nil {
				return q, err
			}
			if len(inner) == 0 {
				return q, fmt.Errorf("%w: descriptor is empty; use descriptor=KEY%%3DVALUE", ErrBadRequest)
			}
			entries += len(inner)
			if d, skip := from.take(); !skip {
				d.Entries = inner
				q.Descriptors = append(q.Descriptors, d)
			}
		default:
			plain = append(plain, p)
			entries++
		}
	}
	if len(plain) > 0 && !skipPlain {
		first.Entries = plain
		q.Descriptors = append([]enforce.Descriptor{first}, q.Descriptors...)
	}
	for i := range q.Descriptors {
		q.Descriptors[i].Hits, q.Descriptors[i].Override = hits, limit
	}
	switch {
	case domains > 1:
		return q, fmt.Errorf("%w: domain is given %d times", ErrBadRequest, domains)
	case q.Domain == "":
		return q, fmt.Errorf("%w: domain is missing; use %s?domain=DOMAIN&KEY=VALUE", ErrBadRequest, path)
	case entries == 0:
		return q, fmt.Errorf("%w: no descriptor; use %s?domain=%s&KEY=VALUE", ErrBadRequest, path, url.QueryEscape(q.Domain))
	case entries > maxEntries:
		return q, fmt.Errorf("%w: %d entries, at most %d are allowed", ErrBadRequest, entries, maxEntries)
	}
	q.DropDuplicates()
	q.skipsAll = len(q.Descriptors) == 0
	return q, nil
}

// parsePairs splits a query into all its pairs. Names may repeat.
func parsePairs(raw string, from *sources) ([]rules.Entry, error) {
	var out []rules.Entry
	for part := range strings.SplitSeq(raw, "&") {
		if part == "" {
			continue
		}
		k, v, _ := strings.Cut(part, "=")
		key, err := url.QueryUnescape(k)
		if err != nil {
			return nil, fmt.Errorf("%w: query name %q: %w", ErrBadRequest, k, err)
		}
		out, err = from.appendEntries(out, key, v)
		if err != nil {
			return nil, fmt.Errorf("%w: value of %q: %w", ErrBadRequest, key, err)
		}
		if key == "" {
			return nil, fmt.Errorf("%w: query pair %q has no name", ErrBadRequest, part)
		}
	}
	return out, nil
}
