package company

import (
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// Clock is the virtual time of a run.
type Clock interface {
	// Now is the time of the event loop, which Skip does not advance.
	Now() quota.Micros
	// SinceStart is Now as traces and reports show it.
	SinceStart() time.Duration
	// Wall is the true Unix time. The clocks of agents and leaders may differ from it.
	Wall() quota.Micros
	// Between draws a duration from lo to hi inclusive, from the run's random source.
	Between(lo, hi quota.Micros) quota.Micros
	// After calls do once, in a later event.
	After(d quota.Micros, do func())
	// Often calls do at random times with a mean interval, until the faults end.
	Often(mean quota.Micros, do func())
	// Skip advances all wall clocks at once, and calls Company.Skipped. No time passes for leases or the network.
	Skip(d quota.Micros)
}

// Cluster is the coordinators. A proposal can be lost or refused without notice, so the company learns what has taken
// effect only from Company.Applied.
type Cluster interface {
	// Ledger returns the reference ledger, which has every committed entry. The caller must neither modify nor keep it,
	// because a restore replaces it.
	Ledger() *ledger.Ledger
	// HasLeader reports whether a leader takes proposals now.
	HasLeader() bool
	// LeaderWall is the leader's wall clock. It requires HasLeader.
	LeaderWall() quota.Micros
	// Amend proposes a change of a customer's record, as the billing API does. It requires HasLeader.
	Amend(change budget.Change)
	// Propose proposes an operation. Without a leader, it does nothing.
	Propose(op ledger.Op)
	// PartitionAnyRegion partitions a random region for a while. In a run without partitions, it does nothing.
	PartitionAnyRegion()
	// IsHealed reports whether the faults have ended. The company then begins nothing new.
	IsHealed() bool
}

// Region is a store with its agents. It stays valid while the region is removed from the cluster.
type Region interface {
	Name() string
	// AnyAgent picks one of its agents with r.
	AnyAgent(r *rand.Rand) Agent
	// IsHealthy reports whether it has a session, and no fault keeps the leader from reaching its store.
	IsHealthy() bool
	// IsBehind reports whether its store or an agent decides by a configuration older than config.
	IsBehind(config uint64) bool
	// RevokedLines returns the lines whose allowances the books may no longer reserve: after a removal, a restore, or a
	// data loss that the store has not noticed.
	RevokedLines() usage.Set
	// Agents returns how many agents it has, and Owes whether one of them has unflushed usage of a key.
	Agents() int
	Owes(key quota.Key) bool
	// Probe returns the store's verdict on each ask, and charges nothing. It returns nil without a session.
	Probe(asks []usage.Check) []usage.Verdict
	// Stall makes the store unresponsive, and returns for how long. r decides whether it runs the queued calls
	// afterwards, or drops them.
	Stall(r *rand.Rand) quota.Micros
}

// Agent is the agent on one machine. If its process exits, the methods refer to the next one.
type Agent interface {
	// Name is unique for each process.
	Name() string
	// Wall is its wall clock.
	Wall() quota.Micros
	// Check is /v1/check. It calls done exactly once, possibly before it returns.
	Check(req enforce.Request, done func(Reply))
	// Settle is /v1/settle with an idempotency key, and calls done like Check. A settlement that is not accepted may
	// have been applied all the same, so the caller retries with the same id. An accepted one may be applied later, and
	// by another agent. Company.Settling and Company.Settled are called for each application.
	Settle(id string, req enforce.Request, done func(accepted bool))
	// IsRemoved reports whether it considers its region removed, which lasts until its store has newer rules.
	IsRemoved() bool
	// HasPresentRules reports whether its rules are not from before a restore. It requires that the agent has rules.
	HasPresentRules() bool
	// Peers returns by how many agents it divides.
	Peers() int
	// KnowsUsage reports whether it has been told all booked usage of a local-first key.
	KnowsUsage(key quota.Key) bool
}

// Reply is the outcome of Agent.Check.
type Reply struct {
	Decision enforce.Decision
	// OK is false if there is no decision. The request may have been charged all the same.
	OK bool
	// FromMemory is set if the agent's fallback admitted the cost under a budget. Unlike Decision.Degraded, it includes
	// a store that answered, but lacked the hints of a local-first budget.
	FromMemory bool
	// IsLate is set if the caller's deadline had passed, so that they never saw the decision.
	IsLate bool
	// AgentExited is set if the process that got the request has exited.
	AgentExited bool
}

// Reporter collects the results of a run. None of its methods changes the course of the run.
type Reporter interface {
	// Violate fails the run. The first key or invoicecheck.Name among args says what to trace.
	Violate(promise, format string, args ...any)
	// ReportKnown records a known issue, which does not fail the run.
	ReportKnown(f tolerance.Finding, format string, args ...any)
	// Count adds one to a count of the report.
	Count(what string)
	// NotePlan records the limit of the plan that a request names. Some tolerances apply only after that has changed.
	NotePlan(customer quota.Key, limit quota.Tokens)
	// Trace writes a line into the trace, if there is one.
	Trace(format string, args ...any)
	// IsTracing reports whether there is a trace, and IsTraced whether that follows a key in detail.
	IsTracing() bool
	IsTraced(k quota.Key) bool
}
