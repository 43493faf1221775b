package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// LocalBudget bounds a local-first budget by the usage that each region knows, instead of by the overshoot bound.
var LocalBudget = add(Tolerance{
	// Regions that cannot hear of each other can each spend the same remainder.
	Name:   "a budget is local-first",
	Needs:  noFault,
	Amount: "in each region, what was left when it last heard",
})

// LateUsage concerns an entry that began before the period in which it is booked.
var LateUsage = add(Tolerance{
	// Prepaid credit must not pay for what the plan had included.
	Name:   "an earlier period covers late usage",
	Needs:  noFault,
	Amount: "what the earlier periods had left, which need not count against the running period",
})

const (
	// HintParts bounds the lag of a budget's hint to 1/HintParts of its limit.
	HintParts = 200
	// HintDelay is how long usage may take to reach the other regions of a healthy cluster.
	HintDelay = 2 * quota.Second
	// RecoveryTakes is how long, at least, agents keep to their parts after the store has recovered.
	RecoveryTakes = 1500 * quota.Second / 1000
)

// HintClock returns how early a region may end the period of a local-first budget. Its store times that by a clock
// that may drift.
func HintClock(period quota.Micros) quota.Micros { return BooksClock + period/50 }
