package fasttime

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/regional/bucket"
)

// lines is a client's way to the budgets of its store.
type lines struct{ *client }

func (c *client) Budgets() budget.Store { return lines{c} }

func (l lines) step(ctx context.Context, f func(*budget.Lines)) error {
	return l.do(ctx, func(*bucket.Store) error { f(l.redis.lines); return nil })
}

func (l lines) Take(ctx context.Context, asks []budget.Ask) (verdicts []budget.Verdict, err error) {
	err = l.step(ctx, func(ls *budget.Lines) { verdicts = ls.Take(now(), asks) })
	return verdicts, err
}

func (l lines) Seal(ctx context.Context, which, force budget.Set, id uint64) (batches []budget.Batch, reached budget.Set, err error) {
	err = l.step(ctx, func(ls *budget.Lines) { batches, reached = ls.Seal(which, force, id), which })
	return batches, reached, err
}

func (l lines) Apply(ctx context.Context, answers []budget.Answer) error {
	return l.step(ctx, func(ls *budget.Lines) { ls.Apply(now(), answers) })
}

func (l lines) Add(ctx context.Context, b budget.Batch) (added bool, err error) {
	err = l.step(ctx, func(ls *budget.Lines) { added = ls.Add(now(), b) })
	return added, err
}

func TestABudgetIsExactAfterALostLeaderACutAndAnEmptyStore(t *testing.T) {
	const monthly = `
domain: api
descriptors:
  - key: service
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
`
	run(t, monthly, func(w *world) {
		spend := func(d time.Duration, meanwhile func()) {
			stops := []func(){w.load("ap", 10), w.load("eu", 10), w.load("us", 10)}
			time.Sleep(d / 2)
			meanwhile()
			time.Sleep(d / 2)
			for _, stop := range stops {
				stop()
			}
		}
		spend(10*time.Second, func() { w.kill(w.leader()) })
		spend(10*time.Second, func() { w.cut("ap", true) })
		w.cut("ap", false)
		time.Sleep(5 * time.Second) // all is booked, so the store loses nothing
		w.regions["eu"].redis.restart()
		spend(40*time.Second, func() {})
		admitted := 0
		for _, a := range w.log.all {
			if a.admitted {
				admitted++
			}
		}
		if admitted != 1000 {
			w.t.Errorf("have %d of %d admitted, want 1000", admitted, len(w.log.all))
		}
	})
}
