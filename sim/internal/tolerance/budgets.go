package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// For budgets.
var (
	// LateCost leaves out of the Bound what needed no allowance.
	LateCost = add("a cost is known afterwards", "The use can exceed the limit, and is billed.")
	// WithoutStore leaves out what agents count in memory.
	WithoutStore = add("a budget is served from memory", "| Redis is away, and agents restart or only some lose it |")
	// OldAllowance holds a region to the limit under which the books checked its allowance, and to its own algorithm.
	OldAllowance = add("a region has not heard of a lower budget", "| you lower a customer's limit |")
	// LostCharge lets a fault of a region lose LostAllowances of a key.
	LostCharge = add("a fault has lost charges", "| a region's Redis loses its data, or you remove a region by force |")
	// Recounted lets a key have less left after an edit that gives it another algorithm, or brings its rule back: what it
	// has used counts from when the books have caught up with the edit.
	Recounted = add("an edit has counted a budget anew", "and so do [most edits]")
	// LatePlan lets a customer wait for another plan for as long as the clocks of two agents differ.
	LatePlan = add("a plan comes from a clock that is behind",
		"| a customer changes plans, and the agents' clocks differ |")
	// DeadAgent lets a request stay charged whose agent ended before it could undo that.
	DeadAgent = add("an agent has ended amid a request", "| an agent is killed while Redis is away or slow |")
	// Unanswered lets a rate stay charged, and a budget uncharged, if the store never says what it has done.
	Unanswered = add("a store has not answered", "a request that Redis never answers")
)

const (
	// BooksClock is how far the time of the books may be from the true time: what the clocks of agents are wrong by,
	// and what a leader may add to that.
	BooksClock = 180 * quota.Second
	// LostAllowances is the size of LostCharge, for each fault and window.
	LostAllowances = 3
)

// ReusedEventID concerns an event whose id an older cluster has given to one of a shorter period with the same start.
// These ids are a part of the state, so to mend it would change what the logs of such clusters mean.
var ReusedEventID = Finding{
	Name: "an event's id of before cluster version 7 comes again",
	Row:  "can get an event with the id of an earlier one",
}
