package enforce

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Look returns what Decide would answer now if it did not wait for a larger lease. It charges
// nothing and does not count as demand. Its errors are those of Decide.
func (e *Enforcer) Look(ctx context.Context, now time.Duration, req Request) (Decision, error) {
	s, err := e.rules(&req)
	if err != nil {
		return Decision{}, err
	}
	if d := (Decision{}); e.denyBlocked(s, &req, &d) {
		return d, nil
	}
	p := e.plan(s, now, &req, 0)
	if err = ErrStoreDown; !e.decidesAlone(p) {
		err = e.look(ctx, s, p)
	}
	if errors.Is(err, ErrStale) && e.refresh(ctx, now, s) == nil {
		s = e.snap.Load()
		p = e.plan(s, now, &req, p.plannedAt)
		err = e.look(ctx, s, p)
	}
	if err != nil {
		if errors.Is(ctx.Err(), context.Canceled) {
			return Decision{}, fmt.Errorf("look: %w", ctx.Err())
		}
		if newer := e.newerRules(); newer != nil {
			s, p = newer, e.plan(newer, now, &req, p.plannedAt)
		}
		p.degraded = true
		e.local.look(now, p, int64(max(1, e.view.Load().Agents)))
	}
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; j < c.first+c.n; j++ {
			c.over = c.over || p.items[j].over
		}
	}
	var d Decision
	e.answer(s, p, &req, &d)
	return d, nil
}

// look asks the store for every bucket of the plan at a cost of 0, and judges the real cost by the
// levels in the answers.
func (e *Enforcer) look(ctx context.Context, s *snapshot, p *plan) error {
	if len(p.items) == 0 {
		return nil
	}
	if e.local.owesAny(p) {
		return errOwing
	}
	asks := make([]bucket.Ask, len(p.items)) // the store may keep them after an error
	for i := range p.items {
		asks[i] = p.items[i].ask
		asks[i].Cost = 0
	}
	for _, ac := range p.accounts {
		ac.chosen = 0 // a question about another plan does not put the customer on it
	}
	res, err := e.ask(ctx, s, p, Take{Incarnation: s.Incarnation, Config: s.Version, Asks: asks})
	if err != nil {
		return err
	}
	connected := e.connected(max(res.Now, s.now()))
	for i, v := range res.Verdicts {
		it := &p.items[i]
		it.looked(v, res.Now, connected)
		it.firstLease = connected && !it.leased() && !it.holdsAll()
		it.advanced = !it.v.Admitted && it.advance() > 0
		it.over = !it.v.Admitted && !it.advanced
	}
	return nil
}

// looked judges the cost by the verdict on a look.
func (it *item) looked(v bucket.Verdict, at quota.Micros, connected bool) {
	it.asked, it.answeredAt, it.connected = true, at, connected
	it.v = bucket.Judge(&it.ask, balanceOf(&v), false)
}

// look judges all counts by their rules' policies and charges none. Shadow rules
// are not counted while the store is away.
func (l *local) look(now time.Duration, p *plan, agents int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow {
			continue
		}
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			it.local = true
			it.v = l.verdict(quota.MicrosOf(now), it, agents, it.limit.OnStoreFailure)
			it.over = !it.v.Admitted
		}
	}
}
