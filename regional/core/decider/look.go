package decider

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// Look returns what Decide would answer now if it did not wait for a larger lease. It charges
// nothing and does not count as demand. Its errors are those of Decide.
func (e *Enforcer) Look(ctx context.Context, now time.Duration, req enforce.Request) (enforce.Decision, error) {
	s, err := e.rules(&req)
	if err != nil {
		return enforce.Decision{}, err
	}
	var d enforce.Decision
	if denyBlocked(e, s, &req, &d) || denyUnmatched(e, s, &req, &d) {
		return d, nil
	}
	t := e.newTask(now, s, &req)
	defer e.tasks.Put(t)
	t.planBy(s)
	if err = errNotAsked; !e.bypassesStore(&t.plan) {
		err = t.look(ctx)
	}
	if errors.Is(err, enforce.ErrStale) && e.refresh(ctx, now, s) {
		t.planBy(e.snap.Load())
		err = t.look(ctx)
	}
	if err != nil {
		if errors.Is(ctx.Err(), context.Canceled) {
			return d, fmt.Errorf("look: %w", ctx.Err())
		}
		t.lookLocally()
	}
	t.answer(&d)
	return d, nil
}

// look asks the store for every bucket of the plan at a cost of 0, and judges the real cost by the
// levels in the answers.
func (t *task) look(ctx context.Context) error {
	if len(t.items) == len(t.meters) {
		return nil
	}
	if t.owesAny() {
		return errNotAsked
	}
	var s step
	for i := range t.items {
		it := &t.items[i]
		if it.count.meter {
			continue
		}
		if s.addProbe(it); it.budget {
			it.budgetState.chosen = 0 // a question about another plan does not put the customer on it
			it.budgetState.plan = 0
		}
	}
	res, err := t.send(ctx, &s)
	if err != nil {
		return err
	}
	basis := t.e.basisAt(max(res.Now, t.snap.now()))
	for i, it := range s.items {
		it.recordProbe(&res.Verdicts[i], res.Now, basis)
		it.prospect.FirstLease = it.connected() && !it.leased() && !it.holdsAll()
		switch {
		case it.v.Admitted:
			it.state = fits
		case maxOverdraft(it) > 0:
			it.state = onOverdraft
		default:
			it.state = short
			t.lookAtRefusal(it)
		}
	}
	t.lookAtPrefetched(basis)
	return nil
}

// lookAtPrefetched admits a request for which this agent has prefetched tokens of all buckets. The store has given them
// away, so it can be empty.
func (t *task) lookAtPrefetched(b basis) {
	var verdicts []bucket.Verdict
	for i := range t.items {
		it := &t.items[i]
		v, pays := it.copies.WouldPay(t.now, &it.ask)
		if !pays {
			return
		}
		verdicts = append(verdicts, v)
	}
	for i := range t.items {
		t.items[i].setVerdict(&verdicts[i], b)
	}
}

// lookAtRefusal notes if an unreachable region holds what a budget lacks. A real request would then not ask for more.
func (t *task) lookAtRefusal(it *item) {
	if it.budget {
		bs := it.budgetState
		bs.Withheld = t.e.cfg.Reporter.Withholds(quota.MicrosOf(t.now), bs.check(it.question, 0), bs.Verdict)
	}
}

// lookLocally is look by the policies of the newest rules. Shadow rules are not counted while the store is away.
func (t *task) lookLocally() {
	t.degrade()
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		b.Now = quota.MicrosOf(t.now) // also before the outage began: a look has not waited for that
		for _, it := range t.enforced.items {
			v := t.judgeLocally(b, it, t.onStoreFailure(it))
			v.Admitted = v.Admitted || t.mayAdmitUnpaid(it)
			it.setVerdict(&v, local)
		}
	})
}

// LookAtBudget returns what the region knows of a budget, and charges nothing. It needs Config.Reporter.
// ok is false if the store is away.
func (e *Enforcer) LookAtBudget(
	ctx context.Context, now time.Duration, l *rules.Limit, k quota.Key,
) (v usage.Verdict, ok bool) {
	bs := &budgetState{limit: l}
	if l.InFixedWindows() && e.cfg.Wall != nil {
		bs.notePeriod(l.WindowAt(e.cfg.Wall()))
	}
	probe := question{ask: bucket.Ask{Key: k}}
	if l.IsMeter() {
		probe.treatment = usage.Metered
	}
	all, ok := e.cfg.Reporter.Take(ctx, quota.MicrosOf(now), []usage.Check{bs.check(&probe, 0)})
	if !ok {
		return v, false
	}
	return all[0].Verdict, true
}
