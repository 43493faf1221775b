package ledger

import "github.com/quorate/quorate/coordinator/quota"

// Draft is a copy of an account. The planner applies its operations to it before it proposes them, and so
// sees what the ledger will do. A draft refuses nothing, and the ledger does not change.
type Draft struct {
	Account
	now moment
}

// draftAhead is how much time may have passed since the last entry when the planner's operations are proposed. An overflow
// shrinks meanwhile, and the ledger would refuse a credit that counts on all of it.
const draftAhead = 2 * quota.Second

// Assign applies an assignment. Only the ledger gives out epochs, so the region keeps its last one.
func (d *Draft) Assign(op Assign) {
	d.change(d.now, func() { d.send(op, op.Prev) })
}

// Confirm applies the confirmation of an assignment in flight. incarnation is Session.Counters of the region.
func (d *Draft) Confirm(op Confirm, incarnation string) {
	d.change(d.now, func() { d.split.algorithm.confirm(&d.Account, d.holding(op.Region), op, incarnation) })
}

// Level returns the tokens in the pool now.
func (d *Draft) Level() quota.Tokens { return d.Account.Level(d.now.clock) }

// Overflow returns the tokens for which the pool has no room now.
func (d *Draft) Overflow() quota.Tokens { return d.overflowAt(d.now) }
