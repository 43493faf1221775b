package lease

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
)

// This file is frozen: it is kept for clusters before quota.StrictVersion. Their groups have no order, so a key gets
// the most cautious growth of its limit and of all groups that have it.

// or returns a growth that is safe for a share that had either g or other: the later time, and the larger missing part.
// If one lacked a half at 10:00, and the other a quarter at 10:05, the result lacks a half at 10:05.
func (g growth) or(other growth) growth {
	if g == other || other.At == 0 {
		return g
	}
	if g.At == 0 {
		return other
	}
	either := growth{At: max(g.At, other.At), Lacks: g.Lacks, Of: g.Of}
	either.lack(other.Of-other.Lacks, other.Of)
	return either
}

// groupsAsCases converts the groups of a record from before the upgrade, for some of its keys.
func (lg limitGrowth) groupsAsCases(keys rules.KeySet) (cases rules.KeyCases[growth]) {
	for _, group := range lg.Groups {
		alone := rules.KeyCases[bool]{{Keys: rules.KeySet(group.Keys), Value: true}, {}}
		if both := alone.Within(keys)[0]; both.Value {
			cases = append(cases, rules.KeyCase[growth]{Keys: both.Keys, Value: lg.ofOverlapping(group)})
		}
	}
	slices.SortStableFunc(cases, func(a, b rules.KeyCase[growth]) int { return cmp.Compare(b.Value.At, a.Value.At) })
	return append(cases, rules.KeyCase[growth]{Value: lg.Rest}).Within(keys)
}

// ofOverlapping returns a growth that is safe for the keys of a group that are in no younger one.
func (lg limitGrowth) ofOverlapping(group groupGrowth) growth {
	g := group.Growth
	for _, other := range lg.Groups {
		if _, overlaps := other.Keys.Within(group.Keys); overlaps && other.Growth.At <= g.At {
			g = g.or(other.Growth)
		}
	}
	return g
}
