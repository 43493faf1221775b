package budget

import (
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// renames indexes what regions still hold under the old names of renamed budgets. Those allowances reduce the headroom
// under the new name (rename_reserve.go), and the index lets bookings skip that costly check once they are gone. It is
// derived from Books.moves and the tables, and is not in snapshots.
type renames struct {
	// lineages has the old names of each renamed budget, by its current class.
	lineages map[string]*rules.Lineage
	// inUse is true while some region may enforce rules with an old name.
	inUse bool
	// defaults has, for each old class, the sum of the default allowances that regions hold, unless that is 0.
	defaults map[string]quota.Tokens
	// perKey has the shards in which an old key may have a per-key allowance. It only saves work, so nodes may differ in
	// it.
	perKey usage.Set
	// scannedAt is when one of these shards was last scanned, to see if it can leave the set.
	scannedAt quota.Micros
	cache     renameCache
}

// mayBeHeld reports whether a region may hold an allowance under an old name. Renames are remembered for ever, and must
// not slow bookings down for as long.
func (rs *renames) mayBeHeld() bool {
	return len(rs.lineages) > 0 && (len(rs.defaults) > 0 || rs.perKey != 0)
}

// lineages computes renames.lineages.
func (newestVersion) lineages(b *Books) map[string]*rules.Lineage {
	return b.cfg.Rules.Lineages(b.moves, b.cfg.Older)
}

// indexRenames is called when the moves or the configuration have changed.
func (b *Books) indexRenames() {
	b.renames.cache = newRenameCache()
	b.renames.lineages = b.behaviour.lineages(b)
	b.renames.inUse = slices.ContainsFunc(b.cfg.Older, func(set *rules.Set) bool {
		return slices.ContainsFunc(set.Budgets(), func(c rules.Budget) bool { return b.isOldClass(c.Limit.Class()) })
	})
	b.countOldDefaults()
}

// isOldClass reports whether a class is the old name of a current budget.
func (b *Books) isOldClass(class string) bool { return b.renames.lineages[b.moves.To(class)] != nil }

// followRollout updates the index after a configuration change. When a region has adopted the new names, it makes the
// planner rescan all accounts, to recall that region's old allowances.
func (b *Books) followRollout(was Config) {
	if b.renames.inUse && !slices.Equal(was.UpToDate, b.cfg.UpToDate) {
		b.rescanAll()
	}
	if was.Version != b.cfg.Version || !b.keepsVersion(was) {
		b.renames.perKey = usage.All
	}
	b.indexRenames()
}

// tidyRenames updates the index for the allowances that a command has released. The default of an old class never
// grows.
func (b *Books) tidyRenames(p *Command) {
	rs := &b.renames
	if len(rs.defaults) > 0 {
		b.countOldDefaults()
	}
	if !rs.mayBeHeld() {
		rs.cache = renameCache{}
		return
	}
	if len(p.Bookings) > 0 || len(b.cfg.Older) > 0 || b.lag.Shards != 0 {
		return
	}
	// A tick that closes many accounts is over a hundred commands. A scan in each would stall the log for seconds.
	if b.now/TickEvery == rs.scannedAt/TickEvery {
		return
	}
	rs.scannedAt = b.now
	for shard := range rs.perKey.Each() {
		if !b.hasUncountedPerKey(shard) {
			rs.perKey &^= usage.Only(shard)
		}
		break // one shard for each tick
	}
}

// countOldDefaults computes renames.defaults. An old key can be in another shard than its successor, so each region
// counts with its largest line.
func (b *Books) countOldDefaults() {
	sums := map[string]quota.Tokens{}
	for _, m := range b.moves {
		if !b.isOldClass(m.From) {
			continue
		}
		for _, r := range b.regions {
			if held := r.largestHeldDefault(m.From); held > 0 {
				sums[m.From] = usage.Add(sums[m.From], held)
			}
		}
	}
	if !maps.Equal(sums, b.renames.defaults) {
		b.renames.defaults = sums
		b.rescanAll()
	}
}

func (r *region) largestHeldDefault(class string) (largest quota.Tokens) {
	for i := range r.lines {
		defaults := &r.lines[i].defaults
		largest = max(largest, defaults.get(class, present), defaults.get(class, before))
	}
	return largest
}

// reservedByOldDefaults is oldKeys.reserved for the keys of a budget that have no account.
func (b *Books) reservedByOldDefaults(l *rules.Limit) quota.Tokens {
	lineage := b.renames.lineages[l.Class()]
	if lineage == nil || len(b.renames.defaults) == 0 {
		return 0
	}
	old := oldKeys{surplus: surplusAbove(l.Burst, lineage)}
	for _, name := range lineage.Names {
		old.keys = append(old.keys, oldKey{classes: []string{name.Class}, plans: name.Plans})
	}
	return old.reserved(func(f oldKey) quota.Tokens { return b.renames.defaults[f.classes[0]] })
}

func (b *Books) hasUncountedPerKey(shard int) bool {
	for _, r := range b.regions {
		perKey := &r.lines[shard].perKey
		for _, table := range []iter.Seq2[string, quota.Tokens]{perKey.all(&b.shards[shard]), maps.All(perKey.before)} {
			for name := range table {
				if a := b.account(quota.Key(name)); a == nil || a.limit == nil {
					return true
				}
			}
		}
	}
	return false
}

// inOrderOfChecks iterates over a shard's accounts for a recheck of their allowances. During a rename, grants under a
// customer's old and new keys affect each other, so all nodes need the same order. New keys come first, so that a new
// default does not cut an old key's allowance, which is in use.
func (b *Books) inOrderOfChecks(shard int) iter.Seq2[quota.Key, *account] {
	accounts := &b.shards[shard].accounts
	if !b.renames.mayBeHeld() {
		return accounts.all
	}
	sorted := accounts.byKey()
	return func(yield func(quota.Key, *account) bool) {
		for _, counted := range []bool{true, false} {
			for _, row := range sorted {
				if a := accounts.list[row]; (a.limit != nil) == counted && !yield(a.key, a) {
					return
				}
			}
		}
	}
}

// renameCache remembers translations between old keys and their successors. Each takes several lookups in the rules,
// and a round needs it many times for the same customer. Results depend only on the configuration and the moves, so
// the cache is replaced when these change. The zero value caches nothing.
type renameCache struct {
	successors *memo[quota.Key, quota.Key]
	oldKeys    *memo[keyInLineage, []oldKey]
}

type keyInLineage struct {
	key     quota.Key
	lineage *rules.Lineage
}

func newRenameCache() renameCache {
	return renameCache{new(memo[quota.Key, quota.Key]), new(memo[keyInLineage, []oldKey])}
}

// maxMemo is enough for the few shards that the regions' rounds work on at a time.
const maxMemo = 6 * MaxAccounts / usage.Shards

// memo caches the results of a pure function, and starts again when it is full. A nil memo caches nothing.
type memo[K comparable, V any] struct {
	// mu is for readers of the books, which can be concurrent.
	mu      sync.Mutex
	results map[K]V
}

// get returns compute(k), which the caller must not change.
func (m *memo[K, V]) get(k K, compute func(K) V) V {
	if m == nil {
		return compute(k)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if v, ok := m.results[k]; ok {
		return v
	}
	if m.results == nil {
		m.results = map[K]V{}
	}
	if len(m.results) == maxMemo {
		clear(m.results)
	}
	v := compute(k)
	m.results[k] = v
	return v
}
