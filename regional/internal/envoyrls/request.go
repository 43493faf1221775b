package envoyrls

import (
	"cmp"
	"fmt"
	"math"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// read reads an envoy.service.ratelimit.v3.RateLimitRequest as package proto does: the last of
// several equal fields counts, messages of the same field are merged, unknown fields are only noted. But text
// that is not UTF-8 is no error: see field.text.
// An error says that the bytes are no such message. Of a request with too many parts it keeps only the first ones,
// and of several equal texts it copies only the last.
//
// hits_addend of a request counts as at least 1. hits_addend of a descriptor may be 0, which charges
// nothing (case K23). Negative hits are given back (case K24).
func (c *call) read(m []byte) (err error) {
	r := &c.request
	was := r.Domain // of the previous request
	var domain field
	*r = enforce.Request{Descriptors: r.Descriptors[:0], FromEnvoy: true}
	c.entries, c.parts, c.bad, c.size = c.entries[:0], parts{}, nil, len(m)
	c.mode = modeDefault
	c.unknown = c.unknown[:0]
	for f := (field{}); len(m) > 0 && err == nil; {
		if m, err = f.cut(m); err != nil {
			return err
		}
		switch f.tag {
		case requestDomain:
			domain = f
		case requestDescriptors:
			err = c.readDescriptor(f.bytes)
		case requestHitsAddend:
			r.Hits = uint32(f.n)
		case requestQuotaMode:
			c.mode = quotaMode(f.n)
		default:
			c.noteUnknown("RateLimitRequest", f.tag)
		}
	}
	if c.mode != modeDefault {
		c.bad = cmp.Or(c.bad, c.mode.applyTo(r))
	}
	r.Domain, c.bad = domain.text(was), cmp.Or(c.parts.check(), c.bad)
	return err
}

func (c *call) readDescriptor(m []byte) (err error) {
	var d enforce.Descriptor
	var o override
	var hits uint64
	first, hasHits := len(c.entries), false
	c.parts.descriptors++
	for f := (field{}); len(m) > 0 && err == nil; {
		if m, err = f.cut(m); err != nil {
			return err
		}
		switch f.tag {
		case descriptorEntries:
			err = c.readEntry(f.bytes)
		case descriptorLimit:
			o.given = true
			err = c.readOverride(f.bytes, &o)
		case descriptorHitsAddend:
			hasHits = true
			err = readWrapper(f.bytes, &hits)
		case descriptorIsNegativeHits:
			d.Refund = f.n != 0
		default:
			c.noteUnknown("RateLimitDescriptor", f.tag)
		}
	}
	if !c.parts.allowed() {
		return err
	}
	if hasHits {
		d.Hits = new(uint64)
		*d.Hits = hits
	}
	if d.Entries = c.entries[first:len(c.entries):len(c.entries)]; o.given && err == nil {
		var bad error
		if d.Override, bad = o.limit(); bad != nil && c.bad == nil {
			c.bad = fmt.Errorf("descriptors[%d].limit: %w; omit `limit` to use the rule's limit", len(c.request.Descriptors),
				bad)
		}
	}
	c.request.Descriptors = append(c.request.Descriptors, d)
	return err
}

func (c *call) readEntry(m []byte) (err error) {
	var key, value field
	for f := (field{}); len(m) > 0; {
		if m, err = f.cut(m); err != nil {
			return err
		}
		switch f.tag {
		case entryKey:
			key = f
		case entryValue:
			value = f
		default:
			c.noteUnknown("RateLimitDescriptor.Entry", f.tag)
		}
	}
	if c.parts.entries++; !c.parts.allowed() {
		return nil
	}
	var was rules.Entry
	if n := len(c.entries); n < cap(c.entries) {
		was = c.entries[:n+1][n] // of the previous request
	}
	c.entries = append(c.entries, rules.Entry{Key: key.text(was.Key), Value: value.text(was.Value)})
	return nil
}

// override is a descriptor's own limit.
type override struct {
	given    bool
	requests uint32
	unit     int32
	units    uint64 // unit_multiplier, 0 for none
}

func (c *call) readOverride(m []byte, o *override) (err error) {
	for f := (field{}); len(m) > 0 && err == nil; {
		if m, err = f.cut(m); err != nil {
			return err
		}
		switch f.tag {
		case overrideRequestsPerUnit:
			o.requests = uint32(f.n)
		case overrideUnit:
			o.unit = int32(f.n)
		case overrideUnitMultiplier:
			err = readWrapper(f.bytes, &o.units)
		default:
			c.noteUnknown("RateLimitDescriptor.RateLimitOverride", f.tag)
		}
	}
	return err
}

// limit returns the limit as an override. Envoy's units have the numbers of rules.Unit. The error is
// rules.ErrOverride.
func (o *override) limit() (rules.Override, error) {
	unit := rules.UnitUnknown
	if o.unit > 0 && o.unit <= math.MaxUint8 {
		unit = rules.Unit(o.unit)
	}
	one, err := rules.NewOverride(o.requests, unit)
	if err != nil {
		return one, err
	}
	return one.Times(uint32(o.units))
}

// readWrapper reads a google.protobuf.UInt64Value or UInt32Value, which look the same on the wire.
func readWrapper(m []byte, to *uint64) (err error) {
	for f := (field{}); len(m) > 0; {
		if m, err = f.cut(m); err != nil {
			return err
		}
		if f.tag == wrapperValue {
			*to = f.n
		}
	}
	return nil
}

// isPlainCheck reports whether a request has descriptors, and states neither a cost nor a refund. It is much cheaper
// than call.read, because it skips the entries and copies nothing.
func isPlainCheck(m []byte) bool {
	hasDescriptors := false
	for f := (field{}); len(m) > 0; {
		var err error
		if m, err = f.cut(m); err != nil {
			return false
		}
		switch {
		case f.tag == requestHitsAddend && f.n > 1, f.tag == requestQuotaMode && quotaMode(f.n) == modeConsume:
			return false
		case f.tag == requestDescriptors && !hasOnlyEntries(f.bytes):
			return false
		case f.tag == requestDescriptors:
			hasDescriptors = true
		}
	}
	return hasDescriptors
}

// hasOnlyEntries reports whether a descriptor has no other field, such as hits of its own.
func hasOnlyEntries(m []byte) bool {
	for f := (field{}); len(m) > 0; {
		var err error
		if m, err = f.cut(m); err != nil || f.tag != descriptorEntries {
			return false
		}
	}
	return true
}
