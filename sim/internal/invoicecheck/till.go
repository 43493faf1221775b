package invoicecheck

import (
	"fmt"
	"slices"
)

// Till knows what each request has really cost, and what the export says. An Auditor sees only what reaches the books,
// so it misses what an agent or a region loses on the way.
type Till struct {
	// Undated is for a cluster that begins with a version whose entries have no times. It promises only that they are
	// booked, and not that each refund is taken off an invoice.
	Undated bool

	violate func(promise, format string, args ...any)
	buyers  map[string]*Buyer
}

// Buyer is one customer of a Till.
type Buyer struct {
	till      *Till
	name      string
	abandoned bool
	// Final says that this is a meter which has always counted final costs. No loss excuses too much on it.
	Final bool
	// owed is what their requests have cost, whatever faults excuse.
	owed int64
	// least and most bound what their requests have cost. unplaceable is the refunds that need not find their charges.
	// The manual has the cause of each difference.
	least, most, unplaceable int64
	unnamedRefunds           []Unnamed
	merged                   bool
	// asked has when the last request under each plan was made, by the plan's limit.
	asked map[int64]int64

	bound
	books
}

// books is what a Buyer knows of their accounts. A restore takes it back.
type books struct {
	// bookedCosts is the sum of their entries above 0, and bookedRefunds that of the others.
	bookedCosts, bookedRefunds int64
	// accounts has the last statement of each, and ended the invoices of the periods before these.
	accounts map[string]Statement
	ended    int64
	// expired is the refunds that have stopped waiting, and expiredAt when the last one did.
	expired, expiredAt int64
	// chargedAt is when the books last got charges, and chargedFrom when the oldest of these was made.
	chargedAt, chargedFrom int64
	// starts are those of all their periods.
	starts map[int64]bool
	// newest is when the newest request was made that is booked.
	newest int64

	orders
	erasure
	retention
}

func newBooks() books { return books{accounts: map[string]Statement{}, starts: map[int64]bool{}} }

// NewTill returns a till that calls violate for each broken promise.
func NewTill(violate func(promise, format string, args ...any)) *Till {
	return &Till{violate: violate, buyers: map[string]*Buyer{}}
}

// Buyer returns the customer with a name.
func (t *Till) Buyer(name string) *Buyer {
	if t.buyers[name] == nil {
		t.buyers[name] = &Buyer{
			till: t, name: name, bound: bound{counted: map[tally]int64{}, moves: newMoves()}, books: newBooks(),
		}
	}
	return t.buyers[name]
}

func (b *Buyer) fail(promise, format string, args ...any) {
	if b.IsChecked() {
		b.till.violate(promise, "%s: %s", b.name, fmt.Sprintf(format, args...))
	}
}

// Owe adds to what the customer has to pay. It is below 0 for a refund.
func (b *Buyer) Owe(amount int64) {
	b.owed += amount
	b.least += amount
	b.most += amount
}

// Waive says that a cost need not be billed, because it is above the permitted debt, or in doubt.
func (b *Buyer) Waive(amount int64) { b.least -= amount }

// Unnamed is a refund that has named no charge, and so is dated by its arrival.
type Unnamed struct {
	Amount int64
	// Start is what LastStart has returned when its charge was asked for. Charged and Made are the times of the two.
	Start, Charged, Made int64
}

// LastStart returns the latest start of a period that the export has had.
func (b *Buyer) LastStart() (start int64) {
	for seen := range b.starts {
		start = max(start, seen)
	}
	return start
}

// RefundUnnamed takes a refund without a reservation off what the customer has to pay.
func (b *Buyer) RefundUnnamed(refund Unnamed) {
	b.Owe(-refund.Amount)
	b.unnamedRefunds = append(b.unnamedRefunds, refund)
}

// Merge says that a refund without a reservation may come to another account than its charge.
func (b *Buyer) Merge() { b.merged = true }

