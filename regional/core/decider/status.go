package decider

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// unknownRetry is when to ask again while the coordinators do not know the region. Somebody must add it.
const unknownRetry = 10 * time.Second

// early is the status of a limit that denies the cost without asking the store.
func early(reason enforce.Reason, l *rules.Limit) enforce.Status {
	w := maxWait(l)
	if reason == enforce.UnknownRegion {
		w = min(w, unknownRetry)
	}
	return enforce.Status{Over: true, Never: reason != enforce.UnknownRegion, Limit: l, Reset: w, Retry: w, Reason: reason}
}

// status returns the status of a limit that was asked.
func (it *item) status() enforce.Status {
	if it.budget {
		return budgetStatus(it)
	}
	s := enforce.Status{Over: it.over(), Limit: it.limit, Reason: it.reason(), Source: sources[it.v.Holding]}
	if it.basis == local && s.Source == enforce.FromShare {
		s.Source = enforce.FromFallback
	}
	if it.paidRemotely && !it.over() {
		s.Source = enforce.FromLease
	}
	s.WindowSeconds = uint32(it.window.Length() / quota.Second)
	left := it.leftOfLimit()
	if it.over() {
		s.TooLarge = it.v.Capacity.Burst > 0 && it.ask.Cost > it.v.Capacity.Burst+it.ask.Debt
		s.Retry = it.retry(it.maxWait())
		s.Reset = s.Retry
		if !it.costsMoreThan(left) {
			left = 0
		}
	} else {
		s.Reset = it.more(left).Duration()
		s.Partial = it.basis == local || !it.connected() && (it.v.Holding == bucket.Allowed || it.v.Capacity.Burst < it.limit.Burst)
	}
	s.Remaining = remaining(left)
	return s
}

// more returns how long until one more request fits than now. For a sliding window, it is how long until
// all slots are free, because the next free slot is not known.
func (it *item) more(left quota.Tokens) quota.Micros {
	if !it.window.IsZero() {
		return it.left
	}
	if it.limit.Window > 0 {
		return it.v.Full
	}
	next := min(quota.Whole(uint64(max(left.Floor(), 0)+1)), it.limit.Burst)
	wait, _ := it.limit.TimeTo(left, next)
	return wait
}

func (it *item) reason() enforce.Reason {
	switch {
	case it.state == tooLate:
		return enforce.DelayTooLong
	case it.state == overdrawn && it.isZeroRate():
		return enforce.ZeroLimit
	case it.basis == local:
		return enforce.StoreDegraded
	case it.state == onOverdraft:
		return enforce.ColdStart
	case it.v.Holding == bucket.OnHold, it.v.Holding == bucket.Denied, it.v.Holding == bucket.Allowed:
		return enforce.CoordinatorUnreachable
	case (it.v.Holding == bucket.OnLease || it.paidRemotely) && !it.over():
		return enforce.WithinLease
	case it.lacksUnreachableTokens():
		return enforce.RegionUnreachable
	case it.v.Holding == bucket.OnLease && (it.holdsNearlyAll() || it.usedUp()):
		return enforce.GlobalExhausted
	case it.v.Holding == bucket.OnLease:
		return enforce.LeaseEmpty
	case it.v.Holding == bucket.OnStanding && !it.over():
		return enforce.StandingShare
	case it.connected() && it.usedUp(), it.v.Holding == bucket.OnStanding && it.v.Capacity.Burst >= it.limit.Burst:
		return enforce.GlobalExhausted
	case it.connected():
		return enforce.LeaseEmpty
	}
	return enforce.CoordinatorUnreachable
}

// sources says whose tokens a bucket has.
var sources = [...]enforce.Source{
	0: enforce.FromNobody, bucket.OnNothing: enforce.FromNobody, bucket.OnLease: enforce.FromLease,
	bucket.OnHold:     enforce.FromHeldLease,
	bucket.OnStanding: enforce.FromShare, bucket.Denied: enforce.FromPolicy, bucket.Allowed: enforce.FromPolicy,
}
