package agentloop

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// prepareWithin is how long an adoption waits for its tables.
const prepareWithin = 600 * quota.Second / 1000

// preparation is an adoption that waits for the tables of all lines.
type preparation struct {
	// pending are the lines that do not have their tables. Clerk.Settled would not do: it is never true for a busy agent.
	pending budget.Set
	// until is when the adoption goes on without them.
	until quota.Micros
}

// Prepare is Config.Prepare for a Loop. It gets the tables of a configuration before that is adopted, so that a new
// region, a new rule and a lowered limit have them when the rules come. It gives up after prepareWithin, or when a
// round fails: then requests wait for them.
func (r *Rounds) Prepare(ctx context.Context, c *quota.Config) (wait quota.Micros) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c.Budgets && c.Version > max(r.prepared, r.cfg.Local.Config()) {
		r.prepared = c.Version
		r.preparing = &preparation{pending: budget.All, until: r.cfg.Mono() + prepareWithin}
		r.cfg.Clerk.Nudge(budget.All)
		r.cfg.Wake()
	}
	p := r.preparation()
	if p == nil || ctx.Err() != nil {
		return 0
	}
	return p.until - r.cfg.Mono()
}

// preparation returns the one that is under way, nil for none. The caller holds the lock.
func (r *Rounds) preparation() *preparation {
	if r.preparing != nil && r.cfg.Mono() >= r.preparing.until {
		r.preparing = nil
	}
	return r.preparing
}

// endsWith takes the outcome of a round, and reports whether the preparation is over.
func (p *preparation) endsWith(resp *budget.Response, err error) bool {
	if resp != nil {
		for _, a := range resp.Answers {
			if a.Last == a.To {
				p.pending &^= budget.Only(a.Shard)
			}
		}
		p.pending |= resp.Again
	}
	return p.pending == 0 || err != nil
}