// missesItsCharge reports whether such a refund is dated before its charge, or in a later period.
func (b *Buyer) missesItsCharge(refund Unnamed) bool {
	for start := range b.starts {
		if refund.Start < start && start <= refund.Made {
			return true
		}
	}
	return refund.Made < refund.Charged || b.merged
}

// Book tells an entry that the books have got at some time. Call it before the Export of that step.
func (b *Buyer) Book(now int64, charge Charge) {
	b.bookedCosts += max(0, charge.Net)
	b.bookedRefunds += min(0, charge.Net)
	b.newest = max(b.newest, min(charge.Latest, now))
	b.noteEntry(now, charge)
	b.checkFinal(charge)
	if charge.Net > 0 && (now != b.chargedAt || charge.Made < b.chargedFrom) {
		b.chargedAt = now
		b.chargedFrom = charge.Made
	}
	if charge.Net > 0 && charge.Made <= b.expiredAt { // it has come too late for its refund
		b.unplaceable += b.expired
		b.expired = 0
	}
}

// checkFinal checks each entry of a meter of final costs. The sums at the end would miss a cost that is billed twice if
// a fault loses as much later, or if a refund happens to arrive.
func (b *Buyer) checkFinal(charge Charge) {
	switch {
	case !b.Final:
	case charge.Net < 0:
		b.fail("Overbilled", "it has needed the refund %+v, which a fault could have lost", charge)
	case b.bookedCosts > b.most:
		b.fail("Overbilled", "%d are booked, and the settlements so far allow %d", b.bookedCosts, b.most)
	}
}

// Export tells what the export says of one of the customer's accounts after an entry.
func (b *Buyer) Export(now int64, account string, s Statement) {
	was := b.accounts[account]
	if s.Running.Start != was.Running.Start {
		was.Running.Start = was.startIn(&s)
		if was.hasEnded(now, &s) {
			b.ended += was.sheet().owed()
			b.noteClosed(account, was.Running)
		}
		b.NewSpan()
	}
	for _, refund := range was.Waiting {
		switch {
		case refund.Until > now || slices.Contains(s.Waiting, refund):
		case b.chargedAt == now && b.chargedFrom < refund.Until: // the step that ends its wait may have its charge
			b.unplaceable += refund.Tokens
		default:
			b.expired += refund.Tokens
			b.expiredAt = now
		}
	}
	b.accounts[account] = s
	b.starts[s.Running.Start] = true
	for _, p := range s.Closed {
		b.starts[p.Start] = true
	}
	b.excuseOldRefunds(now, account, &s)
	b.peak = max(b.peak, s.Running.Limit)
	b.noteCeiling()
	b.checkErased(now, &s)
	if !b.till.Undated {
		b.checkPlan(&s)
	}
}

// startIn returns the start of the running period. One without dates can get them in the step that closes it.
func (s *Statement) startIn(next *Statement) int64 {
	if s.Running.Start != 0 || s.Running.End != 0 {
		return s.Running.Start
	}
	for _, p := range next.Closed {
		isKnown := slices.ContainsFunc(s.Closed, func(known Period) bool { return known.Start == p.Start })
		if !isKnown {
			return p.Start
		}
	}
	return 0
}

// hasEnded reports whether a running period that is gone has ended. Otherwise it was unused, has moved to another
// key, or has got its dates from a rule that is back.
func (s *Statement) hasEnded(now int64, next *Statement) bool {
	isClosed := slices.ContainsFunc(next.Closed, func(p Period) bool { return p.Start == s.Running.Start })
	if s.Running.End == 0 { // it ends when the account is deleted
		return isClosed || s.Uncounted && next.Uncounted
	}
	return isClosed || s.Running.End <= now
}

// invoiced returns what all periods have charged, less their corrections.
func (b *Buyer) invoiced() int64 {
	sum := b.ended
	for _, s := range b.accounts {
		sum += s.sheet().owed()
	}
	return sum
}
