package contract

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/regional/agentloop"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/blocklist"
	"github.com/quorate/quorate/regional/internal/once"
)

// Capabilities are the parts of the contract that a store implements beyond Core. A part that it lacks is nil or false.
//
// Tallies, the roster, tickets and sweeps have no field, because their users have exported constructors that adapt the
// store themselves: enforce.New, agentloop.NewRegion and budget.NewClerk.
type Capabilities struct {
	Budgets       budget.Store
	AtomicBudgets bool
	CarryOver     CarryOver
	Claims        Claims
	Marks         once.Marks
	Blocks        blocklist.Store

	// Missing is empty if the store implements the whole contract.
	Missing []Gap
}

// Gap is a part of the contract that a store lacks.
type Gap struct {
	// Methods names the methods to implement, and Effect says what happens without them.
	Methods, Effect string
}

// Adapt returns the capabilities of a store.
func Adapt(store Core) *Capabilities {
	c := &Capabilities{}
	c.Marks = probe[once.Marks](c, store, "Mark", "a settlement that is retried at another agent counts twice")
	c.Claims = probe[Claims](c, store, "Claim", "requests that wait at different agents are not served in order")
	c.Blocks = probe[blocklist.Store](c, store, "ReadBlocks, SwapBlocks",
		"an agent that starts during a partition enforces no blocks")
	probe[enforce.TallyStore](c, store, "AddTally", "agents can disagree on whether to charge a denied cost")
	probe[agentloop.RosterStore](c, store, "Roster",
		"a partitioned region can miscount its agents, and admit too much while the store is down")

	budgets := probe[Budgets](c, store, "Budgets", "budgets are enforced as rate limits, and no usage is billed")
	if budgets == nil {
		return c
	}
	c.Budgets = budgets.Budgets()
	c.AtomicBudgets = probe[AtomicBudgets](c, store, "TakesBudgets",
		"rate limits and budgets are not charged atomically, and a call that times out can be billed") != nil
	c.CarryOver = probe[CarryOver](c, store, "ExpectBudgets, CarryOver",
		"usage resets when the cluster first gets budgets")
	probe[budget.TicketStore](c, c.Budgets, "Budgets().Flush", "refunds that the store loses are not recovered")
	probe[budget.SweepStore](c, c.Budgets, "Budgets().ClaimSweep, Budgets().FinishSweep",
		"every agent reports for the whole region, which adds load on the coordinators")
	return c
}

// probe returns store as the interface Part. If store does not implement that, probe records the gap and returns nil.
func probe[Part any](c *Capabilities, store any, methods, effect string) Part {
	part, ok := store.(Part)
	if !ok {
		c.Missing = append(c.Missing, Gap{Methods: methods, Effect: effect})
	}
	return part
}
