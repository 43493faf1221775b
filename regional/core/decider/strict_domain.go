package decider

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// denyUnmatched enforces a strict domain, which denies by default: one descriptor that its rules do not name denies the
// whole request. That is unrelated to `enforcement: strict`. It reports whether it has written such a denial to into.
// It calls no store and charges nothing. Settlements, refunds and a domain in shadow mode are exempt.
func denyUnmatched(e *Enforcer, s *snapshot, req *enforce.Request, into *enforce.Decision) bool {
	if !s.Set.IsStrict(req.Domain) || req.Settle || e.isInShadow(req.Domain) {
		return false
	}
	d := enforce.Decision{Statuses: into.Statuses[:0]}
	for i := range req.Descriptors {
		status := strictStatus(s.Set, req, &req.Descriptors[i])
		d.Statuses = append(d.Statuses, status)
		d.Over = d.Over || status.Over
		d.Retry = max(d.Retry, status.Retry)
	}
	if d.Over {
		*into = d
	}
	return d.Over
}

// strictStatus returns Unmatched for a descriptor that the domain rejects, and NotAsked for any other.
func strictStatus(set *rules.Set, req *enforce.Request, d *enforce.Descriptor) enforce.Status {
	if req.AnyOrder {
		set.ArrangeFrom(req.Domain, d.Entries, d.Sources)
	}
	entries := set.Resolve(req.Domain, d.Entries, d.Sources)
	if d.DryRun != nil {
		entries = set.ResolveDryRun(d.DryRun)
	}
	refusal := set.Refusal(req.Domain, entries)
	if refusal == nil || d.Refund {
		return enforce.Status{Rule: set.Match(req.Domain, entries), Reason: enforce.NotAsked}
	}
	s := early(enforce.Unmatched, &refusal.Limits[0])
	s.Rule = refusal
	return s
}
