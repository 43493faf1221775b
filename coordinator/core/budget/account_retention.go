package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Every account keeps its last closed periods. A billed account, which is one with a record or of a budget that
// somebody invoices, also keeps each older period with an amount until a monthly invoice has had ample time for it.
// The others do not, because a daily limit for each IP address would fill the table of accounts.

const (
	// KeptPeriods is how many closed periods every account keeps.
	KeptPeriods = 3
	// KeepUninvoiced is how long a billed account keeps a period with an amount, and how long an account without a rule
	// is kept for its periods.
	KeepUninvoiced = 100 * 24 * 3600 * quota.Second
)

// retained returns the closed periods that an account has after it has closed last.
func (a *account) retained(t *accountContext, last Period) (kept []Period) {
	closed := a.customerOrZero().Closed
	older := max(0, len(closed)+1-KeptPeriods)
	for _, p := range closed[:older] {
		if t.version.awaitsInvoice(t, a, p, last.End) {
			kept = append(kept, p)
		}
	}
	return slices.Concat(kept, closed[older:], []Period{last})
}

// awaitsInvoice reports whether a closed period must be kept at some time, however many have followed it.
func (newestVersion) awaitsInvoice(t *accountContext, a *account, p Period, now quota.Micros) bool {
	return a.isBilled(t) && a.customerOrZero().HasAmounts(p) && now-p.End < KeepUninvoiced
}

// isBilled reports whether somebody may invoice an account. One without a rule may have been a billed one.
func (a *account) isBilled(t *accountContext) bool {
	return a.customerOrZero().Record != nil || a.limit == nil || t.relatives.hasBilledBudget(a)
}

// HasAmounts reports whether a period has anything to invoice or to credit.
func (c *Customer) HasAmounts(p Period) bool {
	return p.Charged != 0 || p.Unplaced != 0 || len(c.CorrectionsIn(p)) > 0
}

// hasBilledBudget implements relatives.
func (b *Books) hasBilledBudget(a *account) bool { return b.classes[a.limit.Class()].IsBilled() }
