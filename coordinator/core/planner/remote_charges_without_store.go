package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
)

// An agent that cannot reach its store makes remote charges without a session: for requests that its part of the
// region's share cannot pay, and to repay its unpaid hits. They never lead to a lease, which the
// region could not store, and they are no sign that the store works. Only they are made for windows too, and only they
// can be approved from the region's own tally (tallies.go). Other regions make them under quota.AdviseTally.

// These keep a flood of new clients in that region from delaying the leases of the others.
const (
	// withoutStoreInterval is how often its charges may bring a new key. The agent admits further ones unpaid.
	withoutStoreInterval = quota.Second / 1000
	// withoutStoreDelay is how long the planner may take to look at such a key.
	withoutStoreDelay = quota.Second
)

// hasOnlyChargesWithoutSession reports whether a message says nothing else.
func hasOnlyChargesWithoutSession(req quota.SyncRequest) bool {
	charges := req.Remote.Charges
	hasSession := func(c quota.RemoteCharge) bool { return c.ID.Session != 0 }
	hasMore := len(req.Usage)+len(req.Applied)+len(req.Remote.Results) > 0
	return len(charges) > 0 && !hasMore && !slices.ContainsFunc(charges, hasSession)
}

// takeChargesWithoutSession takes these charges of a message.
func (t *Term) takeChargesWithoutSession(now quota.Micros, l *ledger.Ledger, r *region, req quota.SyncRequest) {
	var keys []quota.Key
	for _, c := range req.Remote.Charges {
		if len(c.ID.Key) > quota.MaxChargedKey || c.ID.Session != 0 {
			continue
		}
		keys = append(keys, c.ID.Key)
		t.takeChargeWithoutSession(now, l, r, req.Agent, c)
	}
	t.routeCharges(now, l, keys)
}

func (t *Term) takeChargeWithoutSession(
	now quota.Micros, l *ledger.Ledger, r *region, agent string, c quota.RemoteCharge,
) {
	k := c.ID.Key
	from := remotecharge.Sender{Region: r.name, Agent: agent}
	limit := limitOf(l, k)
	mayCharge := !l.Leaves(l.Region(r.name))
	isWindow := limit.Burst > 0 && windowLength(k, limit) > 0
	if !mayCharge || !isWindow && !takesRemoteCharges(k, limit) {
		t.charges.Decline(from, c.ID)
		return
	}
	e := t.schedule.entries[k]
	isUnused := e == nil && l.Account(k) == nil && t.tallies.Find(tally.ID{Region: r.name, Key: k}) == nil
	if isUnused && c.Purpose == quota.ForOldCredit {
		t.charges.Waive(from, c.ID)
		return
	}
	if e == nil {
		e = t.followWithoutStore(now, l, r, k)
	}
	if e == nil {
		t.charges.Decline(from, c.ID)
		return
	}
	switch {
	case isWindow:
		e.windowChargedAt = now
	case c.Purpose == quota.ForRequest:
		before := e.traffic.Mode(now)
		e.ensureTraffic(limit).ChargedWithoutStore(now, c.ID.Cost)
		if e.traffic.Mode(now) != before {
			t.schedule.planBy(e, now+withoutStoreDelay)
		}
	}
	from.Rule = e.lane.rule
	t.charges.Accept(now, from, c)
}

// followWithoutStore is follow for such a charge. It leaves the pacers of the key's lane to the other regions.
func (t *Term) followWithoutStore(now quota.Micros, l *ledger.Ledger, r *region, k quota.Key) *entry {
	rule := ruleOf(l, k)
	if !t.schedule.lanes[rule].hasRoom(now, l, r.name, true) || !r.newKeysWithoutStore.take(now, withoutStoreInterval) {
		return nil
	}
	e := t.schedule.add(k, rule, now, now+withoutStoreDelay)
	t.visits.moveTo(e, l)
	return e
}
