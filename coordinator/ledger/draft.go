package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Draft is a copy of an account. The planner applies its operations to it before it proposes them, and so
// sees what the ledger will do. A draft refuses nothing, and the ledger does not change.
type Draft struct {
	Account
	now moment
}

// draftAhead is how much time may have passed since the last entry when the planner's operations are proposed. An overflow
// shrinks meanwhile, and the ledger would refuse a credit that counts on all of it.
const draftAhead = 2 * quota.Second

// Draft returns a copy of a key's account, or of the account that it would get now. It returns nil if the key has none, and
// no rule counts it.
func (l *Ledger) Draft(k quota.Key) *Draft {
	a := l.accounts[k]
	if a == nil {
		a = l.Opening(k)
	}
	if a == nil {
		return nil
	}
	d := &Draft{*a, l.now()}
	d.held = slices.Clone(d.held)
	d.now.elapsed += draftAhead
	return d
}

// Assign applies an assignment. Only the ledger gives out epochs, so the region keeps its last one.
func (d *Draft) Assign(op Assign) {
	d.change(d.now, func() { d.send(op, op.Prev) })
}

// Confirm applies the confirmation of an assignment in flight. incarnation is that of the region's session.
func (d *Draft) Confirm(op Confirm, incarnation string) {
	d.change(d.now, func() { d.confirm(d.holding(op.Region), op, incarnation) })
}

// Level returns the tokens in the pool now.
func (d *Draft) Level() quota.Tokens { return d.Account.Level(d.now.clock) }

// Overflow returns the tokens for which the pool has no room now.
func (d *Draft) Overflow() quota.Tokens { return d.overflowAt(d.now) }
