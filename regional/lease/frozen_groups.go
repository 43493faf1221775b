package lease

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file is frozen: it is kept for clusters before quota.StrictVersion. Their groups have no order, so a key gets
// the most cautious growth of its limit and of all groups that have it.

// addOrigin records the growth of keys that the previous configuration counted by the same limit, or by none. Those
// that were in a group of that limit stay in a group.
func (t *growthTrace) addOrigin(o rules.Origin) {
	a := t.adoption
	if o.OldLimit == nil {
		t.add(o, o.Keys, a.grewFromNothing())
		return
	}
	share := o.Limit.StandingShare(a.Region, a.Shares)
	was := o.OldLimit.StandingShare(a.Region, a.prev.shares)
	old := a.history.ofLimit(o.OldRule, o.OldLimit)
	t.add(o, o.Keys, a.grew(share, was, old.of(string(o.Keys))))
	for _, group := range old.Groups {
		if keys, overlaps := group.Keys.Within(o.Keys); overlaps && keys != o.Keys {
			t.add(o, keys, a.grew(share, was, group.Growth))
		}
	}
}

// add records the growth of some or all keys of an origin.
func (t *growthTrace) add(o rules.Origin, keys rules.KeyGroup, g growth) {
	lg := t.limits[o.Limit]
	switch {
	case keys == o.Keys && !o.Partial:
		lg.Rest = lg.Rest.or(g)
	case !t.addSingle(string(keys)):
		lg.Groups = append(lg.Groups, groupGrowth{keys, g})
	}
	t.limits[o.Limit] = lg
}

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

// expire drops the groups that are full again. refilled is a cutoff: shares that grew at or before it have had time to
// refill. The other groups become at least as cautious as Rest, because a group can have keys that did not move.
func (lg *limitGrowth) expire(refilled quota.Micros) {
	var kept []groupGrowth
	index := map[rules.KeyGroup]int{}
	for _, group := range lg.Groups {
		if group.Growth.At <= max(refilled, 0) || group.Growth == lg.Rest {
			continue
		}
		if lg.Rest.At > refilled {
			group.Growth = group.Growth.or(lg.Rest)
		}
		if i, repeated := index[group.Keys]; repeated {
			kept[i].Growth = kept[i].Growth.or(group.Growth)
			continue
		}
		index[group.Keys] = len(kept)
		kept = append(kept, group)
	}
	lg.Groups = kept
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
