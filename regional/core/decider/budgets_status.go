package decider

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/coldstart"
	"github.com/quorate/quorate/regional/enforce"
)

// This file turns the outcome of a budget into what the client sees: the reason, the remaining amount, and when to
// retry. Of that outcome, FromMemory means that the in-memory fallback decided, Coming that the leader may soon grant
// more, and Room is the headroom left in the region's allowance.

// expectAllowance says whether a request that a budget denied should wait: it does if the leader may soon grant more.
func (t *task) expectAllowance(it *item) coldstart.Prospect {
	if bs := it.budgetState; bs.Coming && (it.connected() || bs.FromMemory) {
		return coldstart.Prospect{Coming: true, FirstLease: !bs.FromMemory, MaxWait: t.longestWait(it)}
	}
	return coldstart.Prospect{}
}

// budgetStatus returns the status of a budget that was checked. If the customer has used it up, Retry is the time until
// enough is free again. If only this region's allowance is short, or running calls hold the rest, Retry is a guess of
// one second.
func budgetStatus(it *item) enforce.Status {
	if it.budgetState.Terms != (usage.Terms{}) || it.limit != it.budgetState.limit {
		it.question = it.budgetState.withTerms(it.question)
	}
	bs := it.budgetState
	left := it.leftOfLimit()
	if s, ok := neverFits(it); ok {
		return s
	}
	s := enforce.Status{Over: it.over(), Limit: it.limit, Reason: budgetReason(it), Source: sources[it.v.Holding]}
	if bs.FromMemory && s.Source == enforce.FromLease {
		s.Source = enforce.FromFallback
	}
	s.WindowSeconds = uint32(it.window.Length() / quota.Second)
	switch {
	case it.over() && s.Reason == enforce.GlobalExhausted:
		s.Retry = untilLeft(it, it.need())
		s.Reset = s.Retry
	case it.over() && s.Reason == enforce.QuotaHeld:
		s.Retry = retryGuess
		s.Reset = retryGuess
	case it.over():
		s.TooLarge = it.v.Holding != bucket.Denied && it.ask.Cost > it.v.Capacity.Burst+it.ask.Debt
		s.Retry = retryGuess
		s.Reset = retryGuess
		left = 0
	default:
		s.Reset = it.more(left).Duration()
		if it.hasHintOfEarlierPeriod() {
			s.Reset = bs.Lasts.Duration()
		}
		s.Partial = bs.FromMemory || !it.connected() && !bs.LocalFirst
		// Without the store or the leader, promise only what can be spent here.
		if s.Partial {
			left = min(left, bs.Room)
		}
		if it.limit.Window > 0 && bs.Used > 0 {
			s.Reset = bs.Lasts.Duration()
			if bs.Room < bs.Allowance { // something is not booked yet
				s.Reset = it.limit.Window.Duration()
			}
		}
	}
	s.Remaining = remaining(left)
	return s
}

// withTerms returns a copy of a question with the customer's custom limit and billing period in place of the rule's,
// for the response. A prepaid budget shows its balance as the limit.
func (bs *budgetState) withTerms(asked *question) *question {
	t := &bs.Terms
	q := *asked
	l := bs.limit
	if t.Own || t.Balance > 0 && l.Prepaid() {
		own := l.ForCustomer(t.Limit)
		if !t.Own {
			own.RequestsPerUnit = remaining(t.Balance)
		}
		l = &own
	}
	q.limit = l.AnchoredAt(t.Anchor)
	if q.limit != l {
		now := q.window.End - q.left
		q.window = q.limit.WindowAt(now)
		q.left = q.window.End - now
	}
	now := q.window.End - q.left
	if own, running := bs.ownPeriod(now); running {
		q.window = own
		q.left = own.End - now
	}
	return &q
}

// ownPeriod returns the customer's own billing period, and whether it is still running.
func (bs *budgetState) ownPeriod(now quota.Micros) (w rules.Window, running bool) {
	w = bs.Terms.Period
	return w, bs.limit.InFixedWindows() && now < w.End
}

// topUpGuess is the Retry-After of an empty prepaid budget. The time of the next top-up is unknown.
const topUpGuess = time.Minute

// neverFits returns the status of a denial that waiting cannot end: the prepaid balance is too low, the limit is 0, or
// the cost exceeds the whole limit. ok is false in any other case, and if the customer's terms are unknown.
func neverFits(it *item) (s enforce.Status, ok bool) {
	switch bs := it.budgetState; {
	case it.ask.Settle && !it.limit.Prepaid():
	case !it.over() || bs.Coming || bs.mayFitSoon(it.need()):
	case !bs.knowsTerms():
	case it.limit.Prepaid() && bs.left() < it.need():
		return enforce.Status{
			Over: true, Limit: it.limit, Remaining: remaining(bs.left()), Reset: topUpGuess, Retry: topUpGuess,
			Reason: enforce.GlobalExhausted, Source: enforce.FromLease,
		}, true
	case it.limit.Prepaid():
	case bs.Terms.Total(bs.limit.Burst) <= 0:
		return early(enforce.ZeroLimit, it.limit), true
	case it.need() > bs.Terms.Total(bs.limit.Burst):
		return it.tooLarge(), true
	}
	return s, false
}

