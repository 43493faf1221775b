package httpapi

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// reservation is a reservedCall as JSON, the payload of an id that names no accounts. Agents of 0.14.0 issue such ids,
// and refuse a packed one without accounts.
type reservation struct {
	Nonce    string `json:"n"`
	Region   string `json:"r"`
	Estimate uint64 `json:"e"`
	// Estimates has one for each descriptor if they differ, and is empty otherwise. It replaces Estimate.
	Estimates []uint64 `json:"es,omitempty"`
	// Waived, At, Accounts and HasFinal are those of a settle.Reservation.
	Waived   uint64            `json:"w,omitempty"`
	At       quota.Micros      `json:"t,omitempty"`
	Accounts []enforce.Account `json:"a,omitzero"`
	HasFinal bool              `json:"f,omitempty"`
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

func (a *reservedCall) asJSON() *reservation {
	r := &reservation{
		Nonce: a.nonce, Region: a.region, Estimate: a.estimates.of(0), ChargedBy: a.chargedBy,
		Waived: a.Waived, At: a.At, Accounts: a.Accounts, HasFinal: a.HasFinal,
	}
	r.describe(a.check)
	if a.estimates.differ() {
		r.Estimates = a.estimates.values
	}
	return r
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
	fields := struct {
		Descriptors []map[string]string `json:"descriptors"`
		Domain      string              `json:"domain"`
		Override    any                 `json:"override,omitempty"`
	}{descriptors, req.Domain, overrideField(req.Descriptors)}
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

// restoreDigests gives the descriptors of its check their digests, and their entries the order that goes with them.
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

func (r *reservation) id() string {
	b, _ := json.Marshal(r) // it has only text, numbers and valid JSON
	head := reservationHead
	switch {
	case r.Digests != nil:
		head = digestsHead
	case len(r.Estimates) > 0:
		head = listsHead
	}
	return seal(head, b)
}

func parseReservation(id string) (*reservation, error) {
	payload, err := unseal(id)
	head := id[:min(len(id), len(reservationHead))]
	isKnown := head == reservationHead || head == listsHead || head == digestsHead
	r := new(reservation)
	if !isKnown || err != nil || json.Unmarshal(payload, r) != nil {
		return nil, errChanged
	}
	return r, nil
}

// reservedCall is the inverse of asJSON. The result has its region even with an error.
func (r *reservation) reservedCall() (*reservedCall, error) {
	o := readObject(r.Request, checkFields)
	a := &reservedCall{nonce: r.Nonce, region: r.Region, check: o.request(), chargedBy: r.ChargedBy}
	if o.err != nil {
		return a, fmt.Errorf("reservation: %w", o.err)
	}
	a.Reservation = settle.Reservation{Waived: r.Waived, At: r.At, Accounts: r.Accounts, HasFinal: r.HasFinal}
	a.estimates = oneCost(r.Estimate)
	if len(r.Estimates) > 0 {
		a.estimates = costs{values: r.Estimates, isList: true}
	}
	return a, r.restoreDigests(a.check.Descriptors)
}
