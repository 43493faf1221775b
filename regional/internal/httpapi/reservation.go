package httpapi

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// reservation is all that a settlement needs to know of its check. Its id is the reservation itself, encoded. So a check stores
// nothing, a reservation that is never settled costs nothing, and any agent can read one.
//
// The id is not signed: only clients that may give any tokens back can settle. Ids that a release has issued stay readable in all
// later ones.
type reservation struct {
	Nonce    string `json:"n"`
	Region   string `json:"r"`
	Estimate uint64 `json:"e"`
	// Estimates has one for each descriptor if they differ, and is empty otherwise. It replaces Estimate.
	Estimates []uint64 `json:"es,omitempty"`
	// Waived, At, Accounts, HasFinal and IsAnchored are those of a settle.Reservation.
	Waived     uint64            `json:"w,omitempty"`
	At         quota.Micros      `json:"t,omitempty"`
	Accounts   []enforce.Account `json:"a,omitzero"`
	HasFinal   bool              `json:"f,omitempty"`
	IsAnchored bool              `json:"m,omitempty"`
	// ChargedBy is as in enforce.Request.
	ChargedBy string `json:"c,omitempty"`
	// Request has domain, descriptors and override, as the body of a check has them.
	Request json.RawMessage `json:"q"`
	// Digests has a list for each descriptor, and is nil if Request has all values. The list of a descriptor whose
	// secrets were removed has all its entries, in the order of its rule. The others are empty.
	Digests [][]entryDigest `json:"h,omitempty"`
}

// entryDigest is an entry of a descriptor from decider.Enforcer.Conceal. Digest is empty if its value is no secret.
type entryDigest struct {
	Key    string `json:"k"`
	Digest string `json:"h,omitempty"`
}

const (
	// reservationHead begins an id, and names its format.
	reservationHead = "r1."
	// listsHead begins an id with Estimates, so that an agent which would overlook them refuses it.
	listsHead = "r2."
	// digestsHead begins an id with Digests, for the same reason.
	digestsHead = "r3."
	// maxReservation bounds an id, so that it fits into a body or a URL.
	maxReservation = 32 << 10
)

// errOtherRegion means that a reservation is not of this agent's region, which has none of its tokens and cannot know whether it is settled.
var errOtherRegion = errors.New("the reservation belongs to another region")

var errChanged = fmt.Errorf("%w: reservation: truncated or modified; send it exactly as /v1/check returned it",
	ErrBadRequest)

// newReservation returns the reservation for a check that is yet to be decided.
func newReservation(region string, wall quota.Micros, req enforce.Request) (*reservation, error) {
	estimates := costs{isList: true}
	for _, d := range req.Descriptors {
		estimates.values = append(estimates.values, *cmp.Or(d.Hits, new(uint64(1))))
	}
	r := &reservation{Nonce: rand.Text(), Region: region, Estimate: estimates.of(0)}
	r.Waived = math.MaxUint64 // so that the id has its whole length
	r.HasFinal = true
	r.IsAnchored = true
	r.At = wall
	r.describe(req)
	if estimates.differ() {
		r.Estimates = estimates.values
	}
	if n := len(r.id()); n > maxReservation {
		return nil, fmt.Errorf("%w: the reservation would be %d bytes, at most %d are allowed: "+
			"send shorter values, or settle with an Idempotency-Key",
			ErrBadRequest, n, maxReservation)
	}
	return r, nil
}

// describe sets Request and Digests.
func (r *reservation) describe(req enforce.Request) {
	var descriptors []map[string]string
	for _, d := range req.Descriptors {
		values := map[string]string{}
		for _, e := range d.Entries {
			values[e.Key] = e.Value
		}
		descriptors = append(descriptors, values)
	}
	fields := map[string]any{"domain": req.Domain, "descriptors": descriptors}
	if override := overrideField(req.Descriptors); override != nil {
		fields["override"] = override
	}
	r.Digests = digestsOf(req.Descriptors)
	r.Request, _ = json.Marshal(fields) // it has only text
}

