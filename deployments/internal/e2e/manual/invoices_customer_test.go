//go:build clients

package manual

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"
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
	// plan and customLimit are those at its start.
	plan, customLimit int
}

// customer acts at random, and keeps the company's own books from what was served and paid.
type customer struct {
	*company
	name string
	rng  *rand.Rand
	// plan is the index of the customer's plan. largestNamed is that of the largest one that a request or `set` has
	// named in the running period, or that `set` has replaced.
	plan, largestNamed int
	// customLimit is 0 if there is none. highestCustom is the highest that the customer has had.
	customLimit, highestCustom int
	running                    []reservation
	orders                     int
	isErased                   bool

	books books
	// history has the requests so far, for the message of a failure.
	history []string
}

// book has the regions report. A report that spans a change of the limit would count under the higher one.
func (c *customer) book(t *testing.T) { c.flush(t, c.domain, c.key, c.name) }

func (c *customer) setPlan(t *testing.T, plan int) {
	c.book(t)
	c.largestNamed = max(c.largestNamed, c.plan, plan)
	c.plan = plan
	c.post(t, c.api+"/v1/customers/set", fields{
		"domain": c.domain, "keys": fields{c.key: c.name, "plan": c.plans[plan].name},
	})
}

// limit returns the limit of a request.
func (c *customer) limit() int { return cmp.Or(c.customLimit, c.plans[c.plan].included) }

func (c *customer) periodPlan() plan { return c.plans[max(c.largestNamed, c.plan)] }

// outlasted returns the plans that are larger than the period's and have calls in it, and the cost of those calls.
func (c *customer) outlasted() (plans []plan, cost int) {
	for _, call := range c.books.outlasting {
		if p := c.plans[call.plan]; p.included > c.periodPlan().included {
			plans = append(plans, p)
			cost += call.cost
		}
	}
	return plans, cost
}

// included returns the bounds of what the running period includes.
func (c *customer) included() (least, most int) {
	_, outlasting := c.outlasted()
	return c.books.included(c.periodLimit(), outlasting)
}

func (c *customer) periodLimit() int { return cmp.Or(c.customLimit, c.periodPlan().included) }

func (c *customer) post(t *testing.T, url string, body fields) answer {
	a := post(t, url, body)
	c.history = append(c.history, fmt.Sprintf("%s %.150s: %t", url, fmt.Sprint(body), a.Allowed))
	return a
}

// playPeriod settles the calls of the period before among its other actions. Some customers do nothing else.
func (c *customer) playPeriod(t *testing.T, isFirst bool) {
	earlier := c.running
	c.running = nil
	for actions := c.rng.IntN(12); actions > 0 || len(earlier) > 0; {
		if c.rng.IntN(actions+len(earlier)) < len(earlier) {
			c.book(t)
			c.settleLate(t, earlier[0])
			c.book(t)
			earlier = earlier[1:]
			continue
		}
		actions--
		c.act(t, isFirst)
	}
}

func (c *customer) act(t *testing.T, isFirstPeriod bool) {
	switch n := c.rng.IntN(100); {
	case n < 12:
		c.topUp(t, 1+c.rng.IntN(c.plans[c.plan].included))
	case n < 15:
		c.chargeBack(t, 1+c.rng.IntN(c.plans[c.plan].included))
	case n < 20 && c.plan < len(c.plans)-1:
		c.setPlan(t, c.plan+1)
	case n < 22 && c.plan > 0 && isFirstPeriod: // the others are within their first hour
		c.setPlan(t, c.rng.IntN(c.plan))
	case n >= 22 && n < 24:
		c.book(t)
		c.customLimit = 1 + c.rng.IntN(2*c.plans[c.plan].included)
		c.highestCustom = max(c.highestCustom, c.customLimit)
		c.order(t, "set", fields{"limit": c.customLimit})
	case n < 45 || !c.reserves:
		c.check(t)
	default:
		c.reserve(t)
	}
}

