package invoicecheck

import (
	"fmt"
	"slices"
)

// Till reconciles the true cost of requests with the export. An Auditor sees only what reaches the books, so it misses
// usage that an agent or a region loses on the way.
type Till struct {
	// Undated is set if the cluster starts at a version without entry timestamps. Such versions guarantee that entries
	// are booked, but not that every refund is deducted from an invoice.
	Undated bool

	violate func(promise, format string, args ...any)
	buyers  map[string]*Buyer
}

// Buyer is one customer of a Till.
type Buyer struct {
	till      *Till
	name      string
	abandoned bool
	// Final is set for a meter that has always counted final costs. No loss excuses overbilling on it.
	Final bool
	// owed is the true cost of the requests, regardless of faults.
	owed int64
	// minBilled and most bound the acceptable total. unplaceable is the sum of the refunds that may stay unmatched. The
	// manual documents every cause of a difference.
	minBilled, most, unplaceable int64
	unnamedRefunds               []Unnamed
	merged                       bool
	// plans holds the limit of each plan, and asked the time of the last request under it, by its index.
	plans []int64
	asked map[int]int64
	// intervals has one for each request and each entry: see till_requests.go.
	intervals []interval

	bound
	books
}

// books is a Buyer's view of their accounts. A restore rolls it back.
type books struct {
	// bookedCosts and bookedRefunds sum the positive and the negative entries.
	bookedCosts, bookedRefunds int64
	// accounts holds each account's last statement. ended sums the invoices of earlier periods.
	accounts map[string]Statement
	ended    int64
	// expired sums the pending refunds that expired, most recently at expiredAt.
	expired, expiredAt int64
	// chargedAt is when the books last got charges, and chargedFrom when the oldest of these was made.
	chargedAt, chargedFrom int64
	// starts holds the start times of all periods.
	starts map[int64]bool
	// newest is the time of the newest booked request.
	newest int64
	// custom is the limit of their record, or nil.
	custom *int64

	orders
	erasure
	retention
}

func newBooks() books { return books{accounts: map[string]Statement{}, starts: map[int64]bool{}} }

// NewTill returns a till that calls violate for each violation.
func NewTill(violate func(promise, format string, args ...any)) *Till {
	return &Till{violate: violate, buyers: map[string]*Buyer{}}
}

// Buyer returns the named customer, creating them on first use.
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
		b.till.violate(promise, "%s: %s", Name(b.name), fmt.Sprintf(format, args...))
	}
}

// Owe adds to the amount due. A refund is negative.
func (b *Buyer) Owe(amount int64) {
	b.owed += amount
	b.minBilled += amount
	b.most += amount
}

// Waive records that a cost may go unbilled, because it exceeds the permitted debt or is in doubt.
func (b *Buyer) Waive(amount int64) { b.minBilled -= amount }

// Unnamed is a refund without a reservation, which is dated by its arrival.
type Unnamed struct {
	Amount int64
	// Start is LastStart at the time of the charge. Charged and Made are the times of the charge and the refund.
	Start, Charged, Made int64
}

// LastStart returns the latest period start seen in the export.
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

// Merge records that a refund without a reservation may reach a different account than its charge.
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

// Book records an entry booked at now. Call it before the step's Export.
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
	if charge.Net > 0 && charge.Made <= b.expiredAt { // it arrived after its refund expired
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
		b.fail("Overbilled", "%v are booked, and the settlements so far allow %v", tokens(b.bookedCosts), tokens(b.most))
	}
}

// Export records the exported statement of one account after a log entry.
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
	b.checkLimit(&s)
	b.peak = max(b.peak, b.limitIn(&s))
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

// hasEnded reports whether a period that is no longer current actually ended. Otherwise it was unused, moved to another
// key, or got its dates from a re-added rule.
func (s *Statement) hasEnded(now int64, next *Statement) bool {
	isClosed := slices.ContainsFunc(next.Closed, func(p Period) bool { return p.Start == s.Running.Start })
	if s.Running.End == 0 { // it ends when the account is deleted
		return isClosed || s.Uncounted && next.Uncounted
	}
	return isClosed || s.Running.End <= now
}

// invoiced returns the charges of all periods, minus their corrections.
func (b *Buyer) invoiced() int64 {
	sum := b.ended
	for _, s := range b.accounts {
		sum += s.sheet().owed()
	}
	return sum
}
