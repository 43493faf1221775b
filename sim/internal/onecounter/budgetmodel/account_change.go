package budgetmodel

import "github.com/quorate/quorate/sim/check/bookkeeper"

// record is what a seller has stored about a customer.
type record struct {
	exists, hasAnchor bool
	bookkeeper.Terms
}

// keptPeriods is how many closed periods the export has.
const keptPeriods = 3

// Allows reports whether a step of a seller or an operator is possible now.
func (a *Account) Allows(s Step) bool {
	switch s.Op {
	case ImportBalance:
		return !a.hadTopUp
	case ImportUsed: // an import of the present figure would count as a repetition
		least, most := a.Used()
		imported := a.ImportedUsage(s)
		return !a.hadUsedImport && imported > 0 && (imported < least || imported > most)
	case Renew, EndPeriod: // the final export must have all periods, also after the month's end
		return len(a.closed)+1 < keptPeriods
	case RemoveRecord:
		return a.record.exists
	case EndTemporary:
		_, has := a.temporary[a.plan]
		return has
	case Unblock:
		return a.blocked
	default:
		return true
	}
}

// ImportedUsage returns the hits of an ImportUsed step.
func (a *Account) ImportedUsage(s Step) int64 { return a.Limit() * s.N / 100 }

// Change applies a step of a seller or an operator.
func (a *Account) Change(s Step) {
	switch s.Op {
	case RemoveRecord:
		a.removeRecord()
	case Erase:
		plan := a.plan
		*a = *NewAccount(a.rule)
		a.plan = plan
	case Reset:
		a.reset()
	case SetTemporary:
		a.temporary[a.plan] = s.N
	case EndTemporary:
		delete(a.temporary, a.plan)
	case LetExpire:
		a.margin.noteLimit(s.N)
		delete(a.temporary, a.plan)
	case Block, Unblock:
		a.blocked = s.Op == Block
	default:
		a.changeRecord(s)
	}
}

func (a *Account) changeRecord(s Step) {
	a.record.exists = true
	switch s.Op {
	case SetLimit, ImportLimit:
		a.record.Custom = new(s.N)
	case ClearLimit:
		a.record.Custom = nil
	case TopUp, ImportBalance:
		a.topUp(s.N)
	case ImportUsed:
		a.hadUsedImport = true
		a.books.Used += a.ImportedUsage(s)
		a.seats.Imported += a.ImportedUsage(s)
	case MoveAnchor:
		a.record.hasAnchor = true
	case Renew, EndPeriod:
		a.record.hasAnchor = true
		a.closePeriod()
		if s.N > 0 {
			a.record.Custom = new(s.N)
		}
	default:
		panic("not a change of a customer: " + s.Op)
	}
}

// topUp adds to the balance. A reversal takes at most what is there, and claims the rest from the open reservation.
func (a *Account) topUp(amount int64) {
	a.hadTopUp = true
	missing := a.books.TopUp(amount)
	if a.open != nil {
		a.open.claimed += missing
	}
}

func (a *Account) removeRecord() {
	a.record = record{}
	a.books.Balance = 0
	if a.open != nil {
		a.open.claimed = 0
		a.open.paidSince = 0
	}
	if !a.rule.HasPeriods() {
		a.books.Paid = 0
	}
}
