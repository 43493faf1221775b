package agentloop

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// prepareWithin is how long an adoption waits for its tables.
const prepareWithin = 600 * quota.Second / 1000

// preparation delays the adoption of new rules until the store has their allowance tables. Otherwise the first requests
// under a new budget would find no allowance, and each would wait for the leader.
type preparation struct {
	// pending are the lines that do not have their tables. Reporter.Settled would not do: it is never true for a busy
	// agent.
	pending usage.Set
	// until is when the adoption goes on without them.
	until quota.Micros
}

// Prepare is Config.Prepare for a Loop. For a new configuration with budgets, it requests a round of all lines. It
// returns how much longer the adoption should wait at most, or 0 to go ahead. It gives up after prepareWithin, or when
// a round fails: then requests wait for their tables.
func (r *Rounds) Prepare(ctx context.Context, c *quota.Config) (wait quota.Micros) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c.Budgets && c.Version > max(r.prepared, r.cfg.Local.Config()) {
		r.prepared = c.Version
		r.preparing = &preparation{pending: usage.All, until: r.cfg.Mono() + prepareWithin}
		r.cfg.Reporter.Nudge(usage.All)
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
func (p *preparation) endsWith(resp *usage.Response, err error) bool {
	if resp != nil {
		for _, a := range resp.Answers {
			if a.Last == a.To { // the batch is booked; after a break, the line needs another round
				p.pending &^= usage.Only(a.Shard)
			}
		}
		p.pending |= resp.Again
	}
	return p.pending == 0 || err != nil
}
