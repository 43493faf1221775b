package budget

import (
	"iter"
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// column has an allowance for each row of a shard. It stores them less None, so that a new row has none.
type column []quota.Tokens

func (c column) get(row uint32) quota.Tokens {
	if int(row) >= len(c) {
		return None
	}
	return c[row] + None
}

func (c *column) set(row uint32, n quota.Tokens) {
	*c = extendedTo(*c, row)
	(*c)[row] = n - None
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
	return None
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
	if n := as.get(from, present); n != None {
		as.store(from, None)
		as.store(to, n)
	}
}

// all yields the present allowances of a line of the shard s, in no particular order.
func (as *keyAllowances) all(s *shard) iter.Seq2[string, quota.Tokens] {
	return func(yield func(string, quota.Tokens) bool) {
		for row := range uint32(len(as.byRow)) {
			if n := as.byRow.get(row); n != None && !yield(string(s.accounts.list[row].key), n) {
				return
			}
		}
		maps.All(as.withoutRow)(yield)
	}
}

// list returns the present allowances, sorted.
func (as *keyAllowances) list(s *shard) (all []Allowance) {
	for name, n := range as.all(s) {
		all = append(all, Allowance{name, n})
	}
	sortByName(all)
	return all
}

// changes returns the new values of the allowances that the last batch changed.
func (as *keyAllowances) changes(b *Books) []Allowance {
	all := listOf(as.before)
	for i := range all {
		all[i].Tokens = as.get(b.placeOf(quota.Key(all[i].Name)), present)
	}
	return all
}