// knowsTerms reports whether the last outcome reliably includes the customer's terms. It does not if it is from the
// fallback, or from a line without a table. The customer may then have more than the rule's limit.
func (bs *budgetState) knowsTerms() bool { return !bs.FromMemory && !bs.Unready }

func budgetReason(it *item) enforce.Reason {
	switch bs := it.budgetState; {
	case bs.FromMemory:
		return enforce.StoreDegraded
	case it.state == onOverdraft:
		return enforce.ColdStart
	case it.v.Holding == bucket.Denied, it.v.Holding == bucket.Allowed:
		return enforce.CoordinatorUnreachable
	case !it.over():
		return enforce.WithinLease
	case it.leftOfLimit() < max(1, it.need()) && !bs.Coming && bs.knowsTerms():
		if bs.Held > 0 && bs.mayFitSoon(it.need()) {
			return enforce.QuotaHeld
		}
		return enforce.GlobalExhausted
	case bs.Withheld:
		return enforce.RegionUnreachable
	case it.connected():
		return enforce.LeaseEmpty
	}
	return enforce.CoordinatorUnreachable
}

// mayFitSoon reports whether a need can fit once the region's refunds are booked, and running calls are settled.
func (bs *budgetState) mayFitSoon(need quota.Tokens) bool {
	return bs.Returning() > 0 && bs.left()+bs.Returning() >= max(1, need)
}

// untilLeft returns the time until a budget has need left. For a sliding window, it is the time until any usage
// expires, which may free too little.
func untilLeft(it *item, need quota.Tokens) time.Duration {
	switch bs := it.budgetState; {
	case bs.mayFitSoon(need):
		return retryGuess
	case it.limit.Algorithm == rules.FixedWindow:
		return it.untilRenewal(need)
	case it.limit.Window > 0 && bs.Next > 0:
		return bs.Next.Duration()
	case it.limit.Window > 0 && bs.Lasts > 0: // some usage has expired since the hint
		return retryGuess
	case it.limit.Window == 0:
		if wait, ok := it.limit.TimeTo(it.leftOfLimit(), max(need, it.limit.Cost(quota.Token))); ok {
			return wait.Duration()
		}
	}
	return it.maxWait()
}

// An agent takes a budget's period from its own clock, but the quota renews when the books close the period. If the
// leader's clock is a second behind, the usage of March still denies a request in the agent's first second of April.
// That client must be told to wait one second, and not until May.

// sameEndWithin is how much earlier than the agent's period a hint can end, and still be about that period.
const sameEndWithin = 60 * quota.Second

// untilRenewal returns the Retry-After of a spent budget with fixed windows.
func (it *item) untilRenewal(need quota.Tokens) time.Duration {
	switch {
	case it.hasHintOfEarlierPeriod():
		return it.budgetState.Lasts.Duration()
	case it.mayBeDeniedByEarlierPeriod(need):
		return retryGuess
	}
	return it.maxWait()
}

// hasHintOfEarlierPeriod reports whether the booked usage expires well before the agent's period ends.
func (it *item) hasHintOfEarlierPeriod() bool {
	lasts := it.budgetState.Lasts
	return lasts > 0 && lasts < it.left-sameEndWithin
}

// mayBeDeniedByEarlierPeriod reports whether a denial rests on usage that has no expiry, and may predate the agent's
// period.
func (it *item) mayBeDeniedByEarlierPeriod(need quota.Tokens) bool {
	bs := it.budgetState
	if bs.Terms.Period == it.window { // the books have named this period
		return false
	}
	start := max(it.window.Start, bs.Terms.Period.End)
	unbooked := bs.Allowance - bs.Room
	if restsOnUnbooked := bs.left()+unbooked >= max(1, need); restsOnUnbooked {
		return it.mayPredate(start, 0)
	}
	neverExpires := bs.Lasts > 2*it.window.Length() // the hint of a customer with a negative balance
	return neverExpires && it.mayPredate(start, bs.Age)
}

// mayPredate reports whether the books may not have reached the time start, age ago.
func (it *item) mayPredate(start, age quota.Micros) bool {
	if it.budgetState.CaughtUpTo == 0 {
		return !it.connected()
	}
	return it.budgetState.CaughtUpTo-age < start
}
