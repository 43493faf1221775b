package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// costTiming is the `costs` setting of a document or limit: whether requests report their cost before or after the work
// is done. It is empty if unset.
type costTiming string

const (
	costsBefore costTiming = "before"
	costsAfter  costTiming = "after"
)

var costsNames = []string{string(costsBefore), string(costsAfter)}

// CostsAfter reports whether the limit has `costs: after`: a cost above one hit is for work that is already done, and
// is charged even if its request is denied. `costs: before` sets AsksFirst.
func (l *Limit) CostsAfter() bool { return l.costs == costsAfter }

// LateDebt is SpentDebt for a cost that is declared as spent: max_debt if there is one. Otherwise it is unlimited for a
// budget, and for a sliding window, which the whole cost leaves after one period. For any other rate limit, it is the
// requests of one period.
func (l *Limit) LateDebt() quota.Tokens {
	switch {
	case l.MaxDebt > 0:
		return l.MaxDebt
	case l.IsBudget(), l.Window > 0:
		return quota.MaxTokens
	}
	return quota.Whole(uint64(l.RequestsPerUnit))
}

// Bills reports whether the rule's usage is meant for an invoice or a balance: it has a meter, or a budget with
// `overage`, `prepaid` or `counter`. xDS has no fields for these. It is for quorate's own use.
func (r *Rule) Bills() bool {
	for i := range r.Limits {
		if l := &r.Limits[i]; l.NeverDenies() || l.prepaid || l.Counter != "" {
			return true
		}
	}
	return false
}

// costs parses the `costs` field.
func (b *builder) costs(fields strictyaml.Fields) costTiming {
	if i, ok := b.since(quota.TeamsVersion, fields.Get("costs")).Word(costsNames, false); ok {
		return costTiming(costsNames[i])
	}
	return ""
}

// chooseCosts applies the limit's `costs` setting. It falls back to the document's, unless that contradicts `settle`. q
// is the limit's `quota` block.
func (b *builder) chooseCosts(l *Limit, q strictyaml.Fields) {
	switch explicit := b.costs(q); {
	case l.contradicts(explicit):
		f := q.Get("costs")
		f.Problem("`costs: %s` contradicts `settle: %t`; remove one of them", explicit, l.Settle)
	case explicit != "":
		l.setCosts(explicit)
	case !l.contradicts(b.documentCosts):
		l.setCosts(b.documentCosts)
	}
}

func (l *Limit) contradicts(c costTiming) bool {
	return c == costsBefore && l.Settle || c == costsAfter && l.AsksFirst
}

func (l *Limit) setCosts(c costTiming) {
	l.costs = c
	l.AsksFirst = l.AsksFirst || c == costsBefore
}
