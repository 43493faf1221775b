package enforce

import (
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// expectAllowance is cold.noteDenial for a budget: a request waits for every round that may make room for it.
func (it *item) expectAllowance() {
	it.coming = it.account.Coming && (it.connected || it.account.Alone)
	it.firstLease, it.patience = it.coming && !it.account.Alone, 0
	if it.coming {
		it.patience = it.limit.ColdStartWait
	}
}

// budgetStatus is status for a budget.
func (it *item) budgetStatus() Status {
	ac, left := it.account, it.leftOfLimit()
	s := Status{Over: it.over, Limit: it.limit, Reason: it.budgetReason(), Source: sources[it.v.Holding]}
	if ac.Alone && s.Source == FromLease {
		s.Source = FromFallback
	}
	s.WindowSeconds = uint32(it.window.Length() / quota.Second)
	switch {
	case it.over && s.Reason == GlobalExhausted:
		s.Retry = it.untilLeft(need(&it.ask))
		s.Reset = s.Retry
	case it.over:
		s.TooLarge = it.v.Holding != bucket.Denied && it.ask.Cost > ac.Allowance+it.ask.Debt
		s.Retry, s.Reset, left = retryGuess, retryGuess, 0
	default:
		if s.Reset, s.Partial = it.more(left).Duration(), ac.Alone || !it.connected; s.Partial {
			left = min(left, ac.Room)
		}
		if it.limit.Window > 0 && ac.Used > 0 {
			s.Reset = ac.Lasts.Duration()
			if ac.Room < ac.Allowance { // something is not booked yet
				s.Reset = it.limit.Window.Duration()
			}
		}
	}
	s.Remaining = uint32(min(max(left.Floor(), 0), math.MaxUint32))
	return s
}

func (it *item) budgetReason() Reason {
	switch ac := it.account; {
	case ac.Alone:
		return StoreDegraded
	case it.advanced && !it.over:
		return ColdStart
	case it.v.Holding == bucket.Denied, it.v.Holding == bucket.Allowed:
		return CoordinatorUnreachable
	case !it.over:
		return WithinLease
	case it.leftOfLimit() < max(1, need(&it.ask)) && !ac.Coming:
		return GlobalExhausted
	case it.connected:
		return LeaseEmpty
	}
	return CoordinatorUnreachable
}

// untilLeft returns how long until so much of a budget is left. Of a sliding window it knows only when something is.
func (it *item) untilLeft(need quota.Tokens) time.Duration {
	switch ac := it.account; {
	case it.limit.Algorithm == rules.FixedWindow:
		return it.maxWait()
	case it.limit.Window > 0 && ac.Next > 0:
		return ac.Next.Duration()
	case it.limit.Window == 0:
		if wait, ok := it.limit.TimeTo(it.leftOfLimit(), max(need, it.limit.Cost(quota.Token))); ok {
			return wait.Duration()
		}
	}
	return it.maxWait()
}
