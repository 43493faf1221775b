package redisbucket

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// noView is the view of a take that has only budgets, which need none. Nothing changes it.
var noView view

// take is Store.Take for a cluster.
// Requests wait in the batch queues of their nodes, and share script calls with others for the same partition.
func (c *clustered) take(ctx context.Context, t *enforce.Take) (res enforce.TakeResult, err error) {
	v := &noView
	if len(t.Asks) > 0 {
		if v, err = c.current(t.Incarnation); err != nil {
			return res, fmt.Errorf("take in regional store: %w", err)
		}
	}
	if !c.together(t) {
		return c.takeApart(ctx, v, t)
	}
	res, err = c.s.ask(ctx, t)
	res.Now -= v.parts[c.s.destinationOf(t).partition].high // a time that has passed on the region's clock
	return res, err
}

// together reports whether all keys of a take have the same partition. Then one script call serves them all or none.
func (c *clustered) together(t *enforce.Take) bool {
	var partitions usage.Set
	for i := range t.Asks {
		partitions |= usage.Only(c.s.partitioning.of(t.Asks[i].Key))
	}
	for i := range t.Budgets {
		partitions |= usage.Only(c.s.partitioning.of(t.Budgets[i].Key))
	}
	return partitions.Len() <= 1
}

// portion is the part of a request that one partition answers. Refunds of rates have portions of their own.
type portion struct {
	enforce.Take
	// rates and budgets are the places of its asks in the request.
	rates, budgets []int
	answer         answer
}

// portions divides a take by partition, in the order of the first asks.
func (c *clustered) portions(t *enforce.Take) (list []*portion) {
	type place struct {
		partition int
		refunds   bool
	}
	at := make(map[place]*portion, 2)
	portionAt := func(p place) *portion {
		if at[p] == nil {
			at[p] = &portion{Take: enforce.Take{Incarnation: t.Incarnation, Config: t.Config}}
			list = append(list, at[p])
		}
		return at[p]
	}
	for i, a := range t.Asks {
		p := portionAt(place{c.s.partitioning.of(a.Key), a.Cost < 0})
		p.rates = append(p.rates, i)
		p.Asks = append(p.Asks, a)
	}
	for i, a := range t.Budgets {
		p := portionAt(place{partition: c.s.partitioning.of(a.Key)})
		p.budgets = append(p.budgets, i)
		p.Budgets = append(p.Budgets, a)
	}
	return list
}

// rank says how early a portion is asked. Whatever is charged before a denial is missing for others until it is undone.
type rank int

const (
	knownToDeny rank = iota
	// withBudgets come before rates, because a budget is one customer's,
	// and a rate in another partition often everybody's.
	withBudgets
	onlyRates
	// refunding comes last: a refund of a rate is never denied, and could not be undone.
	refunding
)

func (c *clustered) rankOf(p *portion) rank {
	switch {
	case len(p.Asks) > 0 && p.Asks[0].Cost < 0:
		return refunding
	case slices.ContainsFunc(p.Asks, func(a bucket.Ask) bool { return c.denying.has(c.s.seed, a.Key) }),
		slices.ContainsFunc(p.Budgets, func(a usage.Check) bool { return c.denying.has(c.s.seed, a.Key) }):
		return knownToDeny
	case len(p.Budgets) > 0:
		return withBudgets
	}
	return onlyRates
}

// denyingKeys has the hashes of some keys that had too little for another request when they were last asked for. A key
// that is missing or wrong changes only the order of portions.
type denyingKeys [4096]atomic.Uint64

func (d *denyingKeys) has(seed maphash.Seed, k quota.Key) bool {
	h := maphash.String(seed, string(k))
	return d[h%uint64(len(d))].Load() == h
}

func (d *denyingKeys) note(seed maphash.Seed, k quota.Key, denies bool) {
	h := maphash.String(seed, string(k))
	if slot := &d[h%uint64(len(d))]; denies {
		slot.Store(h)
	} else {
		slot.CompareAndSwap(h, 0)
	}
}

