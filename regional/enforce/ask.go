package enforce

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce/internal/cache"
)

// ask is the stage that takes the tokens of the enforced rules.
func (t *task) ask(ctx context.Context) stage {
	var end ending
	end, t.err = t.snap.conduct.takeEnforced(ctx, t)
	switch {
	case t.err != nil:
		return stageDiagnose
	case t.over() || end == paused:
		return stageWait
	}
	t.observe(&t.enforced, false)
	return stageShadow
}

func (today) takeEnforced(ctx context.Context, t *task) (ending, error) {
	return t.takeOrCount(ctx, &t.enforced)
}

// shadow is the stage that does what cannot change the decision. Shadow rules are counted whatever the others said.
// An error here does not fail the request. The tokens may have been charged, so do not try again.
func (t *task) shadow(ctx context.Context) stage {
	if g := &t.shadows; len(g.counts) > 0 {
		_, t.err = t.takeOrCount(ctx, g)
		if t.err != nil {
			if !t.gaveUpEarly(ctx, t.err) {
				t.e.cfg.Failed(t.err)
			}
		} else if keys, most := t.coldKeys(g); !t.over() && t.suspend(keys, most, stageShadow) {
			t.observe(g, true)
			return stageSuspend
		} else {
			t.observe(g, false)
		}
	}
	t.shareLooks(ctx)
	return stageAnswer
}

// ending is how a take has ended.
type ending uint8

const (
	decided  ending = iota // the request is denied, or what it needs is charged
	paused                 // nothing is charged yet, because a quota rule that denies may get a lease
	coldCopy               // the cache has denied a key that is worth a wait
)

// takeOrCount is take, and then charges the costs that count although they were denied.
func (t *task) takeOrCount(ctx context.Context, g *group) (end ending, err error) {
	if g.shadow || !t.over() { // else it is denied whatever the store would say
		if end, err = t.take(ctx, g); err != nil {
			return end, err
		}
	}
	return end, t.countDenied(ctx, g)
}

// take asks for the open counts of a group. Only a request that the store has denied may wait, so it never ends with coldCopy.
func (t *task) take(ctx context.Context, g *group) (ending, error) {
	end, err := t.takeOnce(ctx, g)
	if end != coldCopy {
		return end, err
	}
	t.askAgain(g)
	return t.takeOnce(ctx, g)
}

// takeOnce asks for the open counts of a group. If some of them deny and the request can pass without them, it asks
// again for the rest. Only the last call charges anything.
func (t *task) takeOnce(ctx context.Context, g *group) (ending, error) {
	if !g.shadow {
		if t.owesAny() {
			t.gather(g)
			return decided, errNotAsked
		}
		if err := t.denyLate(ctx); err != nil || t.over() {
			return decided, err
		}
	}
	for t.gather(g) {
		t.last.patient = !g.shadow && t.needsStore()
		res, err := t.send(ctx, &t.last)
		if err != nil {
			t.pace, t.blocked, t.last.asks = slow, res.Waited, nil // the store may still be reading the asks
			return decided, err
		}
		if t.record(&res); res.Admitted {
			break
		}
		switch cold := t.noteDenials(g); {
		case cold && res.Copied:
			return coldCopy, nil
		case g.shadow:
		case t.over():
			return decided, nil
		case t.mayWait:
			// Other quota rules admit the request. But first wait for the leases of those that deny, or the
			// first request of a small quota would be charged to the others.
			if keys, _ := t.coldKeys(g); len(keys) > 0 {
				return paused, nil
			}
		}
	}
	return decided, nil
}

// gather makes the open counts of a group the next take. It reports whether there are any.
func (t *task) gather(g *group) bool {
	t.last = t.last.emptied()
	for _, c := range g.counts {
		if !c.open() {
			continue
		}
		for i := range c.items {
			it := &c.items[i]
			t.last.add(it, &it.ask)
			switch {
			case t.e.cache == nil || it.budget:
			case g.again:
				t.last.copies = append(t.last.copies, cache.Copies{})
			case t.pace == slow:
				t.last.copies = append(t.last.copies, it.copies.WithoutTokens())
			default:
				t.last.copies = append(t.last.copies, it.copies)
			}
		}
	}
	t.carryMeters(g)
	return len(t.last.items) > 0
}

// needsStore reports whether it is worth waiting longer for a slow store, because the next take may be denied without it.
// A settlement is worth the wait, too: the fallback would charge it again.
func (t *task) needsStore() bool {
	strict := func(it *item) bool {
		return it.ask.Cost > 0 && !it.ask.Settle && it.limit.OnStoreFailure != rules.OnStoreFailureAllow && !it.count.meter
	}
	return (t.req.Settle || slices.ContainsFunc(t.last.items, strict)) && (!t.e.outage.Down() || t.untilLocalTokens() > 0)
}

// record notes the answer to the last take.
func (t *task) record(res *TakeResult) {
	if !res.Copied {
		t.pace = slow
	} else if res.Admitted {
		t.pace = max(t.pace, prefetched)
	}
	if !res.Copied {
		t.snap.saw(res.Now)
		t.e.outage.End()
	}
	basis := t.e.basisAt(t.snap.now())
	for i, it := range t.last.items {
		it.count.charged = res.Admitted
		if v := &res.Verdicts[i]; !res.Copied || v.Holding != 0 { // else the copy of another bucket has denied
			it.hear(v, basis)
			it.answeredAt = res.Now
		}
	}
	if !res.Admitted && !slices.ContainsFunc(t.last.items, (*item).over) {
		// A store that denies must say which bucket did. This one did not: deny all.
		for _, it := range t.last.items {
			it.state = short
		}
	}
}
