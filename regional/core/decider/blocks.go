package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// A block is looked up before a request is planned. So it beats every limit, rule and policy, asks no store, and neither
// charges the customer nor counts as their demand.
//
// Only requests for new work are blocked. Settlements and refunds are about work that is done, and must be counted.
// chargeDespiteBan does the same for the late costs of a banned customer.

// denyBlocked answers a request if one of its descriptors is blocked, and reports whether that is so.
func denyBlocked(e *Enforcer, s *snapshot, req *enforce.Request, into *enforce.Decision) bool {
	blocks := e.blocks.Load()
	if blocks == nil || req.Settle {
		return false
	}
	blocked := func(d enforce.Descriptor) bool { _, is := blockStatus(e, blocks, s.Set, req, &d, false); return is }
	if !slices.ContainsFunc(req.Descriptors, blocked) {
		return false
	}
	ignoresBans := e.isSwitchedToShadow(req.Domain) || e.isAllowlisted(s, req)
	d := enforce.Decision{Statuses: into.Statuses[:0]}
	for i := range req.Descriptors {
		status, is := blockStatus(e, blocks, s.Set, req, &req.Descriptors[i], ignoresBans)
		if !is {
			entries := s.Set.Folded(req.Domain, req.Descriptors[i].Entries)
			status = enforce.Status{Rule: s.Set.Match(req.Domain, entries), Reason: enforce.NotAsked}
		}
		d.Statuses, d.Over, d.Retry = append(d.Statuses, status), d.Over || is, max(d.Retry, status.Retry)
	}
	if !d.Over { // it is a ban that does not apply, or the block has ended between the two looks
		return false
	}
	if e.cfg.ShadowMode {
		d.Over, d.Shadowed, d.Retry = false, true, 0
	}
	*into = d
	return true
}

// blockStatus returns the status of a descriptor if it is blocked. If several blocks deny it, the one that ends last counts.
func blockStatus(
	e *Enforcer, blocks *rules.Blocks, set *rules.Set, req *enforce.Request, d *enforce.Descriptor, ignoresBans bool,
) (s enforce.Status, is bool) {
	if d.Refund {
		return s, false
	}
	note := func(b quota.Block) bool {
		if ignoresBans && rules.IsBan(b.Key) {
			return true
		}
		if s.Never = b.Until == 0; !s.Never {
			s.Retry = max(s.Retry, min(maxBlockWait, quota.Micros(b.Until)*quota.Second-e.cfg.Wall()).Duration())
		}
		return !s.Never
	}
	if d.DryRun != nil {
		blocks.EachOfDryRun(set, d.DryRun, note)
	} else {
		e.eachBlock(blocks, set, req, d, note)
	}
	if !s.Never && s.Retry == 0 {
		return s, false
	}
	s.Over = true
	s.Reason = enforce.Blocked
	s.Rule = blocks.Rule(req.Domain)
	if s.Limit = &s.Rule.Limits[0]; s.Never {
		s.Retry = maxWait(s.Limit)
	}
	s.Reset = s.Retry
	return s, true
}

// eachBlock calls found for the blocks of a descriptor, as it was sent and as it is counted, until that returns false.
func (e *Enforcer) eachBlock(
	blocks *rules.Blocks, set *rules.Set, req *enforce.Request, d *enforce.Descriptor, found func(quota.Block) bool,
) {
	hasAliases := d.Digests == nil && set.HasAliases(d.Entries)
	if req.AnyOrder && (hasAliases || rules.HasAddress(d.Sources)) {
		set.ArrangeFrom(req.Domain, d.Entries, d.Sources)
	}
	entries := set.WithNamedAddresses(req.Domain, d.Entries, d.Sources)
	more := true
	blocks.EachFrom(set, req.Domain, entries, d.Sources, func(b quota.Block) bool {
		more = found(b)
		return more
	})
	if more && hasAliases {
		blocks.EachOfAliases(set, req.Domain, entries, d.Sources, e.cfg.IPv6Bits, found)
	}
}

// isBlockedByOperator reports whether a block other than a ban denies a request.
func isBlockedByOperator(e *Enforcer, s *snapshot, req *enforce.Request) (is bool) {
	blocks := e.blocks.Load()
	for i := range req.Descriptors {
		e.eachBlock(blocks, s.Set, req, &req.Descriptors[i], func(b quota.Block) bool {
			is = is || !rules.IsBan(b.Key) && !b.Over(e.cfg.Wall())
			return !is
		})
	}
	return is
}

// maxBlockWait bounds the Retry of a block, whose end may be too far for a time.Duration.
const maxBlockWait = 366 * 24 * 3600 * quota.Second