// digestsOf returns reservation.Digests.
func digestsOf(descriptors []enforce.Descriptor) (all [][]entryDigest) {
	for i, d := range descriptors {
		for j, digest := range d.Digests {
			if all == nil {
				all = make([][]entryDigest, len(descriptors))
			}
			all[i] = append(all[i], entryDigest{d.Entries[j].Key, digest})
		}
	}
	return all
}

// restoreDigests gives the descriptors of a settlement their digests, and their entries the order that goes with them.
func (r *reservation) restoreDigests(descriptors []enforce.Descriptor) error {
	if len(r.Digests) > len(descriptors) {
		return errChanged
	}
	for i, list := range r.Digests {
		if len(list) == 0 {
			continue
		}
		d := &descriptors[i]
		sorted := d.Entries
		if len(list) != len(sorted) {
			return errChanged
		}
		d.Entries = nil
		for _, entry := range list {
			at := slices.IndexFunc(sorted, func(e rules.Entry) bool { return e.Key == entry.Key })
			if at < 0 {
				return errChanged
			}
			d.Entries = append(d.Entries, sorted[at])
			d.Digests = append(d.Digests, entry.Digest)
		}
	}
	return nil
}

// overrideField returns the overrides as a body has them: nil for none, one text if all are equal, or else a list.
func overrideField(descriptors []enforce.Descriptor) any {
	list := make([]any, len(descriptors))
	for i, d := range descriptors {
		if !d.Override.IsZero() {
			list[i] = d.Override.String()
		}
	}
	if slices.ContainsFunc(list, func(text any) bool { return text != list[0] }) {
		return list
	}
	return list[0]
}

// admitted notes what d has charged. An id that has no room for its accounts goes by the rules when it is settled.
func (r *reservation) admitted(d enforce.Decision, wall quota.Micros) {
	charged := settle.Reserve(&d, wall)
	r.Waived = charged.Waived
	r.At = charged.At
	r.Accounts = charged.Accounts
	r.HasFinal = charged.HasFinal
	r.IsAnchored = charged.IsAnchored
	if len(r.id()) > maxReservation {
		r.Accounts = nil
		r.ChargedBy = ""
	}
}

func (r *reservation) id() string {
	b, _ := json.Marshal(r) // it has only text, numbers and valid JSON
	head := reservationHead
	switch {
	case r.Digests != nil:
		head = digestsHead
	case len(r.Estimates) > 0:
		head = listsHead
	}
	return head + base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b)))
}

func parseReservation(id string) (*reservation, error) {
	name, text, _ := strings.Cut(id, ".")
	ok := slices.Contains([]string{reservationHead, listsHead, digestsHead}, name+".")
	b, err := base64.RawURLEncoding.DecodeString(text)
	r, n := new(reservation), len(b)-crc32.Size
	if !ok || err != nil || n < 0 || crc32.ChecksumIEEE(b[:n]) != binary.BigEndian.Uint32(b[n:]) || json.Unmarshal(b[:n], r) != nil {
		return nil, errChanged
	}
	return r, nil
}

// settlement returns the request that corrects the reservation to the actual cost. A descriptor that was not charged
// costs nothing in it.
func (r *reservation) settlement(actual costs) (enforce.Request, error) {
	o := readObject(r.Request, checkFields)
	req := o.request()
	if o.err != nil {
		return req, fmt.Errorf("reservation: %w", o.err)
	}
	estimate := oneCost(r.Estimate)
	if len(r.Estimates) > 0 {
		estimate = costs{values: r.Estimates, isList: true}
	}
	for i, hits := range estimate.values { // 0.12.0 took larger estimates, and charged this much
		estimate.values[i] = min(hits, enforce.MaxCost)
	}
	req, err := settlementOf(req, estimate, actual)
	if err != nil {
		return req, err
	}
	if err := r.restoreDigests(req.Descriptors); err != nil {
		return req, err
	}
	settle.Reservation{Waived: r.Waived, At: r.At, Accounts: r.Accounts, HasFinal: r.HasFinal}.Complete(&req)
	req.ChargedBy = r.ChargedBy
	if err := req.CheckAccounts(); err != nil || r.At < 0 || r.At > quota.Micros(quota.MaxTokens) {
		return req, errChanged
	}
	return req, nil
}
