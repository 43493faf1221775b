package enforce

import (
	"errors"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// ErrSettlement: the request to settle has costs of its own, in addition to the estimate.
var ErrSettlement = errors.New("what is settled has an estimate, and no hits or refunds of its own")

// Settlement returns the request that corrects the estimate of another one. req was admitted with
// estimate hits for each of its descriptors, and its real cost is actual. If the estimate was too
// low, the rest is charged, even if that leaves a debt. If it was too high, the rest is given back.
// The error is ErrSettlement if req has costs of its own.
func Settlement(req Request, estimate, actual uint64) (Request, error) {
	out := Request{Domain: req.Domain, AnyOrder: req.AnyOrder, Settle: true, Descriptors: make([]Descriptor, len(req.Descriptors))}
	if req.Hits != 0 || req.Settle {
		return Request{}, ErrSettlement
	}
	// Costs are cut to MaxTokens, so the difference is that of the cut costs.
	const most = uint64(quota.MaxTokens / quota.Token)
	estimate, actual = min(estimate, most), min(actual, most)
	difference := max(actual, estimate) - min(actual, estimate)
	for i, d := range req.Descriptors {
		if d.Hits != nil || d.Refund {
			return Request{}, ErrSettlement
		}
		out.Descriptors[i] = Descriptor{Entries: d.Entries, Sources: d.Sources, Hits: &difference, Refund: actual < estimate, Override: d.Override}
	}
	return out, nil
}

// markWaived sets Waived in the statuses of an admitted request.
func (p *plan) markWaived(statuses []Status) {
	for i := range statuses {
		if at := p.descriptors[i].count; at >= 0 && !p.paid(&p.counts[at]) {
			statuses[i].Waived = max(0, p.counts[at].cost)
		}
	}
}

// paid reports whether any limit of a count was charged. A budget also counts what a policy allows.
func (p *plan) paid(c *count) bool {
	for j := c.first; c.charged && j < c.first+c.n; j++ {
		if it := &p.items[j]; it.account != nil || it.v.Holding != bucket.Allowed {
			return true
		}
	}
	return false
}

// uncharged returns how much of a cost to settle a count could not charge.
func (p *plan) uncharged(c *count) (most quota.Tokens) {
	for i := c.first; i < c.first+c.n; i++ {
		most = max(most, p.items[i].v.Uncharged)
	}
	return most
}

// perAgent returns the ask for one agent's part of the standing share. Its Debt is also a part. Of a look, it only says that
// nothing may be left.
func perAgent(a bucket.Ask, agents int64) *bucket.Ask {
	if a.Cost != 0 {
		a.Debt /= quota.Tokens(agents)
	}
	return &a
}

// refund gives back at most what this agent has admitted of a key while the store was away: it does
// not know what was charged in the store. A debt that is on its way to the store does not change. The
// rest is lost.
func (l *local) refund(now quota.Micros, it *item, agents int64) {
	d := l.debts[it.ask.Key]
	if d == nil || d.charging {
		return
	}
	a := it.ask
	a.Cost = max(a.Cost, -d.owed)
	lost := a.Cost - it.ask.Cost
	b := l.balance(now, it, agents)
	it.v = bucket.Judge(&a, b, true)
	it.v.Uncharged = lost
	d.burst = max(d.burst, b.Capacity.Burst)
	d.level, d.at = it.v.Level, max(d.at, now-it.v.Unspent)
	if d.sliding {
		d.log = d.log.Refund(-a.Cost)
	}
	if d.owed += a.Cost; d.owed == 0 {
		delete(l.debts, it.ask.Key)
		l.owing.Store(len(l.debts) > 0)
	}
}

// markUncharged says that a cost to settle was not charged, if the policy denies everything while
// the store is away, and that a refund was not given back.
func (it *item) markUncharged() {
	if it.ask.Settle && (it.ask.Cost < 0 || it.limit.OnStoreFailure == rules.OnStoreFailureDeny) {
		it.v.Uncharged = max(it.ask.Cost, -it.ask.Cost)
	}
}
