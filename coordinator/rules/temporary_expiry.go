package rules

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// The leader removes a temporary limit when its time is over, but a region may have no leader. So agents also end it
// themselves, as far as that cannot exceed what the ledger has reserved for their region:
//
//	temporary limit     after its end
//	not strict          the rule or the custom rate
//	strict, raised      the standing share of the rule or the custom rate, and no lease without a session
//	strict, lowered     unchanged, because other regions may have the tokens that a larger share needs
//	of a budget         unchanged, because its allowances come from the leader

// expiries has the temporary limits of a Set that change at their end.
type expiries struct {
	all []expiry // sorted by time
	// latest is the last result of Set.At.
	latest atomic.Pointer[expiredSet]
}

// expiry replaces own.Limits[index] at a Unix time, in seconds. own is a rule for a single key.
type expiry struct {
	at    int64
	own   *Rule
	index int
	next  Limit
}

// expiredSet is a Set after its first count expiries.
type expiredSet struct {
	*Set
	count int
}

// noteExpiry records what becomes of the temporary limit kl, which With has written into own.Limits[i].
func (s *Set) noteExpiry(kl quota.KeyLimit, own *Rule, i int) {
	ofRule := &own.node.rule.Limits[i]
	if kl.Expiry.At <= 0 || ofRule.IsBudget() {
		return
	}
	requests := ofRule.RequestsPerUnit
	if kl.Expiry.HasCustomRate {
		requests = kl.Expiry.CustomRequests
	}
	var next Limit
	switch {
	case ofRule.Whole && kl.Expiry.HasCustomRate:
		next = ofRule.allowing(requests)
	case ofRule.Whole:
		next = *ofRule
	case kl.Requests > int64(requests):
		// The number stays, because leases and remote charges name it. A lower basis only shrinks the shares.
		basis := min(cmp.Or(kl.Basis, ofRule.RequestsPerUnit), ofRule.RequestsPerUnit, requests)
		next = ofRule.allowingFrom(basis, uint32(kl.Requests))
		next.expired = true
	default:
		return
	}
	if s.expiries == nil {
		s.expiries = new(expiries)
	}
	e := expiry{at: kl.Expiry.At, own: own, index: i, next: next}
	s.expiries.all = slices.Insert(s.expiries.all, s.expiries.countUntil(e.at), e)
}

// countUntil returns how many limits have ended at a Unix time, in seconds.
func (x *expiries) countUntil(unix int64) int {
	return sort.Search(len(x.all), func(i int) bool { return x.all[i].at > unix })
}

// HasExpiries reports whether the result of At can depend on the time.
func (s *Set) HasExpiries() bool { return s != nil && s.expiries != nil }

// At returns the rules by which an agent decides at a Unix time. They differ from s in the temporary limits that have
// ended by then. It allocates only when another one has.
func (s *Set) At(unix quota.Micros) *Set {
	if !s.HasExpiries() {
		return s
	}
	count := s.expiries.countUntil(int64(unix / quota.Second))
	if count == 0 {
		return s
	}
	if latest := s.expiries.latest.Load(); latest != nil && latest.count == count {
		return latest.Set
	}
	next := s.after(s.expiries.all[:count])
	s.expiries.latest.Store(&expiredSet{next, count})
	return next
}

// after returns a copy of s in which some limits have ended. It shares the rules of all other keys.
func (s *Set) after(ended []expiry) *Set {
	next := *s
	next.expiries = nil
	next.single = maps.Clone(s.single)
	isCopied := map[*Rule]bool{}
	for _, e := range ended {
		rule := e.own.node.rule
		if !isCopied[rule] {
			next.single[rule] = maps.Clone(s.single[rule])
			isCopied[rule] = true
		}
		own := *next.single[rule][e.own.Only]
		own.Limits = slices.Clone(own.Limits)
		limit := e.next
		limit.reset = own.Limits[e.index].reset
		limit.resetWindow = own.Limits[e.index].resetWindow
		own.Limits[e.index] = limit
		next.single[rule][own.Only] = &own
	}
	return &next
}

// IsExpiredRaise reports whether the limit is a temporary raise of a strict limit whose time is over, and which the
// leader has not removed yet. A region without a session then has only its standing share.
func (l *Limit) IsExpiredRaise() bool { return l.expired }
