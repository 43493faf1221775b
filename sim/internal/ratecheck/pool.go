package ratecheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check"
)

// A pool pays at the time of its log entry, but the checker learns of that only at the commit, which can be seconds
// later. So it inserts the payment into the past, and judges all admissions since then again.

// Spend records and checks a payment that a pool made at an earlier time. A pool has no excuse, and is held to a lower
// limit from the commit of the edit.
func (c *Checker) Spend(k quota.Key, cost quota.Tokens, at quota.Micros) {
	ctr := c.counterOf(k)
	if ctr == nil || ctr.limit.Whole {
		c.World.Violate("Bound", k, "the pool pays %v of %s, which is no strict rate limit", cost, k)
		return
	}
	ctr.refresh()
	ctr.spent += cost
	if over := ctr.chargeAt(ctr.all, cost, at); over > 0 {
		ctr.exceeded(over, "its bound", "the pool", cost)
		return
	}
	if ctr.lowered == nil {
		return
	}
	if over := ctr.chargeAt(ctr.lowered, cost, at); over > 0 {
		ctr.exceeded(over, "its lowered limit of "+ctr.limit.Capacity.String(), "the pool", cost)
	}
}

// chargeAt is charge for an earlier time.
func (c *counter) chargeAt(g *gauge, cost quota.Tokens, at quota.Micros) (over quota.Tokens) {
	if slots, ok := g.central.(*check.Slots); ok {
		slots.Insert(at, cost)
		return c.beyondDebts(-g.headroom(c.World.Now()) - c.extra)
	}
	over = -g.central.(*history).insert(at, cost) - g.refunded - c.extra
	if over <= 0 {
		return over
	}
	// The regions may have repaid meanwhile some or all of what they owed then.
	overNow := -g.headroom(c.World.Now()) - c.extra
	switch {
	case c.debt > 0:
		over = max(overNow, over-c.debt*quota.Tokens(len(c.parts)))
	case c.anyRegionOwedSince(at):
		over = overNow
	}
	return c.beyondDebts(over)
}

func (c *counter) anyRegionOwedSince(at quota.Micros) bool {
	for region, p := range c.parts {
		if p.repaidBy > at || c.World.Owed(region, c.key) > 0 {
			return true
		}
	}
	return false
}

// historyLength is how far back a payment can be inserted. An older one counts as made then, which is stricter.
const historyLength = 60 * quota.Second

// history is a central bucket that remembers its recent changes.
type history struct {
	check.Meter
	changes []change // oldest first
}

// change is an admission, or a refund if its cost is negative.
type change struct {
	at     quota.Micros
	cost   quota.Tokens
	before check.Meter
}

func (h *history) Admit(at quota.Micros, cost quota.Tokens)    { h.add(at, cost) }
func (h *history) GiveBack(at quota.Micros, cost quota.Tokens) { h.add(at, -cost) }

func (h *history) add(at quota.Micros, cost quota.Tokens) {
	for len(h.changes) > 0 && h.changes[0].at < at-historyLength {
		h.changes = h.changes[1:]
	}
	h.changes = append(h.changes, change{at, cost, h.Meter})
	if cost < 0 {
		h.Meter.GiveBack(at, -cost)
	} else {
		h.Meter.Admit(at, cost)
	}
}

// insert adds an admission at an earlier time. It returns the least headroom after that or any later admission.
func (h *history) insert(at quota.Micros, cost quota.Tokens) (least quota.Tokens) {
	i := len(h.changes)
	for i > 0 && h.changes[i-1].at > at {
		i--
		h.Meter = h.changes[i].before
	}
	later := slices.Clone(h.changes[i:])
	h.changes = h.changes[:i]
	h.add(at, cost)
	least = h.Headroom(at)
	for _, c := range later {
		h.add(c.at, c.cost)
		least = min(least, h.Headroom(c.at))
	}
	return least
}
