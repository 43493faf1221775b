package company

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// The auditor and the reconciler count micro-tokens in 64 bits, so ordinary customers get only so many costs of
// billions that their sums stay below a trillion. Wholesalers go beyond that (wholesale.go).

const (
	billion       = 1_000_000_000
	maxLargeCosts = 60
)

// startBillions starts the activities of draw.Billions.
func (c *Company) startBillions() {
	every((*Company).serveBillions, 1, 3)(c)
	every((*Company).serveWholesale, 2, 6)(c)
}

// takeLargeCost reports whether an ordinary customer may have another cost of billions.
func (c *Company) takeLargeCost() bool {
	if c.largeCosts == maxLargeCosts {
		return false
	}
	c.largeCosts++
	return true
}

// serveBillions sends a few requests with estimates of billions. Only overage and shadow mode admit them.
func (c *Company) serveBillions() {
	cust := c.anyRegular()
	r := draw.OneOf(c.rand, c.regions...)
	for n := 0; n < 3 && (c.rules.overage || c.rules.shadow) && c.takeLargeCost(); n++ {
		c.serveCost(r, cust, 2*billion+c.rand.Uint64N(2*billion))
	}
}

// perhapsBillions returns the actual cost of a call, which now and then is far above its estimate.
func (c *Company) perhapsBillions(actual uint64) uint64 {
	if !c.has(draw.Billions) || c.rand.IntN(6) > 0 || !c.takeLargeCost() {
		return actual
	}
	c.report.Count("settlements of billions")
	return 5*billion + c.rand.Uint64N(4*billion)
}

// microTokens returns the total of an ordinary customer.
func microTokens(t quota.Total) int64 { return int64(t.Tokens) + t.Carry*int64(quota.Token) }
