package enforce

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// In executes a take in buckets and lines that are in memory, each at the time of its clock. It is the reference for
// what Store.Take computes, and for quorate's own use. lines may be nil if the take has no budgets.
func (t *Take) In(buckets *bucket.Store, lines *budget.Lines, bucketsNow, linesNow quota.Micros) (TakeResult, error) {
	hasRates := len(t.Asks) > 0 || len(t.Budgets) == 0
	if hasRates && !buckets.Current(t.Incarnation, t.Config) {
		return TakeResult{}, ErrStale
	}
	res := TakeResult{Admitted: true}
	if len(t.Budgets) > 0 {
		res.Budgets, res.Admitted = lines.Judge(linesNow, t.Budgets)
	}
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
