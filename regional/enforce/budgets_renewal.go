package enforce

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// An agent takes a budget's period from its own clock, but the quota renews when the books close the period. If the
// leader's clock is a second behind, the usage of March still denies a request in the agent's first second of April.
// That client must be told to wait one second, and not until May.

// sameEndWithin is how much earlier than the agent's period a hint can end, and still be about that period.
const sameEndWithin = 60 * quota.Second

// untilRenewal returns the Retry-After of a spent budget with fixed windows.
func (it *item) untilRenewal(need quota.Tokens) time.Duration {
	switch {
	case it.hasHintOfEarlierPeriod():
		return it.account.Lasts.Duration()
	case it.mayBeDeniedByEarlierPeriod(need):
		return retryGuess
	}
	return it.maxWait()
}

// hasHintOfEarlierPeriod reports whether the booked usage expires well before the agent's period ends.
func (it *item) hasHintOfEarlierPeriod() bool {
	lasts := it.account.Lasts
	return lasts > 0 && lasts < it.left-sameEndWithin
}

// mayBeDeniedByEarlierPeriod reports whether a denial rests on usage that has no expiry, and may predate the agent's
// period.
func (it *item) mayBeDeniedByEarlierPeriod(need quota.Tokens) bool {
	ac := it.account
	if ac.Terms.Period == it.window { // the books have named this period
		return false
	}
	start := max(it.window.Start, ac.Terms.Period.End)
	unbooked := ac.Allowance - ac.Room
	if restsOnUnbooked := ac.left()+unbooked >= max(1, need); restsOnUnbooked {
		return it.mayPredate(start, 0)
	}
	neverExpires := ac.Lasts > 2*it.window.Length() // the hint of a customer with a negative balance
	return neverExpires && it.mayPredate(start, ac.Age)
}

// mayPredate reports whether the books may not have reached the time start, age ago.
func (it *item) mayPredate(start, age quota.Micros) bool {
	if it.account.CaughtUpTo == 0 {
		return !it.connected()
	}
	return it.account.CaughtUpTo-age < start
}
