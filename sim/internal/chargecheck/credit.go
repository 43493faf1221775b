package chargecheck

import "github.com/quorate/quorate/coordinator/quota"

// An agent without its store may admit one hit of a key before any bucket has paid. It gets the next credit for that
// key only after a payment.

type creditName struct {
	agent string
	key   quota.Key
}

type credit struct {
	creditName
	Price
	givenAt quota.Micros
}

// Credited checks that an agent which admits a hit on credit has no unpaid one.
func (c *Checker) Credited(agent string, p Price) {
	name := creditName{agent, p.Key}
	if c.credits[name] != nil {
		c.Violate("%s admits a second hit of %s on credit, and nobody has paid the first", agent, p.Key)
	}
	c.credits[name] = &credit{creditName: name, Price: p, givenAt: c.Clock.Now()}
}

// Repays records that a charge which was just sent is for a credit. The agent may not know yet that one is paid.
func (c *Checker) Repays(agent string, id quota.ChargeID) {
	owed := c.credits[creditName{agent, id.Key}]
	if owed != nil && owed.Cost != id.Cost {
		c.Violate("%s repays %v of %s, and owes %v", agent, id.Cost, id.Key, owed.Cost)
	}
	c.charges[chargeName{agent, id}].repays = owed
}

// Waived checks that a credit which a leader ends without a payment is older than its limit takes to fill.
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
	if c.Clock.Now()-owed.givenAt < fills {
		c.Violate("the credit of %s for %s is waived before its limit can have filled", agent, id.Key)
	}
	c.end(owed)
}

// Unpaid returns the sum of a key's credits that have not ended.
func (c *Checker) Unpaid(k quota.Key) (sum quota.Tokens) {
	for name, owed := range c.credits {
		if name.key == k {
			sum += owed.Cost
		}
	}
	return sum
}

// Dropped records that the limit of a credit may have ended, by an edit or with its window.
func (c *Checker) Dropped(agent string, k quota.Key) { delete(c.credits, creditName{agent, k}) }

func (c *Checker) end(owed *credit) {
	if c.credits[owed.creditName] == owed {
		delete(c.credits, owed.creditName)
	}
}
