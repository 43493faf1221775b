package decider

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/demand"
)

// The coordinators divide a rate limit among the regions by their demand. This file feeds the agent's demand tracker
// with what each limit of a request (an item) has admitted or denied, and wakes the sync loop if a larger lease is
// urgent. Budgets have no leases: their usage goes through the reporter, and their denials to Config.Denied.

// observe reports the store's answers to a group as demand. waits says that the request
// waits for a lease and is decided later.
func (t *task) observe(g *group, waits bool) {
	cfg := &t.e.cfg
	if cfg.Demand == nil {
		return
	}
	urgent := false
	for _, it := range g.items {
		// If this bucket had enough tokens and another limit denied, the request is neither usage nor a shortage here.
		// It is still reported if it was counted as waiting before, so that the tracker stops counting it so.
		charged := it.count.charged
		enough := !charged && (it.v.Admitted || it.isBystander && !it.budget)
		if it.count.early != "" || it.basis == unasked {
			continue
		}
		if !waits && !charged && !it.budget && it.chargesDenied() { // record reports it, as a charge
			continue
		}
		if enough && !it.waited {
			t.observeDeniedByOther(it)
			continue
		}
		if o, wanted := demandOf(it, charged); wanted {
			o.Enough, o.Waits, o.Waited, it.waited = enough, waits, it.waited, waits
			o.Patient = t.isPatient(it)
			if !waits {
				o.ChargedRemotely = t.noteOwnDemand(it)
			}
			if cfg.Demand.Observe(o) {
				urgent = true
				t.noteLeaseAhead(&o)
			}
		} else if it.budget && !waits && !charged && cfg.Denied != nil {
			cfg.Denied(it.ask.Key, max(it.ask.Cost, it.limit.Cost(quota.Token))) // a denied cost of 0 counts as one hit
		}
	}
	if urgent {
		cfg.Wake()
	}
}

// observeDeniedByOther reports the size of a request that fits this bucket, but that another limit has denied. The
// lease must stay large enough for its retry. That matters only for a cost above one token.
func (t *task) observeDeniedByOther(it *item) {
	if o, wanted := demandOf(it, false); wanted && o.Cost > quota.Token {
		o.Enough = true
		o.Patient = t.isPatient(it)
		t.e.cfg.Demand.Observe(o)
	}
}

// observeFallback reports the decisions of the in-memory fallback. They are Blind: the store's level is unknown.
func (t *task) observeFallback() {
	for _, it := range t.enforced.items {
		c := it.count
		if t.e.cfg.Demand == nil || c.early != "" || c.cost < 0 || !c.charged && !it.over() {
			continue
		}
		if o, wanted := demandOf(it, c.charged); wanted {
			o.Blind = true
			o.Patient = t.isPatient(it)
			t.e.cfg.Demand.Observe(o)
		}
	}
}

// observeCharge reports one charge as demand. place caches the tracker's lookup of the key, and may be nil.
func observeCharge(cfg *Config, it *item, place *demand.Place) {
	o, wanted := demandOf(it, true)
	o.Waited, o.Place = it.waited, place
	if wanted && cfg.Demand != nil && cfg.Demand.Observe(o) {
		cfg.Wake()
	}
}

// demandOf converts an item's verdict to an observation. Its Owed is the part of the cost that the bucket need not
// hold: the permitted debt, or all of a late cost.
//
// wanted is false for what needs no lease: a budget, a limit that each region has in full (Whole), or a probe. But a
// denied probe of a bucket that permits debt stands for work of unknown cost, and counts as one token.
func demandOf(it *item, charged bool) (o demand.Observation, wanted bool) {
	a := &it.ask
	o = demand.Observation{
		Key: a.Key, Admitted: charged, Cost: a.Cost, Owed: min(a.Debt, a.Cost),
		PaidElsewhere: charged && (it.paidRemotely || it.isUnpaid),
		Level:         it.v.Level, Burst: it.v.Capacity.Burst, Epoch: it.v.Epoch, At: it.answeredAt,
	}
	switch {
	case it.budget:
		return o, false
	case it.limit.Whole && !it.limit.IsReset(): // there is no lease to ask for, but a reset lasts while its key is used
		return o, false
	case a.Cost < 0:
		o.Owed = a.Cost
	case a.Cost == 0:
		o.Cost, o.Owed = quota.Token, quota.Token
		return o, !charged && a.Debt > 0
	case a.Settle:
		o.Owed = a.Cost
	}
	return o, true
}
