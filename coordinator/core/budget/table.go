package budget

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// bookedLine is the replicated state of one line: its last batch, and its allowance table.
//
// The books cannot know that an answer has arrived until the line's next batch. So they keep both the current and the
// previous allowances, and the region "holds" the larger. After a cut from 300 to 100, it holds 300 until that batch,
// and only then can the 200 go to another region.
type bookedLine struct {
	last uint64       // the last batch that is booked
	at   quota.Micros // when that was
	// number is that of the last batch, or 0 (numbering.go).
	number uint64
	// hasForeignTable is true while the store may have a table from a leader whose log these books lack. Until the store
	// confirms a whole table, every answer replaces it.
	hasForeignTable bool
	// stale is true if some allowance may exceed what its account has left, as after an edit. A coming batch then rechecks
	// the whole shard.
	stale    bool
	defaults allowances
	perKey   keyAllowances
	erasure  ErasureProgress
	retired  RetiredProgress
	// owes counts down the batches that follow a removal by force. Until it is 0, the store may have a revoked table.
	owes        uint32
	overgranted overgranted
}

// mayHaveInvalidTable reports whether the store may have a revoked or a foreign table, which the books must replace.
func (booked *bookedLine) mayHaveInvalidTable() bool {
	return booked.owes > 0 || booked.hasForeignTable
}

// localPermit is a pseudo-class among the defaults. A line holds it while it may admit local-first requests beyond
// their allowances. It is withdrawn and confirmed like a real default, so the books know whether a region may have
// unbooked usage.
const localPermit = "##local_first"

// allowances holds a line's defaults by class, now and before its last batch.
type allowances struct {
	changeLog
	now map[string]quota.Tokens
}

// changeLog is what defaults and per-key allowances keep besides their present values.
type changeLog struct {
	// before has the previous values of those that the last batch changed, with None for one that it added.
	before map[string]quota.Tokens
	sum    uint64 // of the digests of the present and the previous values
}

// epoch selects the current table, or the one before the last batch.
type epoch bool

const (
	present epoch = false
	before  epoch = true
)

// get returns an allowance, None if there is none.
func (as *allowances) get(name string, e epoch) quota.Tokens {
	if e == before && as.before != nil {
		if n, ok := as.before[name]; ok {
			return n
		}
	}
	if n, ok := as.now[name]; ok {
		return n
	}
	return usage.None
}

// confirm is called when a batch is booked. That confirms the present allowances, so the previous ones no longer count.
func (as *changeLog) confirm() {
	for name, n := range as.before {
		as.sum -= digest(name, 0, int64(n))
	}
	as.before = nil
}

// set changes an allowance, or removes it with None.
func (as *allowances) set(name string, n quota.Tokens) {
	if old := as.get(name, present); old != n {
		as.noteChange(name, old, n)
		storeIn(&as.now, name, n)
	}
}

func (as *changeLog) noteChange(name string, old, n quota.Tokens) {
	if _, ok := as.before[name]; !ok {
		as.setBefore(name, old)
	}
	as.sum += digestOfPresent(name, n) - digestOfPresent(name, old)
}

func digestOfPresent(name string, n quota.Tokens) uint64 {
	if n == usage.None {
		return 0
	}
	return digest(name, 1, int64(n))
}

func (as *changeLog) setBefore(name string, n quota.Tokens) {
	if as.before == nil {
		as.before = map[string]quota.Tokens{}
	}
	as.before[name] = n
	as.sum += digest(name, 0, int64(n))
}

// storeIn sets an allowance in a map that may be nil, or removes it with None.
func storeIn(m *map[string]quota.Tokens, name string, n quota.Tokens) {
	switch {
	case n == usage.None:
		delete(*m, name)
	case *m == nil:
		*m = map[string]quota.Tokens{name: n}
	default:
		(*m)[name] = n
	}
}

// changes returns the new values of the allowances that the last batch changed.
func (as *allowances) changes() []usage.Allowance {
	all := listOf(as.before)
	for i := range all {
		all[i].Tokens = as.get(all[i].Name, present)
	}
	return all
}

func listOf(m map[string]quota.Tokens) (all []usage.Allowance) {
	all = slices.Grow(all, len(m))
	for name, n := range m {
		all = append(all, usage.Allowance{Name: name, Tokens: n})
	}
	sortByName(all)
	return all
}