// call makes a request of the kind that the company usually gets.
func (c *customer) call(t *testing.T) {
	if c.reserves {
		c.reserve(t)
	} else {
		c.check(t)
	}
}

func (c *customer) anyAgent() string { return []string{c.eu, c.us}[c.rng.IntN(2)] }

func (c *customer) cost() int { return 2 + c.rng.IntN(c.plans[c.plan].included*2/3) }

func (c *customer) request(more fields) fields {
	c.largestNamed = max(c.largestNamed, c.plan)
	more["domain"] = c.domain
	more["descriptors"] = []fields{{"plan": c.plans[c.plan].name, c.key: c.name}}
	return more
}

// check makes a call of a known cost, and sometimes refunds it.
func (c *customer) check(t *testing.T) {
	agent := c.anyAgent()
	cost := c.cost()
	isRefunded := c.rng.IntN(6) == 0
	served := tokens{cost, c.limit()}
	switch {
	case !c.post(t, agent+"/v1/check", c.request(fields{"hits": cost})).Allowed:
		c.count("denied")
	case isRefunded:
		c.post(t, agent+"/v1/settle", c.request(fields{"estimate": cost, "actual": 0}))
		c.books.calls = append(c.books.calls, servedCall{most: served})
		c.count("refunded")
	default:
		c.books.calls = append(c.books.calls, servedCall{served, served})
		c.books.charged += cost
	}
}

// reserve makes a call that crashes, runs into the next period, or is settled now.
func (c *customer) reserve(t *testing.T) {
	agent := c.anyAgent()
	estimate := c.cost()
	cost := c.rng.IntN(estimate * 5 / 4)
	fate := c.rng.IntN(6)
	answer := c.post(t, agent+"/v1/check", c.request(fields{"hits": estimate, "reserve": true}))
	call := reservation{agent, answer.Reservation, cost, c.plan, c.customLimit}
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
	c.post(t, call.agent+"/v1/settle", fields{"reservation": call.id, "actual": call.cost})
	planLimit := c.plans[call.plan].included
	least := tokens{call.cost, cmp.Or(c.customLimit, planLimit)}
	most := least
	if c.customLimit != call.customLimit {
		most.limit = max(planLimit, c.highestCustom)
	}
	c.books.calls = append(c.books.calls, servedCall{least, most})
	c.books.charged += call.cost
}

// settleLate settles a call of the period before. One that has outlasted its plan does not get that plan's size again.
func (c *customer) settleLate(t *testing.T, call reservation) {
	c.settle(t, call)
	c.books.mayBeLate += call.cost
	served := &c.books.calls[len(c.books.calls)-1]
	if call.plan != c.plan {
		served.least = tokens{}
	}
	if call.plan > c.plan {
		served.most = tokens{}
		c.books.outlasting = append(c.books.outlasting, call)
		c.count("outlasting")
	}
}

func (c *customer) topUp(t *testing.T, amount int) {
	c.order(t, "top-up", fields{"amount": amount, "id": c.nextID()})
	c.books.credit += amount
}

// chargeBack reverses credit, which must take only what the period has not needed so far.
func (c *customer) chargeBack(t *testing.T, amount int) {
	c.book(t)
	missing := int(c.order(t, "top-up", fields{"amount": -amount, "id": c.nextID()}).Missing)
	lacks := func(included int) int { return max(0, amount-c.books.credit+c.books.paid(included)) }
	least, most := c.included()
	if missing < lacks(most) || missing > lacks(least) {
		t.Errorf("%s: %d of %d are missing, want %d to %d\n%+v", c.name, missing, amount, lacks(most), lacks(least), c.books)
	}
	c.books.credit -= amount - missing
	if missing > 0 {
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
	return c.post(t, c.api+"/v1/customers/"+route, more)
}

// beginPeriod sometimes downgrades right after a renewal, as the guide says.
func (c *customer) beginPeriod(t *testing.T) {
	if c.plan > 0 && c.rng.IntN(5) == 0 {
		c.setPlan(t, c.rng.IntN(c.plan))
		c.count("downgraded")
	}
	c.largestNamed = c.plan
}
