package budget

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A budget with more than MaxAccounts accounts loses those that matter least, with their usage. This file chooses them,
// and records the loss for the export.

// evictee is an account that may be evicted.
type evictee struct {
	key quota.Key
	// recent is 1 if it has usage in the running or the last closed period, and otherwise 0.
	recent  int
	used    quota.Tokens // including all closed periods
	changed quota.Micros
}

func newEvictee(u Usage) evictee {
	e := evictee{key: u.Key, used: u.Used, changed: u.Changed}
	var lastClosed quota.Tokens
	for _, p := range u.Customer.Closed {
		e.used = usage.Add(e.used, p.Charged)
		lastClosed = p.Charged
	}
	if u.Used > 0 || u.Running.Charged > 0 || lastClosed > 0 {
		e.recent = 1
	}
	return e
}

// smallest returns the n accounts of a class to evict: first those without recent usage, and then those with the least.
// Among equals it picks the newest, which are likelier to belong to a flood. It skips accounts with records.
func smallest(b *Books, shard int, class string, n int) (keys []quota.Key) {
	var all []evictee
	for u := range b.Usages(shard) {
		if u.Counted.Class() == class && mayForget(b, b.account(u.Key)) {
			all = append(all, newEvictee(u))
		}
	}
	slices.SortFunc(all, func(x, y evictee) int {
		return cmp.Or(
			cmp.Compare(x.recent, y.recent), cmp.Compare(x.used, y.used),
			cmp.Compare(y.changed, x.changed), cmp.Compare(x.key, y.key),
		)
	})
	for _, e := range all[:min(n, len(all))] {
		keys = append(keys, e.key)
	}
	return keys
}

// evictedPrefix begins the pseudo-region of an Absence that records an eviction. The budget's class follows it.
const evictedPrefix = "evicted "

// EvictedClass returns the class of the budget, if the absence records that some of its accounts were evicted.
func (x Absence) EvictedClass() (class string, ok bool) {
	return strings.CutPrefix(x.Region, evictedPrefix)
}

// evictionLosses returns one loss for each class of some keys that are evicted now. It begins with the oldest period
// in which they have usage.
func evictionLosses(b *Books, keys []quota.Key, now quota.Micros) (all []Absence) {
	since := map[string]quota.Micros{}
	for _, k := range keys {
		u := b.Usage(k)
		for _, p := range append(slices.Clip(u.Customer.Closed), u.Period()) {
			if class := u.Counted.Class(); p.Charged > 0 {
				since[class] = min(cmp.Or(since[class], now), cmp.Or(p.Start, now))
			}
		}
	}
	for _, class := range slices.Sorted(maps.Keys(since)) {
		all = append(all, Absence{At: since[class], Region: evictedPrefix + class, Until: now, Dropped: true})
	}
	return all
}
