package company

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// customer is one of the company's customers, with what the reconciler knows of them.
type customer struct {
	*invoicecheck.Customer
	name string
	kind customerKind
	// counts holds the keys that their requests are charged to, under the committed rule set.
	counts []quota.Key
	// pro selects the plan of their requests, if the rule set has plans.
	pro bool
	// asking counts in-flight requests, and open counts unsettled reservations.
	asking, open int
	// holds are those of their reservations that may yet expire.
	holds []*hold
	// alsoChecks is set if half of their requests are plain checks, which a refund can follow.
	alsoChecks bool
	// meter is their second account, nil if they have none.
	meter *customer
	// checked is each region's knowledge of the customer, by its name. movedAt is when they moved to each later key.
	checked map[string]knowledge
	movedAt map[quota.Key]invoicecheck.Moment
	// abandoned is why the reconciler stopped checking them, or nil.
	abandoned *tolerance.Tolerance
	// lastAsked is the latest time of their requests, by the clocks of the agents.
	lastAsked quota.Micros
	// leaving is set once their keys are revoked.
	leaving bool
	// isSilent is set until a newcomer sends requests.
	isSilent bool
}

// customerKind says which rule counts a customer. Only regulars have records with anchors and renewals.
type customerKind int

const (
	regular  customerKind = iota
	guest                 // like a regular, but eventually erased
	rushing               // like a regular, but signs up just before a rename
	newcomer              // like a regular, but gets a custom limit long before their first request
	prepaid
	merged // has two budgets until an edit gives them one counter
	meter  // the second account of another customer
)

// regulars are the customers of every company.
var regulars = []string{"ann", "meg", "bob"}

func (c *Company) anyRegular() *customer { return c.customers[c.rand.IntN(len(regulars))] }

func (c *Company) signUp(name string, kind customerKind) {
	cust := c.newCustomer(c.reconciler.Customer(name), name, kind)
	cust.alsoChecks = c.has(draw.UnnamedRefunds) && kind != guest && c.rand.IntN(2) == 0
	cust.Final = !cust.alsoChecks
	c.openMeter(cust)
	c.customers = append(c.customers, cust)
}

func (c *Company) newCustomer(audited *invoicecheck.Customer, name string, kind customerKind) *customer {
	cust := &customer{Customer: audited, name: name, kind: kind}
	cust.checked = map[string]knowledge{}
	cust.movedAt = map[quota.Key]invoicecheck.Moment{}
	cust.Prepaid = kind == prepaid
	cust.counts = c.rules.counting(cust)
	cust.Offer(c.rules.limitsOf(cust)...)
	return cust
}

// A customer's meter is a second account, so it is reconciled as a customer of its own. See
// invoicecheck.Customer.Final, unless edits let it count estimates at times, or plain checks are refunded.

// meterSuffix follows a customer's name in that of their meter.
const meterSuffix = "'s meter"

// openMeter gives a new customer their meter, if their rule has one.
func (c *Company) openMeter(cust *customer) {
	if !c.rules.metered || cust.kind == prepaid || cust.kind == merged {
		return
	}
	cust.meter = c.newCustomer(c.reconciler.Customer(cust.name+meterSuffix), cust.name, meter)
	cust.meter.Final = !cust.alsoChecks && !c.has(draw.MeterEdits)
}

// ownerOf returns the customer or meter that a key belongs to, or nil if it is not a company key.
func (c *Company) ownerOf(key quota.Key) *customer {
	if !Owns(key) {
		return nil
	}
	entries, _, _ := strings.Cut(string(key), "#")
	for _, cust := range c.customers {
		switch {
		case !strings.Contains(entries+"|", "="+cust.name+"|"):
		case isMeterKey(key):
			return cust.meter
		default:
			return cust
		}
	}
	return nil
}

// key represents all of a customer's accounts in the tolerance log, and in violations.
func (cust *customer) key() quota.Key { return customerKey(cust.name) }

// KeyOf returns the key that stands for the customer whom a violation names, also if it names their meter.
func KeyOf(name invoicecheck.Name) quota.Key {
	return customerKey(strings.TrimSuffix(string(name), meterSuffix))
}

func customerKey(name string) quota.Key {
	switch name {
	case prepaidCustomer:
		return quota.Key("firm|credit=" + name)
	case mergedCustomer:
		return quota.Key("firm|member=" + name)
	}
	return quota.Key("firm|customer=" + name)
}

// changePlan switches a customer's plan while a request under the old one is in progress.
func (c *Company) changePlan() {
	cust := draw.OneOf(c.rand, c.customers...)
	c.serve(cust)
	cust.pro = !cust.pro
	if cust.open+cust.asking > 0 {
		c.report.Count("changes of plan with open reservations")
	}
}

// maxNewcomers bounds the silent customers, because each one is audited after every entry.
const maxNewcomers = 3

// welcome gives a new customer a custom limit below the standing shares. They stay silent until every region must know
// it, because any request would have their allowances planned. Then they send requests that fit a default allowance.
func (c *Company) welcome() {
	if c.newcomers == maxNewcomers || c.rules.stranded {
		return
	}
	c.newcomers++
	c.signUp(fmt.Sprint("new-", c.newcomers), newcomer)
	cust := c.customers[len(c.customers)-1]
	cust.isSilent = true
	limit := draw.OneOf(c.rand, 0, 1, c.rand.Uint64N(uint64(c.rules.requests/10)))
	c.amend(budget.Change{Key: c.rules.account(cust.name), Limit: new(quota.Whole(limit))})
	c.clock.After(3*tolerance.HearWithin, func() {
		if c.cluster.IsHealed() {
			return
		}
		c.report.Count("first requests of silent customers")
		cust.isSilent = false
		for _, r := range c.regions {
			for range 1 + limit/2 {
				c.serveCost(r, cust, 1)
			}
		}
	})
}

// maxRushes bounds the customers that rushes add, because each one is audited after every entry.
const maxRushes = 4

// rush renames the budget while a new customer has allowances in all regions. The regulars seldom have enough left.
// In a run with partitions, one region misses the edit.
func (c *Company) rush() {
	if c.rushes == maxRushes || c.rules.stranded {
		return
	}
	c.rushes++
	c.signUp(fmt.Sprint("rush-", c.rushes), rushing)
	cust := c.customers[len(c.customers)-1]
	for _, r := range c.regions {
		c.clock.After(quota.Second, func() { c.serveIn(r, cust) }) // when the export has their period
	}
	c.clock.After(2*quota.Second, func() {
		if c.cluster.IsHealed() || c.rules.stranded {
			return
		}
		c.cluster.PartitionAnyRegion()
		c.apply(c.rules.renamed(len(c.proposed)))
		c.rushOnceAdopted(cust, c.cluster.Ledger().Current().Version+1)
	})
}

// rushOnceAdopted sends a burst of requests as soon as any region adopts config.
func (c *Company) rushOnceAdopted(cust *customer, config uint64) {
	switch {
	case c.cluster.IsHealed():
	case slices.ContainsFunc(c.regions, func(r Region) bool { return !r.IsBehind(config) }):
		lasts := draw.OneOf(c.rand, quota.Second/4, 2*quota.Second)
		for range 40 {
			c.clock.After(c.clock.Between(0, lasts), func() { c.serve(cust) })
		}
	default:
		c.clock.After(quota.Second/50, func() { c.rushOnceAdopted(cust, config) })
	}
}
