package denied

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	// SharedFor bounds the life of a copy in the store, so that invented keys cannot fill that.
	SharedFor = time.Hour
	// shareEvery bounds the writes for a key whose costs are denied in a flood.
	shareEvery = 100 * time.Millisecond
)

// Probes has the keys whose probes are denied, because their costs were. It is safe for concurrent use, and the zero
// value is empty. Each now is from a monotonic clock.
//
// Its methods take the region's store, which has a copy for the other agents, or nil. They ignore its errors, because a
// missing copy only lets a probe pass at another agent.
type Probes struct{ table table }

// Denial describes a denied cost.
type Denial struct {
	Cost quota.Tokens
	// Refill is how long the limit takes to refill the cost. The times of a key's costs add up.
	Refill time.Duration
	// MinWait and MaxWait bound how long probes wait.
	MinWait, MaxWait time.Duration
}

// Add records a denied cost. Of several, the largest is kept.
func (p *Probes) Add(ctx context.Context, store enforce.DeniedCosts, now time.Duration, k quota.Key, d Denial) {
	var shared record
	p.table.update(now, k, func(r record) record {
		wait := max(0, r.until-now) + min(d.Refill, d.MaxWait)
		r.until = now + min(max(wait, d.MinWait), d.MaxWait)
		r.cost = max(r.cost, d.Cost)
		if now >= r.shareAt {
			r.shareAt = now + shareEvery
			shared = r
		}
		return r
	})
	if store != nil && shared.cost > 0 {
		_ = store.SetDeniedCost(ctx, rules.Digest(string(k)), shared.cost, min(shared.until-now, SharedFor))
	}
}

// Find returns the denied cost of a key and how long it still counts, or zeros.
func (p *Probes) Find(
	ctx context.Context, store enforce.DeniedCosts, now time.Duration, k quota.Key,
) (cost quota.Tokens, left time.Duration) {
	if r := p.table.find(now, k); r.cost > 0 || store == nil {
		return r.cost, max(0, r.until-now)
	}
	cost, left, _ = store.DeniedCost(ctx, rules.Digest(string(k)))
	return cost, left
}

// Has reports whether this agent has denied a cost of a key.
func (p *Probes) Has(now time.Duration, k quota.Key) bool { return p.table.find(now, k).cost > 0 }

// Forget drops a key.
func (p *Probes) Forget(ctx context.Context, store enforce.DeniedCosts, now time.Duration, k quota.Key) {
	p.table.update(now, k, func(record) record { return record{} })
	if store != nil {
		_ = store.SetDeniedCost(ctx, rules.Digest(string(k)), 0, 0)
	}
}
