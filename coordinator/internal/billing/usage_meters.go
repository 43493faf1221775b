package billing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// meterAudit finds the accounts on one page of an export whose rows would give a wrong invoice. It names them together,
// so that many affected customers cannot displace other warnings.
type meterAudit struct {
	// pairs are indexed by the classes of both their limits.
	pairs map[string][]rules.MeterPair
	// partners has the other account of each pair that an account belongs to.
	partners map[quota.Key][]partner
	// used are the pairs with rows on the page, in the order of their first row. It has the same pairs as diverged.
	used     []rules.MeterPair
	diverged map[rules.MeterPair]*examples
}

type partner struct {
	pair    rules.MeterPair
	periods []budget.Period
}

func newMeterAudit(set *rules.Set, domain string) meterAudit {
	a := meterAudit{
		pairs: map[string][]rules.MeterPair{}, partners: map[quota.Key][]partner{},
		diverged: map[rules.MeterPair]*examples{},
	}
	for _, p := range distinctPairs(set) {
		if p.Rule.Domain == domain {
			a.pairs[p.Meter.Class()] = append(a.pairs[p.Meter.Class()], p)
			a.pairs[p.Budget.Class()] = append(a.pairs[p.Budget.Class()], p)
		}
	}
	return a
}

// readPartners must see the same books as u, or a renewal in between would look like a difference.
func (a *meterAudit) readPartners(books *budget.Books, u *budget.Usage) {
	for _, p := range a.pairs[u.Counted.Class()] {
		var other budget.Usage
		plan := u
		if u.Counted.IsMeter() {
			other = books.Usage(p.BudgetKey(u.Key))
			plan = &other
		} else {
			other = books.Usage(p.MeterKey(u.Key))
		}
		// Of several budgets, one without a record is only a cap: it has no balance that could enter the invoice.
		if p.Ambiguous && plan.Customer.Record == nil {
			continue
		}
		periods := append(slices.Clip(other.Customer.Closed), other.Period())
		a.partners[u.Key] = append(a.partners[u.Key], partner{p, periods})
	}
}

// check examines one row of the export.
func (a *meterAudit) check(k quota.Key, p selectedPeriod) {
	for _, other := range a.partners[k] {
		if a.diverged[other.pair] == nil {
			a.diverged[other.pair] = &examples{}
			a.used = append(a.used, other.pair)
		}
		if slices.ContainsFunc(other.periods, p.divergesFrom) {
			a.diverged[other.pair].add(decodeKey(k).descriptor())
		}
	}
}

// divergesFrom reports whether one of two periods ends within the other. Their starts may differ, as they do in the
// first period of a new meter.
func (p selectedPeriod) divergesFrom(other budget.Period) bool {
	if p.closed && p.Charged == 0 && other.Charged == 0 {
		return false
	}
	endsWithin := func(a, b budget.Period) bool { return b.Start != 0 && b.Start < a.End && a.End < b.End }
	return endsWithin(p.Period, other) || endsWithin(other, p.Period)
}

func (a *meterAudit) warnings() (all []string) {
	for _, p := range a.used {
		advice := p.Mismatch()
		if customers := a.diverged[p]; len(customers.first) > 0 {
			if advice == "" {
				advice = "unless their current periods end together, " + anchorAdvice(p)
			}
			all = append(all, fmt.Sprintf("the meter %s and the budget %s have different periods for %s: %s",
				exportName(p.Meter), exportName(p.Budget), customers, advice))
		} else if advice != "" {
			all = append(all, advice)
		}
	}
	return all[:min(len(all), maxWarnings)]
}

// examples keeps the first distinct texts of a list.
type examples struct {
	first   []string
	hasMore bool
}

func (e *examples) add(text string) {
	const maxExamples = 20
	switch {
	case slices.Contains(e.first, text):
	case len(e.first) == maxExamples:
		e.hasMore = true
	default:
		e.first = append(e.first, text)
	}
}

func (e *examples) String() string {
	text := strings.Join(e.first, "; ")
	if e.hasMore {
		text += "; and others"
	}
	return text
}
