package verdict

import (
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A limit that refills nearly always has a fraction of a token, which only distracts. Any other fraction is from
// hits_per_request, like the 90 cents of a balance in dollars, and is shown.

// Amounts returns what is used and left of a budget, for people. Only what refills is rounded, to whole tokens that
// still add up to the limit.
func Amounts(b *quoratev1.BudgetUsage) (used, left quota.Tokens) {
	used = quota.Tokens(b.GetUsedMicrotokens())
	if refills(b) {
		used = roundDown(used + quota.Token - 1)
	}
	return used, shownLeft(b, quota.Tokens(b.GetLeftMicrotokens()))
}

// shownLeft rounds what is left of a limit, apart from the balance. b is nil for a rate limit.
func shownLeft(b *quoratev1.BudgetUsage, left quota.Tokens) quota.Tokens {
	if !refills(b) {
		return left
	}
	balance := min(max(quota.Tokens(b.GetBalanceMicrotokens()), 0), left)
	return roundDown(left-balance) + balance
}

func refills(b *quoratev1.BudgetUsage) bool {
	return !b.GetPrepaid() && !b.GetMeter() && b.GetWindowEndUs() == 0
}

func roundDown(t quota.Tokens) quota.Tokens { return t / quota.Token * quota.Token }

// leftOf returns what all regions together have left of a limit, for people. It is 0 if that is unknown.
func leftOf(l *quoratev1.ExplainedLimit) quota.Tokens {
	return shownLeft(l.GetBudget(), max(0, quota.Tokens(l.GetLeftMicrotokens())))
}

func isLeftKnown(l *quoratev1.ExplainedLimit) bool { return l != nil && l.LeftMicrotokens != nil }

// isUsedUp reports whether a limit is known to have too little left for one hit.
func isUsedUp(l *quoratev1.ExplainedLimit) bool {
	return isLeftKnown(l) && leftOf(l) == 0 && l.GetLeftMicrotokens() < hitOf(l)
}

func wholeTokens(microtokens int64) int64 { return max(0, microtokens/int64(quota.Token)) }