func sortByName(all []usage.Allowance) {
	slices.SortFunc(all, func(x, y usage.Allowance) int { return strings.Compare(x.Name, y.Name) })
}

// table returns the whole present table.
func (booked *bookedLine) table(s *shard) usage.Table {
	return usage.Table{Defaults: listOf(booked.defaults.now), Exceptions: booked.perKey.list(s)}
}

// allowance returns the per-key allowance of k if there is one, and otherwise the largest default among the classes
// under which the region may count it.
func (booked *bookedLine) allowance(k place, classes []string, e epoch) (n quota.Tokens) {
	if n := booked.perKey.get(k, e); n != usage.None {
		return n
	}
	for _, c := range classes {
		n = max(n, booked.defaults.get(c, e))
	}
	return n
}

// held returns the most that the region may be using of a key.
func (booked *bookedLine) held(k place, classes []string) quota.Tokens {
	if !booked.unconfirmed() {
		return booked.allowance(k, classes, present)
	}
	return max(booked.allowance(k, classes, present), booked.allowance(k, classes, before))
}

// unconfirmed reports whether the last batch has changed the table. The next one confirms that.
func (booked *bookedLine) unconfirmed() bool {
	return len(booked.defaults.before)+len(booked.perKey.before) > 0
}

// column has an allowance for each row of a shard. It stores them less None, so that a new row has none.
type column []quota.Tokens

func (c column) get(row uint32) quota.Tokens {
	if int(row) >= len(c) {
		return usage.None
	}
	return c[row] + usage.None
}

func (c *column) set(row uint32, n quota.Tokens) {
	*c = extendedTo(*c, row)
	(*c)[row] = n - usage.None
}

// keyAllowances holds a line's per-key allowances, now and before its last batch.
type keyAllowances struct {
	changeLog
	// byRow has the allowances of keys with an account. An allowance can outlive its account, as after an erasure, and
	// is then in withoutRow.
	byRow      column
	withoutRow map[string]quota.Tokens
}

// get returns an allowance, None if there is none.
func (as *keyAllowances) get(at place, e epoch) quota.Tokens {
	if e == before && as.before != nil {
		if n, ok := as.before[string(at.key)]; ok {
			return n
		}
	}
	if at.row != 0 {
		return as.byRow.get(at.row)
	}
	if n, ok := as.withoutRow[string(at.key)]; ok {
		return n
	}
	return usage.None
}

// set changes an allowance, or removes it with None.
func (as *keyAllowances) set(at place, n quota.Tokens) {
	if old := as.get(at, present); old != n {
		as.noteChange(string(at.key), old, n)
		as.store(at, n)
	}
}

// store is set without the change log.
func (as *keyAllowances) store(at place, n quota.Tokens) {
	if at.row != 0 {
		as.byRow.set(at.row, n)
	} else {
		storeIn(&as.withoutRow, string(at.key), n)
	}
}

// move follows a key that gets or loses its account.
func (as *keyAllowances) move(from, to place) {
	if n := as.get(from, present); n != usage.None {
		as.store(from, usage.None)
		as.store(to, n)
	}
}

// all yields the present allowances of a line of the shard s, in no particular order.
func (as *keyAllowances) all(s *shard) iter.Seq2[string, quota.Tokens] {
	return func(yield func(string, quota.Tokens) bool) {
		for row := range uint32(len(as.byRow)) {
			if n := as.byRow.get(row); n != usage.None && !yield(string(s.accounts.list[row].key), n) {
				return
			}
		}
		maps.All(as.withoutRow)(yield)
	}
}

// list returns the present allowances, sorted.
func (as *keyAllowances) list(s *shard) (all []usage.Allowance) {
	for name, n := range as.all(s) {
		all = append(all, usage.Allowance{Name: name, Tokens: n})
	}
	sortByName(all)
	return all
}

// changes returns the new values of the allowances that the last batch changed.
func (as *keyAllowances) changes(b *Books) []usage.Allowance {
	all := listOf(as.before)
	for i := range all {
		all[i].Tokens = as.get(b.placeOf(quota.Key(all[i].Name)), present)
	}
	return all
}
