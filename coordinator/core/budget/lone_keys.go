package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A lone key is the only key that its rule matches, as with a rule for customer=ann. If an edit removes that rule, the
// key joins a general one. A region can learn of the edit before its next batch, and would then serve the key from the
// general rule's default allowance.
//
// That can be too much. Say that ann's limit is 100, and the general limit of 9,000 gives each region a default of
// 1,000. If the same edit lowers the general limit to 50, ann gets 1,000, which neither of her limits allows. So a line
// always has a per-key allowance for a lone key, unless no default that the key could get is larger than its own.

// loneKeys returns the lone keys of a shard.
func (b *Books) loneKeys(shard int) (keys []quota.Key) {
	for _, c := range b.cfg.Rules.Budgets() {
		if c.Only != "" && usage.ShardOf(c.Only) == shard {
			keys = append(keys, c.Only)
		}
	}
	return keys
}

// couldGetLargerDefault reports whether class is that of a lone key, and the line has a larger default for a class
// that the key could join.
func (b *Books) couldGetLargerDefault(booked *bookedLine, class string) bool {
	if b.classes[class].Only == "" {
		return false
	}
	own := max(0, booked.defaults.get(class, present))
	for other, n := range booked.defaults.now {
		if n > own && other != localPermit && b.classes[other].Only == "" {
			return true
		}
	}
	return false
}

// needsPerKey reports whether a key must have a per-key allowance, although its own default would do. largest is the
// largest default among the key's classes, and headroom the most that the line may be granted.
func (newestVersion) needsPerKey(b *Books, booked *bookedLine, class string, largest, headroom quota.Tokens) bool {
	return largest > headroom || b.couldGetLargerDefault(booked, class)
}

// lacksLoneCap reports whether a line has no per-key allowance for a lone key that needs one.
func (b *Books) lacksLoneCap(booked *bookedLine, k quota.Key) bool {
	hasPerKey := booked.perKey.get(b.placeOf(k), present) != usage.None
	return !hasPerKey && b.couldGetLargerDefault(booked, b.limitOf(k).Class())
}

// capLoneKeys gives the lone keys of a line the per-key allowances that they need. It follows setDefaults.
func (newestVersion) capLoneKeys(b *Books, r *region, bk *Booking, _ bool) {
	booked := &r.lines[bk.Shard]
	if len(booked.defaults.before) == 0 && !booked.stale {
		return // neither the defaults nor the rules have changed
	}
	for _, k := range b.loneKeys(bk.Shard) {
		if b.lacksLoneCap(booked, k) {
			b.allow(r, k, b.open(k), usage.None)
		}
	}
}

// requireLoneCaps marks the lines stale that lack the per-key allowance of a lone key, so that their next batch gets
// it. It follows each new configuration.
func (newestVersion) requireLoneCaps(b *Books) {
	for _, c := range b.cfg.Rules.Budgets() {
		if c.Only == "" {
			continue
		}
		for _, r := range b.regions {
			if booked := &r.lines[usage.ShardOf(c.Only)]; b.lacksLoneCap(booked, c.Only) {
				booked.markStale()
			}
		}
	}
}