// takeApart charges the partitions of a request one after the other. If one denies or fails, those before it are
// undone, and those after it are only read.
func (c *clustered) takeApart(ctx context.Context, v *view, t *enforce.Take) (res enforce.TakeResult, err error) {
	s := c.s
	list := c.portions(t)
	slices.SortStableFunc(list, func(x, y *portion) int { return cmp.Compare(c.rankOf(x), c.rankOf(y)) })
	patience := s.minWait(t)
	if t.Patient && !s.failing(s.destinationOf(&list[0].Take).partition) {
		patience = max(patience, beforeDeadline(ctx, s.cfg.Patience))
	}
	until := time.Now().Add(patience)

	asked := 0 // portions
	for res.Admitted = true; res.Admitted && asked < len(list); asked++ {
		p := list[asked]
		p.answer = s.send(ctx, &p.Take, time.Until(until), 0)
		res.Admitted = p.answer.admitted()
		res.Unanswered = p.answer.unanswered
		err = p.answer.err
	}
	if res.Admitted {
		err = tooLateForBudgets(ctx, t)
	}
	if !res.Admitted || err != nil {
		res.Admitted = false
		for _, p := range list[:asked] {
			res.Strays = append(res.Strays, s.undo(&p.Take, &p.answer)...)
		}
	}
	if err == nil && !res.Admitted {
		err = c.look(ctx, list[asked:], until)
	}
	if err != nil {
		res.Waited = patience
		return res, err
	}

	res.Verdicts = make([]bucket.Verdict, len(t.Asks))
	res.Budgets = make([]usage.Verdict, len(t.Budgets))
	for _, p := range list {
		c.addVerdicts(&res, p)
		if len(p.Asks) > 0 {
			res.Now = max(res.Now, p.answer.now-v.parts[c.s.partitioning.of(p.Asks[0].Key)].high)
		}
	}
	return res, nil
}

// addVerdicts adds the verdicts of a portion to the result of its request, and notes which keys deny.
func (c *clustered) addVerdicts(res *enforce.TakeResult, p *portion) {
	a := &p.answer
	undone := a.admitted() && !res.Admitted
	n := a.n
	if undone {
		n = a.place // only the requests before it in its run
	}
	for i, v := range bucket.Verdicts(p.Asks, a.start, a.place, n) {
		res.Verdicts[p.rates[i]] = v
		c.denying.note(c.s.seed, p.Asks[i].Key, !v.Admitted)
	}
	loads := map[quota.Key]quota.Tokens{} // that the portion has added
	for i, v := range a.verdicts {
		ask := &p.Budgets[i]
		if undone {
			loads[ask.Key] += max(0, v.Net(ask))
			v.Room += loads[ask.Key]
			v.Used -= loads[ask.Key]
			v.Uncharged = 0
		}
		res.Budgets[p.budgets[i]] = v
		c.denying.note(c.s.seed, ask.Key, !v.Fits || v.Spendable(ask.Limit) < ask.Need)
	}
}

// look reads the keys of some portions, in all partitions at once, and charges nothing.
func (c *clustered) look(ctx context.Context, list []*portion, until time.Time) (failed error) {
	s := c.s
	var waiters []*waiter
	for _, p := range list {
		w, err := s.join(p.free())
		if err != nil {
			failed = err
			break
		}
		waiters = append(waiters, w)
	}
	for i, w := range waiters {
		a := s.await(ctx, w, time.Until(until), 0)
		failed = cmp.Or(failed, a.err)
		list[i].answer = answer{now: a.now, start: a.start, verdicts: a.verdicts} // it does not admit: nothing was charged
	}
	return failed
}

// free returns the take of a portion without its costs.
func (p *portion) free() *enforce.Take {
	t := p.Take
	t.Asks = slices.Clone(t.Asks)
	t.Budgets = slices.Clone(t.Budgets)
	for i := range t.Asks {
		t.Asks[i].Cost = 0
	}
	earlier := map[quota.Key]quota.Tokens{} // what the asks before would cost
	for i := range t.Budgets {
		a := &t.Budgets[i]
		if a.Need > 0 {
			a.Need = min(a.Need+earlier[a.Key], quota.MaxTokens)
		}
		earlier[a.Key] += max(0, a.Cost)
		a.Cost = 0
	}
	return &t
}
