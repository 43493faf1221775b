package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// noteMove tells the till if an edit or a restore has given a customer other keys.
func (c *company) noteMove(books *budget.Books, b *buyer) {
	from := b.counts
	to := c.tariff.counting(b)
	if slices.Equal(from, to) {
		return
	}
	b.counts = to
	if len(to) > 1 { // a restore reverted a merge, and began a new span
		return
	}
	if _, had := b.movedAt[to[0]]; !had {
		b.movedAt[to[0]] = b.Now()
	}
	export := func(key quota.Key) invoicecheck.Statement { return statementOf(books.Usage(key)) }
	switch cause := c.whyMovesAreUnreserved(); {
	case cause != nil:
		c.w.tolerances.Apply(cause, b.key())
		b.Move(string(from[0]), string(to[0]), export(to[0]))
	case b.kind == merged:
		c.w.tolerances.Apply(tolerance.MergedPlans, b.key())
		plans := [2]string{string(from[0]), string(from[1])}
		b.MergePlans(plans, [2]invoicecheck.Statement{export(from[0]), export(from[1])}, string(to[0]))
	default:
		c.w.count("customers held to one limit under two names")
		b.Rename(string(from[0]), string(to[0]))
	}
}

// whyMovesAreUnreserved returns why a customer may spend the same tokens under two keys, nil if they may not.
func (c *company) whyMovesAreUnreserved() *tolerance.Tolerance {
	switch {
	case c.tariff.localFirst:
		return tolerance.MovedKey
	case !reservesAcrossMoves(c.w.truth.Version()):
		return tolerance.OlderMove
	case c.tariff.stranded:
		return tolerance.StrandedInvoice
	}
	return nil
}

// strandedBy returns the tolerance under which a key may map to none of the customer's accounts, or nil.
func (c *company) strandedBy(b *buyer, key quota.Key) *tolerance.Tolerance {
	counts := func(t tariff) bool { return slices.Contains(t.counting(b), key) }
	switch {
	case c.tariff.stranded, c.wasStranded && !counts(c.tariff):
		return tolerance.StrandedInvoice
	case slices.ContainsFunc(c.lost, counts) && !slices.ContainsFunc(c.logged, counts):
		return tolerance.LostEdit
	}
	return nil
}
