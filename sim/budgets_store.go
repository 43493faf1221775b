package sim

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/bookcheck"
)

// lines is the part of a region's store that keeps budgets. All methods of nil do nothing.
type lines struct {
	r     *region
	store *budget.Lines
	seen  *bookcheck.Store
	// wipe makes the store empty, and rollBack makes it as it was at the last replicate.
	wipe, rollBack func()
}

func newLines(r *region) *lines {
	if r.w.budgets == nil {
		return nil
	}
	l := &lines{r: r, store: new(budget.Lines), seen: r.w.budgets.check.Store(r.name)}
	l.replicate()
	l.wipe = l.rollBack
	return l
}

// replicate copies the lines, as a replica that falls behind from now on.
func (l *lines) replicate() {
	if l == nil {
		return
	}
	replica, rolledBack := l.store.Clone(), l.seen.Replica()
	l.rollBack = func() {
		l.store = replica.Clone()
		rolledBack()
	}
}

// lose loses all data, or what the replica lacks.
func (l *lines) lose(all bool) {
	switch {
	case l == nil:
	case all:
		l.wipe()
	default:
		l.rollBack()
	}
}

// time is the store's clock. It drifts in the time that is skipped, too.
func (l *lines) time() quota.Micros { return l.r.clock.Read(l.r.w.loop.Now() + l.r.w.budgets.skipped) }

// linesPort is port for the lines. It implements budget.Store.
type linesPort struct{ port }

func (p linesPort) Take(_ context.Context, asks []budget.Ask) ([]budget.Verdict, error) {
	if err := p.reach(); err != nil {
		return nil, err
	}
	l, b := p.a.region.lines, p.a.region.w.budgets
	verdicts := l.store.Take(l.time(), asks)
	if by := p.a.enforcer.InForce(); by.Version < b.founded {
		l.seen.Took(asks, verdicts, nil)
	} else {
		l.seen.Took(asks, verdicts, by.Set)
	}
	if !slices.ContainsFunc(verdicts, func(v budget.Verdict) bool { return !v.Fits }) {
		p.a.charged(asks)
	}
	if err := p.reply(); err != nil {
		return nil, err
	}
	return verdicts, nil
}

func (p linesPort) Seal(_ context.Context, due, force budget.Set, id uint64) ([]budget.Batch, budget.Set, error) {
	if err := p.reach(); err != nil {
		return nil, 0, err
	}
	l := p.a.region.lines
	batches := l.store.Seal(due, force, id)
	l.seen.Sealed(batches)
	if err := p.reply(); err != nil {
		return nil, 0, err
	}
	return batches, due, nil
}

func (p linesPort) Apply(_ context.Context, answers []budget.Answer) error {
	if err := p.reach(); err != nil {
		return err
	}
	l := p.a.region.lines
	l.store.Apply(l.time(), answers)
	l.seen.Applied(answers)
	return p.reply()
}

func (p linesPort) Add(_ context.Context, b budget.Batch) (bool, error) {
	p.a.region.lines.seen.Adding(p.a.name, &b)
	if err := p.reach(); err != nil {
		return false, err
	}
	l, w := p.a.region.lines, p.a.region.w
	added := l.store.Add(l.time(), b)
	if added {
		w.count("budgets charged after an outage")
	}
	if l.seen.Added(l.time(), p.a.name, &b, added) {
		w.count("budgets charged again after an outage")
	}
	if err := p.reply(); err != nil {
		return false, err
	}
	return added, nil
}

// charged notes asks that were all admitted.
func (a *agent) charged(asks []budget.Ask) {
	a.refunded += max(0, -asks[0].Cost)
	if x := a.region.w.budgets.explorer; x != nil {
		for i := range asks {
			x.paid.budgets += asks[i].Cost
		}
	}
}
