package activity

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// rankedRules is how many rules keep their score from one Tick to the next.
	rankedRules = 4 * maxRules
	// newRulesPerTick is as many rules as there can be.
	newRulesPerTick = 50_000
	// scoreDecay is the part of a score that is left after a Tick. A score below minScore is dropped.
	scoreDecay, minScore = 0.9, 0.01
)

// ruleRanking decides which rules get a history, because that takes a kilobyte for each region.
type ruleRanking struct {
	// scores has the recent requests of each rule, admitted or denied, in all regions.
	scores map[string]float64
	room   quota.Room // for new scores until the next Tick
}

func newRuleRanking() ruleRanking {
	return ruleRanking{scores: map[string]float64{}, room: quota.NewRoom(newRulesPerTick)}
}

func (r *ruleRanking) add(a quota.RuleActivity) {
	if _, known := r.scores[a.Rule]; known || r.room.Take(quota.Key(a.Rule)) {
		r.scores[a.Rule] += float64(a.Admitted) + float64(a.Denied)
	}
}

// sorted returns some rules, the busiest first.
func (r *ruleRanking) sorted(ids []string) []string {
	slices.SortFunc(ids, func(a, b string) int { return cmp.Or(cmp.Compare(r.scores[b], r.scores[a]), cmp.Compare(a, b)) })
	return ids
}

// tick ages the scores, and returns the rules that still have one, the busiest first.
func (r *ruleRanking) tick() []string {
	r.room = quota.NewRoom(newRulesPerTick)
	ids := r.sorted(slices.Collect(maps.Keys(r.scores)))
	for i, id := range ids {
		r.scores[id] *= scoreDecay
		if i >= rankedRules || r.scores[id] < minScore {
			delete(r.scores, id)
		}
	}
	return ids[:len(r.scores)]
}

// keepBusiestRules gives the places of the quietest rules to busier ones that have found no room.
func (l *Log) keepBusiestRules() {
	ranked := l.ranking.tick()
	for _, id := range ranked[:min(len(ranked), maxRules)] {
		if l.rules[id] == nil {
			l.rules[id] = ruleCounts{}
		}
	}
	if len(l.rules) <= maxRules {
		return
	}
	for _, id := range l.ranking.sorted(slices.Collect(maps.Keys(l.rules)))[maxRules:] {
		delete(l.rules, id)
	}
}

// requestsOfRules returns the requests of each rule in the five seconds up to one, admitted or denied.
func (l *Log) requestsOfRules(second int64) map[string]float64 {
	requests := make(map[string]float64, len(l.rules))
	for id, c := range l.rules {
		admitted, denied := c.sum(5, second)
		requests[id] = admitted + denied
	}
	return requests
}
