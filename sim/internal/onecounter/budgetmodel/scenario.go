package budgetmodel

import "slices"

// Op is what a step does.
type Op string

// Events of the cluster.
const (
	StepDown     Op = "step down"
	AddRegion    Op = "add a region"
	RemoveRegion Op = "remove a region"
	AddAgent     Op = "add an agent"
	Idle         Op = "idle"            // for longer than a minute
	EndMonth     Op = "end the month"   // at most once
	LoseQuorum   Op = "lose the quorum" // until the end of the round
)

// Edits of a domain's rule.
const (
	Resize           Op = "resize"      // to N
	ResizeFree       Op = "resize free" // to N
	Rename           Op = "rename"
	RenameCounter    Op = "rename the counter"
	SwitchMode       Op = "switch the mode"
	SwitchAlgorithm  Op = "switch the algorithm"   // to the Nth without periods
	SetStanding      Op = "set the standing share" // to N percent
	AddMeter         Op = "add a meter"
	RemoveAndRestore Op = "remove and restore"
)

// Requests of a customer.
const (
	Use        Op = "use"         // N percent of what is left, patiently, and at least 1
	Reserve    Op = "reserve"     // likewise
	Settle     Op = "settle"      // at N percent of the estimate
	Exceed     Op = "exceed"      // ask for 1 more than is left
	Grab       Op = "grab"        // ask all regions at once for just over 1/N of what is left, and then for less
	FirstHits  Op = "first hits"  // a new customer asks each region for 1
	SwitchPlan Op = "switch plan" // with a request for 1
	Overrun    Op = "overrun"     // ask for 1, and then report N costs of LargeCost that nothing has reserved
)

// What sellers and operators do to a customer.
const (
	SetLimit      Op = "set the limit" // to N
	ClearLimit    Op = "clear the limit"
	TopUp         Op = "top up"             // by N, which is negative for a reversal
	ImportLimit   Op = "import the limit"   // N
	ImportBalance Op = "import the balance" // N
	ImportUsed    Op = "import the usage"   // N percent of the limit
	Renew         Op = "renew"              // with the limit N, unless that is 0
	MoveAnchor    Op = "move the anchor"    // to N days from now
	EndPeriod     Op = "end the period"     // by an anchor that is seconds away
	RemoveRecord  Op = "remove the record"
	Erase         Op = "erase"
	Reset         Op = "reset"
	SetTemporary  Op = "set a temporary limit" // of N
	EndTemporary  Op = "end the temporary limit"
	LetExpire     Op = "let a temporary limit expire" // one of N, which lasts for seconds
	Block         Op = "block"
	Unblock       Op = "unblock"
)

// Customer identifies a customer. The same ID in two domains is two customers.
type Customer struct {
	Domain string
	ID     int
}

// Includes reports whether c is the other customer, their whole domain (no ID), or the whole cluster (no Domain).
func (c Customer) Includes(other Customer) bool {
	return c.Domain == "" || c == Customer{Domain: other.Domain} || c == other
}

// Step is an event of the cluster if it has no Domain, an edit of a rule if it has no ID, and otherwise a part of a
// customer's history. A step that is not possible when its turn comes is skipped, so any steps can be left out.
type Step struct {
	Customer
	Round int
	Op    Op
	N     int64
	// Region is an index into the regions of the moment, modulo their number.
	Region int
}

// Scenario is what happens to one cluster.
//
// A round begins with its events and edits. Then all customers take their steps at the same time, and the cluster gets
// a few seconds to deliver the results. The steps that one customer has in a round follow each other without a pause.
type Scenario struct {
	// Rules has the first rule of each domain.
	Rules map[string]Rule
	// Steps is sorted by round.
	Steps []Step
}

// With returns the scenario with other steps, and without the domains that they do not name.
func (s Scenario) With(steps []Step) Scenario {
	rules := map[string]Rule{}
	for _, step := range steps {
		if step.Domain != "" {
			rules[step.Domain] = s.Rules[step.Domain]
		}
	}
	return Scenario{Rules: rules, Steps: steps}
}

// Only returns the history of one customer, with the edits of their rule and the events of the cluster.
func (s Scenario) Only(c Customer) Scenario {
	return s.With(slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool { return !step.Includes(c) }))
}

// Round is the steps of one round, by what they act on.
type Round struct {
	Events, Edits []Step
	Customers     map[Customer][]Step
}

// Has reports whether the round has an event.
func (r Round) Has(event Op) bool {
	return slices.ContainsFunc(r.Events, func(s Step) bool { return s.Op == event })
}

// Rounds returns the rounds that have steps.
func (s Scenario) Rounds() (all []Round) {
	for i, step := range s.Steps {
		if i == 0 || step.Round != s.Steps[i-1].Round {
			all = append(all, Round{Customers: map[Customer][]Step{}})
		}
		r := &all[len(all)-1]
		switch {
		case step.Domain == "":
			r.Events = append(r.Events, step)
		case step.ID == 0:
			r.Edits = append(r.Edits, step)
		default:
			r.Customers[step.Customer] = append(r.Customers[step.Customer], step)
		}
	}
	return all
}
