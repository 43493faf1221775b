package redisbucket

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// linePortion is the asks of a request that are in one line.
type linePortion struct {
	lane     *budgetLane
	index    []int // in the asks of the request
	asks     []budget.Ask
	verdicts []budget.Verdict
}

// linePortions groups asks by line. Lines that cannot deny come last, so that they are never undone.
func (b *budgetStore) linePortions(asks []budget.Ask) []*linePortion {
	var list, checked, unchecked []*linePortion
	for i, a := range asks {
		l := &b.lanes[budget.ShardOf(a.Key)]
		at := slices.IndexFunc(list, func(p *linePortion) bool { return p.lane == l })
		if at < 0 {
			at, list = len(list), append(list, &linePortion{lane: l})
		}
		list[at].index, list[at].asks = append(list[at].index, i), append(list[at].asks, a)
	}
	for _, p := range list {
		if slices.ContainsFunc(p.asks, func(a budget.Ask) bool { return a.Need != 0 }) {
			checked = append(checked, p)
		} else {
			unchecked = append(unchecked, p)
		}
	}
	return append(checked, unchecked...)
}

// takeApart is Take for keys in several partitions of a cluster. It charges them one after the other. If one denies or fails, those
// before it are refunded. A charge that cannot be refunded stays, the safe side.
func (b *budgetStore) takeApart(ctx context.Context, asks []budget.Ask) ([]budget.Verdict, error) {
	list, began := b.linePortions(asks), time.Now()
	for i, p := range list {
		w, err := b.join(p.lane, budgetTake{p.asks, charging})
		if err == nil {
			err = b.awaitPortion(ctx, p, w, began)
		}
		if err == nil && !slices.ContainsFunc(p.verdicts, func(v budget.Verdict) bool { return !v.Fits }) {
			continue
		}
		for _, charged := range list[:i] {
			b.undo(charged)
		}
		if err == nil {
			err = b.judge(ctx, slices.Concat(list[:i], list[i+1:]), began)
		}
		if err != nil {
			return nil, err
		}
		break
	}
	verdicts := make([]budget.Verdict, len(asks))
	for _, p := range list {
		for j, v := range p.verdicts {
			verdicts[p.index[j]] = v
		}
	}
	return verdicts, nil
}

// awaitPortion waits for the verdicts of a portion. All portions of a request share its patience.
func (b *budgetStore) awaitPortion(ctx context.Context, p *linePortion, w *waiter, began time.Time) error {
	left := b.s.cfg.Patience - time.Since(began)
	first := min(left, b.s.cfg.Budget)
	a := b.s.await(ctx, &p.lane.lane, w, first, left-first)
	p.verdicts = a.verdicts
	return a.err
}

// undo takes back what a portion was charged, ahead of later requests of this agent.
func (b *budgetStore) undo(p *linePortion) {
	var back []budget.Ask
	for i, a := range slices.Backward(p.asks) {
		uncharged := p.verdicts[i].Uncharged
		if a.Cost < 0 {
			uncharged = -uncharged
		}
		if a.Cost, a.Need, a.Most = uncharged-a.Cost, 0, quota.MaxTokens; a.Cost != 0 {
			back = append(back, a)
		}
	}
	if len(back) > 0 {
		_, _ = b.join(p.lane, budgetTake{back, undoing}) // it fails only in a closed store
	}
}

// judge gets the verdicts of portions without a charge, from all their lines at once.
func (b *budgetStore) judge(ctx context.Context, list []*linePortion, began time.Time) (err error) {
	var waiters []*waiter
	for _, p := range list {
		var w *waiter
		if w, err = b.join(p.lane, budgetTake{p.asks, judging}); err != nil {
			break
		}
		waiters = append(waiters, w)
	}
	for i, w := range waiters {
		err = cmp.Or(err, b.awaitPortion(ctx, list[i], w, began))
	}
	return err
}
