package world

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// A customer's meter is a second account, so the till audits it as a buyer of its own. If edits let it count estimates
// at times, it gets a budget's tolerances. Otherwise see invoicecheck.Buyer.Final.

const meterName = "billed"

// meterSuffix follows a customer's name in that of their meter.
const meterSuffix = "'s meter"

var _ = companyActivity(draw.MeterEdits, (*company).editMeter, 4)

// meter renders the meter as YAML. It uses the budget's calendar.
func (t tariff) meter() string {
	more := only(t.final, ", counts: final") + only(t.counters, ", counter: "+meterName)
	return fmt.Sprintf(`{name: %s, unit: %s, quota: {meter: true, time_zone: %s, starts: "%02d:00"%s}}`,
		meterName, t.unit, t.zone, t.hour, more)
}

func (t tariff) meterAccount(customer string) quota.Key {
	return tariff{name: meterName, counter: only(t.counters, meterName)}.account(customer)
}

// isMeterKey reports whether a company key belongs to a meter.
func isMeterKey(k quota.Key) bool { return strings.Contains(string(k), meterName) }

// countsFinal reports whether a rule has a meter of final costs.
func countsFinal(rule *rules.Rule) bool {
	return slices.ContainsFunc(rule.Limits, func(l rules.Limit) bool { return l.CountsFinal() })
}

// openMeter gives a new customer their meter, if their rule has one.
func (c *company) openMeter(b *buyer) {
	if !c.tariff.metered || b.kind == prepaid || b.kind == merged {
		return
	}
	b.meter = c.newBuyer(c.till.Buyer(b.name+meterSuffix), b.name, meter)
	b.meter.Final = !c.w.has(draw.MeterEdits)
}

// editMeter toggles `counts: final`, once the cluster supports it.
func (c *company) editMeter() {
	if !supportsFinalMeters(c.w.truth.Version()) {
		return
	}
	next := c.tariff
	next.final = !next.final
	c.apply(next)
}

// exportMeter passes a meter's statement to the till. m may be nil.
func (c *company) exportMeter(books *budget.Books, m *buyer) {
	if m == nil {
		return
	}
	key := c.tariff.meterAccount(m.name)
	s := statementOf(books.Usage(key))
	s.ByPlan = false // all plans have the same meter
	c.traceExport(key, s)
	m.Export(int64(books.Now()), meterName, s)
}

// amounts is what a call adds to a customer's budget and meter. Refunds are negative.
type amounts struct{ budget, meter quota.Tokens }

// owe adds to what a customer has to pay.
func (b *buyer) owe(a amounts) {
	b.Owe(int64(a.budget))
	if b.meter != nil {
		b.meter.Owe(int64(a.meter))
	}
}

// noteOwed tells the till which request an amount belongs to. made is the time that its entries carry.
func (s *sale) noteOwed(made quota.Micros, a amounts) {
	r := invoicecheck.Request{Region: s.region.name, Came: s.came, Made: int64(made), Cost: int64(a.budget)}
	s.buyer.NoteOwed(r)
	if s.buyer.meter != nil {
		r.Cost = int64(a.meter)
		s.buyer.meter.NoteOwed(r)
	}
}

// reserved returns what the reservation of a sale adds.
func (s *sale) reserved() amounts {
	estimate := quota.Whole(s.estimate)
	if s.isFinal {
		return amounts{budget: estimate}
	}
	return amounts{budget: estimate, meter: estimate}
}

// settled returns what its settlement adds, so that both accounts end with the actual cost.
func (s *sale) settled(actual uint64) amounts {
	cost := quota.Whole(actual)
	had := s.reserved()
	return amounts{budget: cost - had.budget, meter: cost - had.meter}
}
