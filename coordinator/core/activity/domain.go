package activity

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// coversKey reports whether the answer may show a key.
func (q Question) coversKey(k quota.Key) bool { return q.Domain == "" || isInDomain(k, q.Domain) }

// coveredDomains returns those of some domains that the answer may show.
func (q Question) coveredDomains(all []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(domain string) bool { return q.Domain != "" && domain != q.Domain })
}

func isInDomain(k quota.Key, domain string) bool {
	id, err := rules.DecodeBudgetKey(k)
	return err == nil && id.Domain == domain
}

// coversRule reports whether the answer may show a rule.
func (q Question) coversRule(id string) bool {
	return q.Domain == "" || rules.IsInDomain(id, q.Domain)
}

// keyToChart is charted within the question's domain. If the cluster's busiest key is in another domain, the chart
// shows the domain's busiest key of the last minute.
func (l *Log) keyToChart(now quota.Micros, q Question) *entry {
	if q.Key != "" && !q.coversKey(q.Key) {
		return nil
	}
	if e := l.charted(now, q.Key); e == nil || q.coversKey(e.key) {
		return e
	}
	var busiest *entry
	var maximum float64
	for _, e := range l.sorted(now, Asked) {
		admitted, denied := e.sum(60, secondOf(now))
		if admitted+denied > maximum && q.coversKey(e.key) {
			busiest = e
			maximum = admitted + denied
		}
	}
	return busiest
}

// ruleToChart returns the busiest rule within the question's domain, or "" if it had no requests.
func (l *Log) ruleToChart(now quota.Micros, q Question) string {
	if q.coversRule(l.busiestRule) {
		return l.busiestRule
	}
	var busiest string
	var maximum float64
	for _, id := range slices.Sorted(maps.Keys(l.rules)) {
		admitted, denied := l.rules[id].sum(60, secondOf(now))
		if admitted+denied > maximum && q.coversRule(id) {
			busiest = id
			maximum = admitted + denied
		}
	}
	return busiest
}
