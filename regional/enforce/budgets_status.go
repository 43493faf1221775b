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
	it.takeTerms()
	ac, left := it.account, it.leftOfLimit()
	if s, ok := it.neverFits(); ok {
		return s
	}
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

// mayBeRaised reports whether a customer's record can give an item more than its rule does.
func (it *item) mayBeRaised() bool { return it.account != nil && !it.limit.IsFinal() }

// takeTerms gives a budget the limit and the window of its customer's record, for the answer. A prepaid one has its balance as the limit.
func (it *item) takeTerms() {
	ac, l := it.account, it.account.limit
	if t := ac.Terms; t.Own || t.Balance > 0 && l.Prepaid() {
		own := l.ForCustomer(t.Limit)
		if !t.Own {
			own.RequestsPerUnit = uint32(min(t.Balance.Floor(), math.MaxUint32))
		}
		l = &own
	}
	if it.limit = l.AnchoredAt(ac.Terms.Anchor); it.limit != l {
		now := it.window.End - it.left
		it.window = it.limit.WindowAt(now)
		it.left = it.window.End - now
	}
}

// topUpGuess is when to ask a prepaid budget again. Nobody knows when its customer pays.
const topUpGuess = time.Minute

// neverFits returns the status of a denied cost that no time makes room for.
func (it *item) neverFits() (s Status, ok bool) {
	switch ac := it.account; {
	case !it.over || it.ask.Settle || ac.Coming:
	case it.limit.Prepaid() && !ac.Alone && ac.left() < need(&it.ask):
		left := uint32(min(max(ac.left().Floor(), 0), math.MaxUint32))
		return Status{Over: true, Limit: it.limit, Remaining: left, Reset: topUpGuess, Retry: topUpGuess, Reason: GlobalExhausted, Source: FromLease}, true
	case it.limit.Prepaid():
	case ac.Terms.Total(ac.limit.Burst) <= 0:
		return early(ZeroLimit, it.limit), true
	case need(&it.ask) > ac.Terms.Total(ac.limit.Burst):
		return early(BurstExceeded, it.limit), true
	}
	return s, false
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
