package decider

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// A client who has spent both 3 requests a minute and a yearly plan must wait for the plan, also when the cached denial
// of the rate limit answers. This file caches all denials of such a request together, and sends a request to the store
// if one of its limits may have a longer wait than the cache knows.

// askCache decides a step from the cache if it can. It then sets t.verdicts, and the verdicts of spent budgets.
func (t *task) askCache(s *step, q *cache.Query) cache.Answer {
	answer := t.e.cache.Answer(q, t.verdicts)
	if answer != cache.Denied || !s.hasSeveralWaits() {
		return answer
	}
	cached := t.combinationOf(s, t.verdicts)
	spent := make([]*allowance.Outcome, 0, 4) // usually stays on the stack
	for i := range s.budgets {
		a := &s.budgets[i].ask
		outcome := t.e.cache.SpentBudget(t.now, a.Key, s.budgets[i].need())
		t.e.cache.Combine(&cached, a, outcome != nil)
		spent = append(spent, outcome)
	}
	if !t.knowsWait(s, q, cached) && q.MayCheck() {
		return cache.Miss
	}
	for i, outcome := range spent {
		if b := &s.budgets[i]; outcome != nil {
			b.verdict = b.item.budgetState.recordOutcome(*outcome, 0)
		}
	}
	return cache.Denied
}

// updateCache passes the store's answer to the cache.
func (t *task) updateCache(s *step, q *cache.Query, res *enforce.TakeResult, answered bool) {
	if answered && s.hasSeveralWaits() && q.IsWorthKeeping(res.Verdicts) {
		q.Checked = t.combinationOf(s, res.Verdicts)
		for i := range s.budgets {
			b := &s.budgets[i]
			spent := b.isSpent()
			t.e.cache.Combine(&q.Checked, &b.ask, spent)
			if spent {
				t.e.cache.KeepBudget(q, b.ask.Key, b.need(), b.item.budgetState.Outcome)
			}
		}
	}
	for i := range s.budgets {
		if a := &s.budgets[i].ask; a.Cost < 0 {
			t.e.cache.Drop(a.Key)
		}
	}
	if answered && res.Admitted {
		t.cacheCharges(s, res.Verdicts)
	}
	t.e.cache.Learn(q, res.Verdicts, answered)
}

// cacheCharges tells the cache what an admitted step has left of its limits.
func (t *task) cacheCharges(s *step, rates []bucket.Verdict) {
	for i := range s.asks {
		t.e.cache.Charged(s.asks[i].Key, rates[i].Level)
	}
	for i := range s.budgets {
		if b := &s.budgets[i]; !b.item.count.meter {
			t.e.cache.Charged(b.ask.Key, b.verdict.Level)
		}
	}
}

// hasSeveralWaits reports whether more than one limit of a step can decide its Retry-After. Shadow rules have none.
func (s *step) hasSeveralWaits() bool { return len(s.items) > 1 && !s.items[0].count.rule.Shadow }

// combinationOf describes the rate limits of a step, given their verdicts.
func (t *task) combinationOf(s *step, rates []bucket.Verdict) (c cache.Combination) {
	for i := range s.asks {
		t.e.cache.Combine(&c, &s.asks[i], isDenial(&rates[i]))
	}
	return c
}

// isDenial is false for an admission, and for the zero verdict on a limit that the cache knows nothing about.
func isDenial(v *bucket.Verdict) bool { return !v.Admitted && v.Holding != 0 }

// isSpent reports whether a budget denies for well longer than a denial is cached. That excludes one that expects a
// larger allowance, or whose period is about to end.
func (b *budgetCheck) isSpent() bool {
	if b.verdict.Admitted || b.policy != 0 || b.need() == 0 {
		return false
	}
	denied := *b.item
	denied.setVerdict(&b.verdict, inSession)
	return budgetStatus(&denied).Retry > retryGuess
}

// knowsWait reports whether the cached denials of a step give the Retry-After that the store would.
func (t *task) knowsWait(s *step, q *cache.Query, cached cache.Combination) bool {
	if cached.Denials == len(s.items) {
		return true
	}
	if denials := q.LastCheck(cached); denials > 0 {
		return cached.Denials >= denials
	}
	// The denied limits may be alternatives, so only the shortest of their waits is certain.
	shortest := bucket.Forever
	for i := range t.verdicts {
		if v := &t.verdicts[i]; isDenial(v) {
			shortest = min(shortest, v.Retry)
		}
	}
	verdicts := t.mergeVerdicts(s, t.verdicts)
	for i, it := range s.items {
		if !isDenial(&verdicts[i]) && it.mayWaitLongerThan(shortest) {
			return false
		}
	}
	return true
}

// mayWaitLongerThan is false for a meter, and for a bucket that refills the cost from empty within wait, or
// within the shortest Retry-After. A wait of Forever is unknown, as in a fixed window.
func (it *item) mayWaitLongerThan(wait quota.Micros) bool {
	if it.count.meter {
		return false
	}
	isWindow := it.limit.Window > 0 || it.limit.InFixedWindows()
	expectsDebt := it.ask.Debt > 0 || it.chargesDenied()
	if it.budget || isWindow || expectsDebt {
		return true
	}
	refill, ok := it.limit.TimeTo(0, it.ask.Cost)
	if !ok {
		return true
	}
	return refill > quota.Second && (refill > wait || wait == bucket.Forever)
}
