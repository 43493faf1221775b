package chargecheck

import "github.com/quorate/quorate/coordinator/quota"

// An agent without its store may admit one hit of a key before any bucket has paid. It may admit the next one of
// that key only after a payment.

type unpaidHitName struct {
	agent string
	key   quota.Key
}

type unpaidHit struct {
	unpaidHitName
	Price
	admittedAt quota.Micros
}

// AdmittedUnpaid checks that an agent which admits an unpaid hit has no other.
func (c *Checker) AdmittedUnpaid(agent string, p Price) {
	name := unpaidHitName{agent, p.Key}
	if c.unpaid[name] != nil {
		c.Violate("%s admits a second unpaid hit of %s, and nobody has paid the first", agent, p.Key)
	}
	c.unpaid[name] = &unpaidHit{unpaidHitName: name, Price: p, admittedAt: c.Clock.Now()}
}

// Repays records that a charge which was just sent is for an unpaid hit. The agent may not know yet that one is paid.
func (c *Checker) Repays(agent string, id quota.ChargeID) {
	owed := c.unpaid[unpaidHitName{agent, id.Key}]
	if owed != nil && owed.Cost != id.Cost {
		c.Violate("%s repays %v of %s, and owes %v", agent, id.Cost, id.Key, owed.Cost)
	}
	c.charges[chargeName{agent, id}].repays = owed
}

// Waived checks that an unpaid hit which a leader ends without a payment is older than its limit takes to fill.
func (c *Checker) Waived(agent string, id quota.ChargeID) {
	asked := c.charges[chargeName{agent, id}]
	if asked == nil || asked.repays == nil {
		return
	}
	owed := asked.repays
	fills, hasRate := owed.Limit.TimeTo(0, owed.Limit.Burst)
	if !hasRate {
		fills = owed.Limit.Rate.Per // of a window
	}
	if c.Clock.Now()-owed.admittedAt < fills {
		c.Violate("the unpaid hit of %s for %s is waived before its limit can have filled", agent, id.Key)
	}
	c.end(owed)
}

// Unpaid returns the sum of a key's unpaid hits that have not ended.
func (c *Checker) Unpaid(k quota.Key) (sum quota.Tokens) {
	for name, owed := range c.unpaid {
		if name.key == k {
			sum += owed.Cost
		}
	}
	return sum
}

// Dropped records that the limit of an unpaid hit may have ended, by an edit or with its window.
func (c *Checker) Dropped(agent string, k quota.Key) { delete(c.unpaid, unpaidHitName{agent, k}) }

func (c *Checker) end(owed *unpaidHit) {
	if c.unpaid[owed.unpaidHitName] == owed {
		delete(c.unpaid, owed.unpaidHitName)
	}
}
