//go:build clients

package manual

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// plan is what a company sells. Its price is in cents for each further token.
type plan struct {
	name            string
	included, cents int
}

// reservation is a call that is still running.
type reservation struct {
	agent, id string
	cost      int
}

// customer acts at random, and keeps the company's own books from what was served and paid.
type customer struct {
	*company
	name string
	rng  *rand.Rand
	// plan is the index of the plan that requests name, and billedPlan that of the largest in the running period.
	plan, billedPlan int
	history          string
	// planSince is the time of the history's last line.
	planSince time.Time
	// customLimit is 0 if there is none.
	customLimit int
	running     []reservation
	orders      int
	isErased    bool

	// These are of the running period.
	imported, used int
	// bought is the credit that the customer has paid for, including what a chargeback has found missing.
	bought int
	// These are sums over the closed periods.
	excess, invoiced, waived int
}

func (c *customer) setPlan(plan int, since time.Time) {
	if earliest := c.planSince.Add(time.Microsecond); since.Before(earliest) { // the time is the history's key
		since = earliest
	}
	c.planSince = since
	c.plan = plan
	c.billedPlan = max(c.billedPlan, plan)
	p := c.plans[plan]
	c.history += fmt.Sprintf("%s,%s,%s,%d,0.%02d\n", c.name, since.Format(preciseTime), p.name, p.included, p.cents)
}

// preciseTime has the six decimals that PostgreSQL keeps.
const preciseTime = "2006-01-02T15:04:05.000000Z07:00"

// playPeriod settles the calls of the period before among its other actions. Some customers do nothing else.
func (c *customer) playPeriod(t *testing.T, isFirst bool) {
	earlier := c.running
	c.running = nil
	for actions := c.rng.IntN(12); actions > 0 || len(earlier) > 0; {
		if c.rng.IntN(actions+len(earlier)) < len(earlier) {
			c.settle(t, earlier[0])
			earlier = earlier[1:]
			continue
		}
		actions--
		c.act(t, isFirst, len(earlier)+len(c.running) > 0)
	}
}

func (c *customer) act(t *testing.T, isFirstPeriod, hasRunningCalls bool) {
	switch n := c.rng.IntN(100); {
	case n < 12:
		c.topUp(t, 1+c.rng.IntN(c.plans[c.plan].included))
	case n < 15 && !hasRunningCalls: // or their refunds would lower what is missing
		c.topUp(t, -1-c.rng.IntN(c.plans[c.plan].included))
	case n < 20 && c.plan < len(c.plans)-1:
		c.setPlan(c.plan+1, time.Now())
	case n < 22 && c.plan > 0 && isFirstPeriod: // the others are within their first hour
		c.setPlan(c.rng.IntN(c.plan), time.Now())
	case n >= 22 && n < 24:
		c.customLimit = 1 + 2*c.rng.IntN(c.plans[c.plan].included) // an odd number is no plan's
		c.order(t, "set", fields{"limit": c.customLimit})
	case n < 45 || c.meter == "none":
		c.check(t)
	default:
		c.reserve(t)
	}
}

func (c *customer) cost() int { return 2 + c.rng.IntN(c.plans[c.plan].included*2/3) }

func (c *customer) request(more fields) fields {
	more["domain"] = c.domain
	more["descriptors"] = []fields{{"plan": c.plans[c.plan].name, c.key: c.name}}
	return more
}

// check makes a call of a known cost, and sometimes refunds it.
func (c *customer) check(t *testing.T) {
	agent := c.agents[c.rng.IntN(len(c.agents))]
	cost := c.cost()
	isRefunded := c.rng.IntN(6) == 0
	switch {
	case !post(t, agent+"/v1/check", c.request(fields{"hits": cost})).Allowed:
		c.count("denied")
	case isRefunded:
		post(t, agent+"/v1/settle", c.request(fields{"estimate": cost, "actual": 0}))
		c.count("refunded")
	default:
		c.used += cost
	}
}

// reserve makes a call that crashes, runs into the next period, or is settled now.
func (c *customer) reserve(t *testing.T) {
	agent := c.agents[c.rng.IntN(len(c.agents))]
	estimate := c.cost()
	cost := c.rng.IntN(estimate * 5 / 4)
	fate := c.rng.IntN(6)
	answer := post(t, agent+"/v1/check", c.request(fields{"hits": estimate, "reserve": true}))
	call := reservation{agent, answer.Reservation, cost}
	switch {
	case !answer.Allowed:
		c.count("denied")
	case fate == 0:
		c.count("crashed")
	case fate == 1:
		c.running = append(c.running, call)
		c.count("spanning")
	default:
		c.settle(t, call)
	}
}

func (c *customer) settle(t *testing.T, call reservation) {
	post(t, call.agent+"/v1/settle", fields{"reservation": call.id, "actual": call.cost})
	c.used += call.cost
}

func (c *customer) topUp(t *testing.T, amount int) {
	answer := c.order(t, "top-up", fields{"amount": amount, "id": c.nextID()})
	c.bought += amount + int(answer.Missing)
	if answer.Missing > 0 {
		c.count("missing")
	}
}

func (c *customer) nextID() string {
	c.orders++
	return fmt.Sprint("order-", c.orders)
}

func (c *customer) order(t *testing.T, route string, more fields) answer {
	more["domain"] = c.domain
	more["keys"] = fields{c.key: c.name}
	return post(t, c.api+"/v1/customers/"+route, more)
}

// closedPeriod is what the books say of a period.
type closedPeriod struct {
	plan   plan
	excess int
	// spent is the credit that has left the balance in all periods so far.
	spent int
}

// endPeriod renews, and then sometimes downgrades, as the guide says.
func (c *customer) endPeriod(t *testing.T) closedPeriod {
	balance := int(c.order(t, "renew", fields{"id": c.nextID()}).Customer.Balance)
	closed := closedPeriod{plan: c.plans[c.billedPlan], spent: c.bought - balance}
	included := closed.plan.included
	if c.customLimit > 0 {
		included = c.customLimit
	}
	closed.excess = max(0, c.used-max(0, included-c.imported))
	c.excess += closed.excess
	c.used = 0
	c.imported = 0
	if c.plan > 0 && c.rng.IntN(5) == 0 {
		c.setPlan(c.rng.IntN(c.plan), time.Now())
		c.count("downgraded")
	}
	c.billedPlan = c.plan
	return closed
}
