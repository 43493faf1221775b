package enforce

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
)

// In executes a take against in-memory rate limit buckets and budget lines, each at the time of its own clock. It is
// the reference implementation of Store.Take, which the Redis scripts must match, and is for quorate's own use.
//
// To charge all or none, it first only checks the budgets (Judge), then takes from the buckets, and charges the budgets
// last. A denied take still has a verdict for each ask. lines may be nil if the take has no budgets.
func (t *Take) In(
	buckets *bucket.Store, lines *allowance.Lines, bucketsNow, linesNow quota.Micros,
) (TakeResult, error) {
	return t.InUnlessMarked("", buckets, lines, bucketsNow, linesNow)
}

// InUnlessMarked is In for a take with a Mark. found is the value that the store has under its name, or "". If the take
// is admitted, the caller must store the mark in the same step.
func (t *Take) InUnlessMarked(
	found string, buckets *bucket.Store, lines *allowance.Lines, bucketsNow, linesNow quota.Micros,
) (TakeResult, error) {
	if !t.Mark.IsZero() && buckets.State(bucketsNow).Incarnation != t.Incarnation {
		return TakeResult{}, ErrStale
	}
	hasRates := len(t.Asks) > 0 || len(t.Budgets) == 0
	if hasRates && !buckets.Current(t.Incarnation, t.Config) {
		return TakeResult{}, ErrStale
	}
	res := TakeResult{Admitted: true, Marked: found}
	if len(t.Budgets) > 0 {
		res.Budgets, res.Admitted = lines.Judge(linesNow, t.Budgets)
	}
	res.Admitted = res.Admitted && found == ""
	if hasRates {
		res.Now = bucketsNow
		if res.Admitted {
			res.Admitted, res.Verdicts = buckets.Take(bucketsNow, t.Asks)
		} else {
			res.Verdicts = buckets.Judge(bucketsNow, t.Asks)
		}
	}
	if res.Admitted && len(t.Budgets) > 0 {
		res.Budgets = lines.Take(linesNow, t.Budgets)
	}
	return res, nil
}
