package tolerance

import "strings"

// Fault is a set of failures and operator actions. Where a tolerance needs one, any of its members will do.
type Fault uint32

// The faults that a run reports to its Log.
const (
	Partition Fault = 1 << iota
	// BadNetwork loses, repeats or delays messages and proposals.
	BadNetwork
	// Election is any but the first of a run.
	Election
	StoreOutage
	// StoreTimeout is a call that a store answers late or never, although it is up.
	StoreTimeout
	StoreLoss
	// NewStore is a store that cannot count a request, because the coordinators have not answered it yet, or refuse it.
	NewStore
	AgentKill
	AgentStop
	// ClockError is a clock that drifts or is set.
	ClockError
	ClockFreeze
	// Suspension lets hours pass between two steps of every agent.
	Suspension
	// Edit changes the rules, the regions, or the limit of one key.
	Edit
	// CustomerEdit changes a customer's record, or their plan.
	CustomerEdit
	Removal
	ForcedRemoval
	Restore
	// ClientFailure is a client that crashes, or stops retrying.
	ClientFailure

	// StoreFailure makes an agent decide without its store.
	StoreFailure = StoreOutage | StoreTimeout | StoreLoss
	// LostRecords can hide from a census which keys a region has served.
	LostRecords = StoreLoss | Removal | ForcedRemoval | Restore
	// Disconnection can keep a region from syncing with the leader.
	Disconnection = Partition | BadNetwork | Election | StoreFailure | AgentKill | AgentStop | Removal | Restore
)

var faultNames = map[Fault]string{
	Partition:     "a partition",
	BadNetwork:    "a bad network",
	Election:      "an election",
	StoreOutage:   "a store outage",
	StoreTimeout:  "a store timeout",
	StoreLoss:     "a store's data loss",
	NewStore:      "a new store",
	AgentKill:     "a killed agent",
	AgentStop:     "a stopped agent",
	ClockError:    "a wrong clock",
	ClockFreeze:   "a frozen clock",
	Suspension:    "a suspended agent",
	Edit:          "an edit",
	CustomerEdit:  "a change of a customer",
	Removal:       "a region's removal",
	ForcedRemoval: "a removal by force",
	Restore:       "a restore",
	ClientFailure: "a failed client",
}

func (f Fault) String() string {
	var names []string
	for one := range f.each {
		names = append(names, faultNames[one])
	}
	return strings.Join(names, " or ")
}

// each yields the members of the set.
func (f Fault) each(yield func(Fault) bool) {
	for one := Fault(1); one != 0 && one <= f; one <<= 1 {
		if f&one != 0 && !yield(one) {
			return
		}
	}
}

// allOf lists the faults of a tolerance: allOf(AgentKill, StoreOutage|StoreTimeout) needs a killed agent, and one of
// the other two.
func allOf(faults ...Fault) []Fault { return faults }

// noFault is for a tolerance that applies in a healthy cluster, by design or by a setting.
var noFault = []Fault{}
