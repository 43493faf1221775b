package enforce

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// An advance is what a region admits before its first lease of a key has come.
//
// If a request needs more tokens of a key than the region has, it waits for the lease
// (coldstart.go). The lease may come too late: it takes a round trip to the coordinator, and Envoy
// waits 20 ms for an answer. With on_cold_start: admit, the request is admitted then, and its cost
// is charged at once. The bucket is below zero until the lease and the refill have paid for it.
//
// An advance takes a bucket below zero by at most what the region lacks of the whole burst B. So a
// region admits at most B at once, as if nobody else used the limit. It owes at most B, and n
// regions admit at most
//
//	B + R*W + n*B
//
// in any time W. A region that owes tokens admits only further advances within the same bound. So
// in the long run the regions admit no more than the rate R.
//
// The store does not know advances. The request asks again and says that its cost is already spent
// (bucket.Ask.Settle). If other requests have used the rest of the advance in between, it is
// denied, and gets back what it was charged.

// leased reports whether the region has a lease that is at least its standing share.
func (it *item) leased() bool { return it.v.Holding == bucket.OnLease && !it.asleep() }

// advance returns how far below zero the bucket may get for a denied request, 0 if that is not
// enough for its cost.
func (it *item) advance() quota.Tokens {
	if it.limit.OnColdStart != rules.OnColdStartAdmit || !it.firstLease || it.ask.Cost <= 0 {
		return 0
	}
	most := max(it.limit.Burst-it.v.Capacity.Burst, it.ask.Debt)
	if it.v.Level-it.ask.Cost < -most {
		return 0
	}
	return most
}

// advances reports whether only keys that can give an advance deny the request.
func (p *plan) advances() bool {
	if !p.over() {
		return false
	}
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow || !c.over {
			continue
		}
		if c.early != "" {
			return false
		}
		for j := c.first; j < c.first+c.n; j++ {
			if it := &p.items[j]; it.over && it.advance() == 0 {
				return false
			}
		}
	}
	return true
}

// advance asks the store again for a request that advances can admit.
func (e *Enforcer) advance(ctx context.Context, t *task) error {
	p := t.p
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; !c.rule.Shadow && j < c.first+c.n; j++ {
			if it := &p.items[j]; it.over {
				it.ask.Settle, it.ask.Debt, it.advanced = true, it.advance(), true
			}
		}
	}
	p.askAgain(false)
	err := e.take(ctx, t)
	paid := p.refunds()
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			if !it.advanced {
				continue
			}
			it.ask.Settle, it.ask.Debt = false, it.limit.MaxDebt
			if it.v.Uncharged > 0 {
				it.v.Uncharged, it.over, it.coming = 0, true, true
				c.over, c.charged = true, false
			}
		}
	}
	if err == nil && p.over() {
		e.giveBack(ctx, t, paid)
	}
	return err
}

// refunds returns the asks that give back what the last take has charged.
func (p *plan) refunds() (asks []bucket.Ask) {
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; c.charged && !c.rule.Shadow && j < c.first+c.n; j++ {
			a := p.items[j].ask
			a.Cost, a.Settle = p.items[j].v.Uncharged-a.Cost, false
			if a.Cost < 0 {
				asks = append(asks, a)
			}
		}
	}
	return asks
}

// giveBack gives a denied request back what it has paid. It goes on if the caller does not wait for it.
func (e *Enforcer) giveBack(ctx context.Context, t *task, paid []bucket.Ask) {
	if len(paid) == 0 {
		return
	}
	_, err := e.ask(context.WithoutCancel(ctx), t.s, t.p, Take{Incarnation: t.s.Incarnation, Config: t.s.Version, Asks: paid})
	if err != nil {
		e.cfg.Failed(err)
	}
	for i := range paid {
		e.copies.forget(paid[i].Key)
	}
	for i := range t.p.counts {
		t.p.counts[i].charged = false
	}
}
