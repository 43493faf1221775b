package decider

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// step collects the limits (items) of one atomic store call, which charges all of them or none. The store takes rate
// limits and budgets as separate lists, so a step splits them, and mergeVerdicts restores their order.
type step struct {
	items   []*item        // its rate limits and budgets, in the order of the request
	asks    []bucket.Ask   // for each rate limit
	handles []cache.Handle // for each rate limit, or empty if only the store may answer
	budgets []budgetCheck  // for each budget
	patient bool           // Take.Patient
	sendBy  time.Time      // Take.SendBy
}

// add adds an item, and what is asked of it.
func (s *step) add(it *item, q *question) {
	s.items = append(s.items, it)
	if it.budget {
		s.budgets = append(s.budgets, budgetCheck{item: it, question: *q})
	} else {
		s.asks = append(s.asks, q.ask)
	}
}

// addProbe adds an item at a cost of 0, which reads its level and charges nothing.
func (s *step) addProbe(it *item) {
	probe := *it.question
	probe.ask.Cost = 0
	s.add(it, &probe)
}

// emptied returns an empty step that reuses the slices of s.
func (s *step) emptied() step {
	return step{asks: s.asks[:0], items: s.items[:0], handles: s.handles[:0], budgets: s.budgets[:0]}
}

// send executes a step: from the agent's cache of prefetched tokens and recent denials if it can, and otherwise in the
// store. Without an error, the result has a verdict for each item. After an error the store may still have charged a
// budget, which the reporter refunds in a later round.
func (t *task) send(ctx context.Context, s *step) (enforce.TakeResult, error) {
	isCheckOnly := t.isCheckOnly()
	if len(s.budgets) > 0 || isCheckOnly {
		for i, c := range s.handles {
			s.handles[i] = c.WithoutTokens() // prefetched tokens cannot be charged atomically with a budget
		}
	}
	q := cache.Query{At: t.now, Asks: s.asks, Handles: s.handles}
	t.verdicts = slices.Grow(t.verdicts[:0], len(s.items))[:len(s.handles)]
	if a := t.askCache(s, &q); a != cache.Miss {
		if a == cache.Paid {
			t.recordStepUsage(s, t.verdicts)
		}
		return enforce.TakeResult{Admitted: a == cache.Paid, Verdicts: t.mergeVerdicts(s, t.verdicts), Copied: true}, nil
	}

	take := enforce.Take{
		Incarnation: t.snap.Incarnation, Config: t.snap.Version, Asks: s.asks, Patient: s.patient, SendBy: s.sendBy,
	}
	if isCheckOnly {
		take.Asks = probesOf(s.asks)
	}
	var res enforce.TakeResult
	var err error
	if len(s.budgets) > 0 {
		res, err = t.sendWithBudgets(ctx, s, take)
	} else {
		res, err = t.e.callStore(ctx, take)
	}
	if err == nil && isCheckOnly {
		judgeProbes(s.asks, &res)
	}
	t.unanswered = res.Unanswered
	t.updateCache(s, &q, &res, err == nil)
	if err == nil && res.Admitted && !isCheckOnly {
		t.recordStepUsage(s, res.Verdicts)
	}
	if err == nil {
		t.rememberLevels(s, res.Verdicts)
		res.Verdicts = t.mergeVerdicts(s, res.Verdicts)
	}
	return res, err
}

// rememberLevels records what the store says of a step's rate limits, so that an outage does not give a spent key a
// fresh burst. For local_full it records only denials. It then skips probes and late costs: even an empty bucket admits
// them, so they do not show that a key has tokens.
func (t *task) rememberLevels(s *step, verdicts []bucket.Verdict) {
	i := 0
	for _, it := range s.items {
		if it.budget {
			continue
		}
		switch a := &s.asks[i]; {
		case t.isBounded(it):
			t.e.outage.Levels.Note(t.now, a, &verdicts[i])
		case a.Cost < 0 || need(a) > 0:
			t.e.outage.Denials.Note(t.now, a.Key, &verdicts[i])
		}
		i++
	}
}

// mergeVerdicts interleaves the verdicts on a step's rate limits and on its budgets, in the order of its items.
func (t *task) mergeVerdicts(s *step, rates []bucket.Verdict) []bucket.Verdict {
	if len(s.budgets) == 0 {
		return rates
	}
	t.merged = t.merged[:0]
	budgets := s.budgets
	for _, it := range s.items {
		if it.budget {
			t.merged = append(t.merged, budgets[0].verdict)
			budgets = budgets[1:]
		} else {
			t.merged = append(t.merged, rates[0])
			rates = rates[1:]
		}
	}
	return t.merged
}

// callStore calls Store.Take, and checks that each ask has a verdict.
func (e *Enforcer) callStore(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	res, err := e.cfg.Store.Take(ctx, t)
	if err == nil && (len(res.Verdicts) != len(t.Asks) || len(res.Budgets) != len(t.Budgets)) {
		verdicts, asks := len(res.Verdicts)+len(res.Budgets), len(t.Asks)+len(t.Budgets)
		err = fmt.Errorf("%w: got %d verdicts for %d requests", enforce.ErrStoreDown, verdicts, asks)
	}
	return res, err
}

// callWithReporter asks the store for rate limits and budgets in one call. The reporter then schedules the report to
// the coordinators, or refunds what a request that was not admitted may have charged.
func (e *Enforcer) callWithReporter(
	ctx context.Context, now quota.Micros, t enforce.Take,
) (enforce.TakeResult, []allowance.Outcome, error) {
	reporter := e.cfg.Reporter
	reporter.Prepare(now, t.Budgets)
	res, err := e.callStore(ctx, t)
	for _, stray := range res.Strays {
		reporter.Undo(now, stray)
	}
	if err != nil {
		reporter.GiveUp(t.Budgets)
		return res, nil, err
	}
	outcomes := reporter.Follow(now, t.Budgets, res.Budgets, res.Admitted)
	for i := range outcomes {
		if res.Admitted && outcomes[i].NeedsMemory { // an empty store has skipped this late cost: keep it in memory
			outcomes[i] = reporter.TakeInMemory(now, t.Budgets[i:i+1], true)[0]
		}
	}
	return res, outcomes, nil
}
