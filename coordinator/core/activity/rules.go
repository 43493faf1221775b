package activity

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// RuleChart is one rule over all its keys. Its Regions have only Admitted and Denied, in requests.
type RuleChart struct {
	ID      string
	Regions []Part
}

// ruleCounts are the requests of one rule, by region.
type ruleCounts map[string]*counts

// sum is that of counts, over all regions.
func (r ruleCounts) sum(n, to int64) (admitted, denied float64) {
	for _, c := range r {
		a, d := c.sum(n, to)
		admitted += a
		denied += d
	}
	return admitted, denied
}

// shadowDenied is that of counts, over all regions.
func (r ruleCounts) shadowDenied(n, to int64) (denied float64) {
	for _, c := range r {
		denied += c.shadowDenied(n, to)
	}
	return denied
}

// countRule adds what a region has decided by a rule in a window that ends now.
func (l *Log) countRule(now, window quota.Micros, from sender, a quota.RuleActivity) {
	r := l.rules[a.Rule]
	if r == nil {
		if len(l.rules) >= maxRules {
			return
		}
		r = ruleCounts{}
		l.rules[a.Rule] = r
	}
	if r[from.region] == nil {
		r[from.region] = newCounts(now)
	}
	from.isShadow = from.isShadow || from.isRuleInShadow(a.Rule)
	r[from.region].addFrom(from, now, window, float64(a.Admitted), float64(a.Denied))
}

// chooseRule selects the rule that the chart shows in place of a key. It stays until another one is clearly busier.
func (l *Log) chooseRule(now quota.Micros) {
	weight := func(id string) float64 {
		admitted, denied := l.rules[id].sum(15, secondOf(now))
		return admitted + denied
	}
	for _, id := range slices.Sorted(maps.Keys(l.rules)) {
		if l.rules[l.busiestRule] == nil || weight(id) > clearlyBusier*weight(l.busiestRule) {
			l.busiestRule = id
		}
	}
}

// ruleChart shows a rule from one second to another. It returns nil if there were no requests.
func (l *Log) ruleChart(id string, from, to int64) *RuleChart {
	r := l.rules[id]
	if r == nil {
		return nil
	}
	c := &RuleChart{ID: id}
	for _, name := range l.names() {
		part := Part{Region: name}
		part.Admitted, part.Denied = r[name].list(from, to)
		c.Regions = append(c.Regions, part)
	}
	return c
}
