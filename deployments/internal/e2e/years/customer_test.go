//go:build years && linux && amd64

package years

import (
	"math/rand/v2"
	"time"
)

// customer spends in a random way, and keeps their own books from the agents' answers.
type customer struct {
	account
	calendar calendar
	anchor   string
	limit    int // 0 if prepaid
	strict   bool
	// buys tops up a low balance. reserves sends estimates, and is invoiced from a meter.
	buys, reserves bool
	// pause is the least time between two visits.
	pause time.Duration

	random    *rand.Rand
	nextVisit time.Time
	balance   int
	periods   map[span]amounts
	// unsettled has at most one open reservation for each region.
	unsettled map[string]string
}

func (u *customer) period(now time.Time) span { return u.calendar.period(u.anchor, now) }

// included returns what is left of the plan.
func (u *customer) included(now time.Time) int {
	p := u.periods[u.period(now)]
	return u.limit - int(p.Charged-p.FromBalance)
}

func (u *customer) book(now time.Time, charged, fromBalance int) {
	p := u.periods[u.period(now)]
	p.Charged += float64(charged)
	p.FromBalance += float64(fromBalance)
	u.periods[u.period(now)] = p
	u.balance -= fromBalance
}

func (u *customer) visit(c *cluster, regions []string) {
	region := regions[u.random.IntN(len(regions))]
	left := u.included(c.now()) + u.balance
	u.nextVisit = c.now().Add(u.pause)
	switch {
	case u.reserves:
		u.reserve(c, region, regions)
	case left > 300 && u.pause == 0 && u.random.IntN(5) > 0:
		u.spend(c, region, 30+u.random.IntN(170))
	default:
		u.spendAll(c, region, left)
	}
}

func (u *customer) spend(c *cluster, region string, hits int) {
	if c.wantAdmitted(region, u.request(hits)).admitted {
		u.book(c.now(), hits, max(0, hits-u.included(c.now())))
	}
}

// spendAll shows that the customer gets what is left to the unit, and is then told when the plan renews.
func (u *customer) spendAll(c *cluster, region string, left int) {
	if left > 0 {
		c.wantDenied(region, u.request(left+1))
		u.spend(c, region, left)
	}
	retry := c.wantDenied(region, u.request(1)).wait()
	renews := u.period(c.now()).End.Sub(c.now())
	isUndecided := retry == time.Second // the region has yet to hear from the leader
	if u.limit > 0 && !isUndecided && (retry-renews).Abs() > time.Minute {
		c.errorf("%s tells %s to retry after %v, but the plan renews in %v", region, u.account, retry, renews)
	}
}

// reserve settles the calls of earlier visits, which may have been in another period, and begins a new one.
func (u *customer) reserve(c *cluster, region string, regions []string) {
	for _, name := range regions {
		if reservation := u.unsettled[name]; reservation != "" {
			actual := 1 + u.random.IntN(600)
			c.settle(name, reservation, actual)
			u.book(c.now(), actual, 0)
			delete(u.unsettled, name)
		}
	}
	request := u.request(500)
	request["reserve"] = true
	u.unsettled[region] = c.wantAdmitted(region, request).Reservation
}
