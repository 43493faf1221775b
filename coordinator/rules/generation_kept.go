package rules

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Say the general rule has generation 7, because its enforcement once changed, and a tenant's override has 0. When the
// override is removed, the tenant's keys must stay at 0, or their counters would reset. So the general rule pins them.

// pinMark begins the quota.Generation.Keys of a pin. No key begins with it.
const pinMark = "="

// GenerationsAt is GenerationsAfter for a cluster version. From quota.StrictVersion on, a key that moves to another
// rule keeps its generation even if that rule has a higher one.
func (s *Set) GenerationsAt(
	cluster quota.ClusterVersion, old *Set, before quota.Generations, version uint64,
) quota.Generations {
	if !pinsGenerations(cluster) {
		return s.GenerationsAfter(old, before, version)
	}
	groups := map[*Limit][]inheritedKeys{}
	complete := traceKeys(s, old, func(r, oldRule *Rule, keys tracedKeys) {
		for l := range r.rates {
			var from generation
			switch was := oldRule.equivalentRate(l); {
			case was == nil:
				from.number = before.Unused
			case was.Enforcement != l.Enforcement:
				from.number = version
			default:
				from = was.generation
			}
			moved := oldRule == nil || oldRule.ID != r.ID
			groups[l] = append(groups[l], inheritedKeys{from.cases().Within(KeySet(keys.pattern)), moved})
		}
	})
	after := quota.Generations{Unused: before.Unused}
	if !complete || old.losesKeysTo(s) {
		after.Unused = version
	}
	for r, l := range s.rates {
		cases := KeyCases[uint64]{{Value: version}}
		if complete {
			cases = boundedGenerations(groups[l], version)
		}
		if cases.Default() == version {
			after.Unused = version
		}
		after.Rates = appendGenerations(after.Rates, r, l, cases)
	}
	return after
}

// inheritedKeys has the generations of the keys that a limit gets from one old rule.
type inheritedKeys struct {
	generations KeyCases[uint64]
	moved       bool // the old rule is not the limit's own
}

// boundedGenerations joins the groups of one limit. If that takes too many pins, the keys that move with this edit are
// reset, and if that is not enough, all keys are.
func boundedGenerations(groups []inheritedKeys, version uint64) KeyCases[uint64] {
	general := groups[len(groups)-1].generations.Default()
	for _, leastIfMoved := range []uint64{0, general} {
		var all KeyCases[uint64]
		for _, group := range groups {
			for _, c := range group.generations {
				if group.moved {
					c.Value = max(c.Value, leastIfMoved)
				}
				all = append(all, c)
			}
		}
		all = all.Simplified()
		if len(all.Exceptions()) <= maxGenerationExceptions {
			return all
		}
	}
	return KeyCases[uint64]{{Value: version}}
}

func appendGenerations(all []quota.Generation, r *Rule, l *Limit, cases KeyCases[uint64]) []quota.Generation {
	if number := cases.Default(); number > 0 {
		all = append(all, quota.Generation{Rule: r.ID, Limit: l.Name, Number: number})
	}
	for _, pin := range cases.Exceptions() {
		all = append(all, quota.Generation{Rule: r.ID, Limit: l.Name, Keys: pinMark + string(pin.Keys), Number: pin.Value})
	}
	return all
}

// cases returns the generations in the order in which they apply.
func (g *generation) cases() KeyCases[uint64] {
	all := slices.Clone(g.pins)
	for _, exception := range g.exceptions {
		all = append(all, KeyCase[uint64]{KeySet(exception.keys.text), exception.number})
	}
	highestFirst := func(a, b KeyCase[uint64]) int { return cmp.Compare(b.Value, a.Value) }
	slices.SortStableFunc(all[len(g.pins):], highestFirst)
	return append(all, KeyCase[uint64]{Value: g.number})
}
