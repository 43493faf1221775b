package uplink

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// prepareWithin is how long an adoption waits for its tables.
const prepareWithin = 600 * time.Millisecond

// preparation is a wish for the present tables of all lines.
type preparation struct {
	pending budget.Set // the lines that do not have theirs
	until   time.Time
	done    chan struct{}
}

// prepare gets the tables of a configuration before it is adopted, so that a new region, a new rule and a lowered limit have them
// when the rules come. It gives up after prepareWithin, or when a round fails: then requests wait for them.
func (r *rounds) prepare(ctx context.Context, c *quota.Config) {
	if r == nil || !c.Budgets || c.Version <= max(r.prepared, r.u.cfg.Local.Config()) {
		return
	}
	r.prepared = c.Version
	p := &preparation{pending: budget.All, until: time.Now().Add(prepareWithin), done: make(chan struct{})}
	ctx, cancel := context.WithDeadline(ctx, p.until)
	defer cancel()
	select {
	case r.asks <- p:
	case <-ctx.Done():
	}
	select {
	case <-p.done:
	case <-ctx.Done():
	}
}

// after takes the outcome of a round, and returns nil if the preparation is over. It asks which lines have been settled once, because
// Clerk.Settled is never true for a busy agent.
func (p *preparation) after(resp *budget.Response, err error) *preparation {
	if p == nil {
		return nil
	}
	if resp != nil {
		for _, a := range resp.Answers {
			if a.Last == a.To {
				p.pending &^= budget.Only(a.Shard)
			}
		}
		p.pending |= resp.Again
	}
	if p.pending != 0 && err == nil && time.Now().Before(p.until) {
		return p
	}
	close(p.done)
	return nil
}

// lastTries is how many rounds of a stopping agent may fail.
const lastTries = 3

// leave has booked what a stopping agent knows of, and reports whether that is done. run must have ended. All lines have two rounds: in
// the first a drained region gives up its allowances, and the second confirms that.
func (r *rounds) leave(ctx context.Context) (settled bool) {
	if r == nil || !r.InForce() {
		return true
	}
	failed := 0
	for range 2 {
		for r.Clerk.Nudge(budget.All); !r.Clerk.Settled(); {
			if failed == lastTries || r.route.Load() == nil || pause(ctx, r.Clerk.Next(r.Now())) != nil {
				return false
			}
			if _, err := r.round(ctx, true); err != nil {
				failed++
			}
		}
	}
	return true
}
