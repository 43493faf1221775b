package httpapi

import (
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// An anchored reservation (see settle.ReservationID) is the usual one of a plan. Its id is packed, which takes half the
// bytes of JSON and a fraction of the time. Numbers are varints, and texts and lists begin with their length:
//
//	id           nonce, region, charged by, time, waived, has final, domain, descriptors, accounts
//	descriptor   estimate, override, entries (key, value), digests
//	account      descriptor, key, plan, plan id, until, hits, final, unprotected

// pack returns the payload of an id.
func (r *reservedCall) pack() []byte {
	w := make(packer, 0, 256)
	w.texts(r.nonce, r.region, r.chargedBy)
	w.numbers(uint64(r.At), r.Waived, protowire.EncodeBool(r.HasFinal))
	w.texts(r.check.Domain)
	w.numbers(uint64(len(r.check.Descriptors)))
	for i, d := range r.check.Descriptors {
		w.numbers(r.estimates.of(i))
		override := ""
		if !d.Override.IsZero() {
			override = d.Override.String()
		}
		w.texts(override)
		w.numbers(uint64(len(d.Entries)))
		for _, e := range d.Entries {
			w.texts(e.Key, e.Value)
		}
		w.numbers(uint64(len(d.Digests)))
		w.texts(d.Digests...)
	}
	w.numbers(uint64(len(r.Accounts)))
	for _, a := range r.Accounts {
		w.numbers(uint64(a.Descriptor))
		w.texts(string(a.Key))
		w.numbers(uint64(a.Plan), uint64(a.PlanID), uint64(a.Until), uint64(a.Hits))
		w.numbers(protowire.EncodeBool(a.Final), protowire.EncodeBool(a.Unprotected))
	}
	return w
}

// unpack reads the payload of an id.
func unpack(payload []byte) (*reservedCall, error) {
	u := unpacker{rest: payload}
	r := &reservedCall{nonce: u.text(), region: u.text(), chargedBy: u.text(), estimates: costs{isList: true}}
	r.IsAnchored = true
	r.At = quota.Micros(u.number())
	r.Waived = u.number()
	r.HasFinal = u.flag()
	r.check = enforce.Request{Domain: u.text(), AnyOrder: true}
	for range u.length(maxEntries) {
		r.estimates.values = append(r.estimates.values, u.number())
		r.check.Descriptors = append(r.check.Descriptors, u.descriptor())
	}
	for range u.length(enforce.MaxAccounts) {
		r.Accounts = append(r.Accounts, enforce.Account{
			Descriptor: int(u.number()), Key: quota.Key(u.text()), Plan: quota.Tokens(u.number()),
			PlanID: rules.PlanID(u.number()), Until: quota.Micros(u.number()), Hits: int64(u.number()),
			Final: u.flag(), Unprotected: u.flag(),
		})
	}
	if u.isDamaged || len(u.rest) > 0 || len(r.check.Descriptors) == 0 || len(r.Accounts) == 0 {
		return nil, errChanged
	}
	return r, nil
}

type packer []byte

func (w *packer) numbers(all ...uint64) {
	for _, n := range all {
		*w = binary.AppendUvarint(*w, n)
	}
}

func (w *packer) texts(all ...string) {
	for _, text := range all {
		*w = protowire.AppendString(*w, text)
	}
}

// unpacker is a cursor over a payload. After a mistake it returns zeros, and isDamaged is set.
type unpacker struct {
	rest      []byte
	isDamaged bool
}

// advance skips n bytes. A negative n is protowire's error.
func (u *unpacker) advance(n int) {
	if n < 0 {
		u.isDamaged = true
		n = len(u.rest)
	}
	u.rest = u.rest[n:]
}

func (u *unpacker) number() uint64 {
	number, n := protowire.ConsumeVarint(u.rest)
	u.advance(n)
	return number
}

func (u *unpacker) text() string {
	text, n := protowire.ConsumeString(u.rest)
	u.advance(n)
	return text
}

func (u *unpacker) flag() bool { return protowire.DecodeBool(u.number()) }

// length reads that of a list.
func (u *unpacker) length(maximum uint64) uint64 {
	n := u.number()
	if n > maximum {
		u.advance(-1)
		return 0
	}
	return n
}

func (u *unpacker) descriptor() (d enforce.Descriptor) {
	var err error
	if override := u.text(); override != "" {
		d.Override, err = rules.ParseOverride(override)
	}
	for range u.length(maxEntries) {
		d.Entries = append(d.Entries, rules.Entry{Key: u.text(), Value: u.text()})
	}
	for range u.length(maxEntries) {
		d.Digests = append(d.Digests, u.text())
	}
	if err != nil || len(d.Entries) == 0 || d.Digests != nil && len(d.Digests) != len(d.Entries) {
		u.advance(-1)
	}
	return d
}
