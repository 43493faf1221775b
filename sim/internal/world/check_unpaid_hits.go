package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/chargecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The in-memory fallback makes remote charges and admits unpaid hits without a store call, so the auditor takes their
// costs from the product. If one is less than its request's, the rest counts as admitted from the agent's own bucket.

// fallbackMoment is a time at which a request has woken the sync loop.
type fallbackMoment struct {
	at    quota.Micros
	rules *rules.Set
}

func (c *remoteCharges) noteWithoutStore(now quota.Micros, set *rules.Set) {
	c.withoutStore = append(c.withoutStore, fallbackMoment{now, set})
}

// addWithoutStore adds a charge that the fallback has made, at the earliest at the first of these moments whose rules
// count its key. A reset can give the request another key while it waits.
func (c *remoteCharges) addWithoutStore(agent string, id quota.ChargeID) *remoteCharge {
	countsKey := func(m fallbackMoment) bool {
		_, limit := m.rules.LimitOf(id.Key)
		return limit != nil
	}
	first := c.withoutStore[max(0, slices.IndexFunc(c.withoutStore, countsKey))]
	use := chargecheck.Use{Price: priceBy(first.rules, id.Key, id.Cost), Agent: agent, AskedAt: first.at}
	charge := &remoteCharge{use: use}
	c.made = append(c.made, charge)
	return charge
}

// noteUnpaidHit checks a hit that an agent admits before its payment.
func (a *agent) noteUnpaidHit(c *caller, id quota.ChargeID) {
	w := a.region.w
	_, l := a.enforcer.InForce().Set.LimitOf(id.Key)
	if l != nil && id.Cost > l.Cost(quota.Token) {
		w.violate("Payment", "%s admits %v of %s unpaid, which is more than a hit", a.name, id.Cost, id.Key)
	}
	w.tolerances.Apply(tolerance.BoundedPart, id.Key)
	w.charges.AdmittedUnpaid(a.name, priceBy(a.enforcer.InForce().Set, id.Key, id.Cost))
	c.taken = append(c.taken, taken{id.Key, id.Cost})
	if c.tracked != nil {
		c.tracked.unpaid += id.Cost
	}
}
