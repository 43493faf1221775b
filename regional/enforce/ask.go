package enforce

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce/internal/cache"
)

// ask is the stage that takes the tokens of the enforced rules.
func ask(ctx context.Context, t *task) stage {
	t.dateRefunds(ctx)
	var end ending
	end, t.err = takeOrCount(ctx, t, &t.enforced)
	switch {
	case t.err != nil:
		return stageDiagnose
	case t.over() || end == paused:
		return stageWait
	}
	observe(t, &t.enforced, false)
	return stageShadow
}

// shadow is the stage that does what cannot change the decision. Shadow rules are counted whatever the others said.
// An error here does not fail the request. The tokens may have been charged, so do not try again.
func shadow(ctx context.Context, t *task) stage {
	if g := &t.shadows; len(g.counts) > 0 {
		if _, t.err = takeOrCount(ctx, t, g); t.err != nil {
			t.e.cfg.Failed(t.err)
		} else if keys, most := coldKeys(t, g); !t.over() && suspend(t, keys, most, stageShadow) {
			observe(t, g, true)
			return stageSuspend
		} else {
			observe(t, g, false)
		}
	}
	shareLooks(ctx, t)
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
func takeOrCount(ctx context.Context, t *task, g *group) (end ending, err error) {
	if g.shadow || !t.over() { // else it is denied whatever the store would say
		if end, err = take(ctx, t, g); err != nil {
			return end, err
		}
	}
	return end, countDenied(ctx, t, g)
}

// take asks for the open counts of a group. Only a request that the store has denied may wait, so it never ends with coldCopy.
func take(ctx context.Context, t *task, g *group) (ending, error) {
	end, err := takeOnce(ctx, t, g)
	if end != coldCopy {
		return end, err
	}
	t.askAgain(g)
	return takeOnce(ctx, t, g)
}

// takeOnce asks for the open counts of a group. If some of them deny and the request can pass without them, it asks
// again for the rest. Only the last call charges anything.
func takeOnce(ctx context.Context, t *task, g *group) (ending, error) {
	if !g.shadow {
		if owesAny(t) {
			gather(t, g)
			return decided, errNotAsked
		}
		if err := denyLate(ctx, t); err != nil || t.over() {
			return decided, err
		}
	}
	for gather(t, g) {
		t.last.patient = !g.shadow && needsStore(t)
		res, err := t.send(ctx, &t.last)
		if err != nil {
			t.pace, t.blocked, t.last.asks = slow, res.Waited, nil // the store may still be reading the asks
			return decided, err
		}
		if record(t, &res); res.Admitted {
			break
		}
		switch cold := noteDenials(t, g); {
		case cold && res.Copied:
			return coldCopy, nil
		case g.shadow:
		case t.over():
			return decided, nil
		case t.mayWait:
			// Other quota rules admit the request. But first wait for the leases of those that deny, or the
			// first request of a small quota would be charged to the others.
			if keys, _ := coldKeys(t, g); len(keys) > 0 {
				return paused, nil
			}
		}
	}
	return decided, nil
}

// gather makes the open counts of a group the next take. It reports whether there are any.
func gather(t *task, g *group) bool {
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
func needsStore(t *task) bool {
	strict := func(it *item) bool {
		return it.ask.Cost > 0 && !it.ask.Settle && it.limit.OnStoreFailure != rules.OnStoreFailureAllow && !it.count.meter
	}
	return (t.req.Settle || slices.ContainsFunc(t.last.items, strict)) && (!t.e.outage.Down() || untilLocalTokens(t) > 0)
}

// record notes the answer to the last take.
func record(t *task, res *TakeResult) {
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
