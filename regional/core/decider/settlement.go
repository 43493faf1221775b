package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Conceal returns a settlement without the values that its rules hash, so that the coordinators can store it. Any agent
// decides the result as it would the original. It is for quorate's own use.
func (e *Enforcer) Conceal(req enforce.Request) enforce.Request {
	current := e.InForce()
	if current == nil {
		return req
	}
	req.Descriptors = slices.Clone(req.Descriptors)
	for i := range req.Descriptors {
		d := &req.Descriptors[i]
		if d.Digests != nil {
			continue
		}
		entries := slices.Clone(d.Entries)
		if req.AnyOrder {
			current.Set.ArrangeFrom(req.Domain, entries, d.Sources)
		}
		entries = current.Set.Resolve(req.Domain, entries, d.Sources)
		entries = current.Set.Grouped(req.Domain, entries, d.Sources, e.cfg.IPv6Bits)
		if current.Set.ExposedKey(req.Domain, entries, d.Secrets) != "" {
			entries, d.Digests = digestAll(entries)
		} else {
			entries, d.Digests = current.Set.Conceal(req.Domain, entries, d.Override)
		}
		if d.Digests != nil {
			d.Entries = entries
			d.Sources = nil
		}
	}
	return req
}

// findConcealedRule is findRule for a descriptor from Conceal, whose entries are already arranged and resolved.
func (m *matcher) findConcealedRule(d *planned, from *enforce.Descriptor) {
	var found rules.ConcealedMatch
	if from.DryRun != nil {
		found = m.set.MatchDryRun(from.DryRun)
	} else {
		found = m.set.MatchConcealed(m.req.Domain, from.Entries, from.Digests, from.Override)
	}
	d.entries = from.Entries
	d.rule = found.Rule
	d.keyRule = found.KeyRule
	if found.Override == nil {
		return
	}
	d.limit = found.Override
	d.key = found.OverrideKey
	d.kept = from.Override.Kept(found.Rule)
	if len(d.kept) == 0 {
		d.rule = found.OverrideRule
	}
}
