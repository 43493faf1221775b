package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Draft is a copy of an account. The planner applies its operations to it before it proposes them, and so
// sees what the ledger will do. A draft refuses nothing, and the ledger does not change.
type Draft struct {
	Account
	clock quota.Micros
}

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
	d := &Draft{*a, l.clock}
	d.held = slices.Clone(d.held)
	return d
}

// Assign applies an assignment. Only the ledger gives out epochs, so the region keeps its last one.
func (d *Draft) Assign(op Assign) {
	d.change(d.clock, func() { d.send(op, op.Prev) })
}

// Confirm applies the confirmation of an assignment in flight. incarnation is that of the region's session.
func (d *Draft) Confirm(op Confirm, incarnation string) {
	d.change(d.clock, func() { d.confirm(d.holding(op.Region), op, incarnation) })
}

// Level returns the tokens in the pool now.
func (d *Draft) Level() quota.Tokens { return d.Account.Level(d.clock) }
