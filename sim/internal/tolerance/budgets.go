package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// For budgets.
var (
	// LateCost leaves out of the Bound what needed no allowance.
	LateCost = add("a cost is known afterwards", "Usage can exceed the limit, and is billed.")
	// WithoutStore leaves out what agents count in memory.
	WithoutStore = add("a budget is served from memory", "| Redis is down, and agents restart or only some lose it |")
	// OldAllowance holds a region to the limit under which the books checked its allowance, and to its own algorithm.
	OldAllowance = add("a region has not heard of a lower budget", "| you lower a customer's limit |")
	// LostCharge lets a fault of a region lose what it has not reported, and a key spend LostAllowances again.
	LostCharge = add("a fault has lost charges", "| a region's Redis loses its data, or you remove a region by force |")
	// Recounted lets a key have less left after an edit that gives it another algorithm, or brings its rule back: what it
	// has used counts from when the books have caught up with the edit.
	Recounted = add("an edit has counted a budget anew", "and so do [most edits]")
	// MovedKey holds what regions admit under a customer's former key to the limit by itself, and not with the new key.
	MovedKey = add("a region spends the allowance of a former key", "| an edit moves a key to another budget")
	// LatePlan lets a customer wait for another plan for as long as the clocks of two agents differ.
	LatePlan = add("a plan comes from a clock that is behind", "for as long as the clocks differ")
	// IdlePlan lets any request choose the plan of a customer whose idle account is deleted.
	IdlePlan = add("an idle account has forgotten its plan", "without a record or any usage forgets its plan")
	// RemovedShadow leaves out of the invoices a request that a removed region denies, and that shadow mode lets pass.
	RemovedShadow = add("a removed region serves in shadow mode", "What shadow mode lets pass in a removed region")
	// DeadAgent lets a request stay charged whose agent ended before it could undo that.
	DeadAgent = add("an agent has ended amid a request", "| an agent is killed while Redis is down or slow |")
	// Unanswered lets a rate stay charged, and a budget uncharged, if the store never says what it has done.
	Unanswered = add("a store has not answered", "a request that Redis never answers")
)

// For invoices. Each holds for the amounts that its fault has hit.
var (
	RestoredInvoice = add("a restore has lost charges", "| you restore a backup | Usage since the backup")
	StrandedInvoice = add("an edit has stranded an account", "After an edit that [strands accounts]")
	LostEdit        = add("a region has the rules of a lost cluster", "| a restore takes back an edit that has renamed")

	LostMemory = add("an agent's memory is lost", "| an agent is killed while Redis is down or slow |")
	LostCall   = add("an agent has ended amid a call", "| an agent dies in the middle of a")
	AddedTwice = add("a store has forgotten a delivery", "| Redis takes what an agent has served from")

	UnsureDelivery    = add("a delivery has got no answer", "If it cannot find out, the customer")
	ExpiredSettlement = add("a settlement has expired", "After that time, the customer pays the")
)

// These end the comparison of one customer's invoices with their requests. What reaches the books is still audited.
var (
	EarlyErasure = add("invoices in doubt: a clock is ahead of an erasure", "goes by the agents' clocks")
	OlderInvoice = add("invoices in doubt: a cluster before version 7", "A refund that is booked before its")
)

// Customers names a run's count of the customers who get invoices.
const Customers = "customers of companies"

// CustomersWith names a run's count of the customers whose comparison a tolerance has ended.
func CustomersWith(tolerance string) string { return "customers with " + tolerance }

const (
	// BooksClock is how far the time of the books may be from the true time: what the clocks of agents are wrong by,
	// and what a leader may add to that.
	BooksClock = 180 * quota.Second
	// LostAllowances is the size of LostCharge, for each fault and window.
	LostAllowances = 3
	// DeliverFor is how long an agent that goes on running must repeat a delivery before UnsureDelivery applies.
	DeliverFor = 3000 * quota.Second
)

// ReusedEventID concerns an event whose id an older cluster has given to one of a shorter period with the same start.
// These ids are a part of the state, so to mend it would change what the logs of such clusters mean.
var ReusedEventID = Finding{
	Name: "an event's id of before cluster version 7 comes again",
	Row:  "can get an event with the id of an earlier one",
}
