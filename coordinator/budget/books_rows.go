package budget

import (
	"cmp"
	"hash/maphash"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// Each account has a row in its shard. Lines keep their per-key allowances in columns by that row, and the directory
// lists rows. So a key is stored once, and one lookup finds all that the books know of it. Rows differ between nodes,
// and must never affect the replicated state.

// rows holds the accounts of a shard. Row 0 stands for no account.
type rows struct {
	list   []*account // nil in free rows
	free   []uint32
	sorted sortedRows
}

func (rs *rows) len() int { return max(0, len(rs.list)-1-len(rs.free)) }

// all yields the accounts. As with a map, the order is random, so that tests notice code that depends on it. An account
// that is added meanwhile may or may not be yielded.
func (rs *rows) all(yield func(quota.Key, *account) bool) {
	if rs.len() == 0 {
		return
	}
	n := len(rs.list)
	first := int(maphash.String(maphash.MakeSeed(), "") % uint64(n))
	for i := range n {
		if a := rs.list[(first+i)%n]; a != nil && !yield(a.key, a) {
			return
		}
	}
}

func (rs *rows) keys(yield func(quota.Key) bool) {
	rs.all(func(k quota.Key, _ *account) bool { return yield(k) })
}

// add gives an account its row.
func (rs *rows) add(a *account) {
	a.row = uint32(max(1, len(rs.list)))
	if last := len(rs.free) - 1; last >= 0 {
		a.row = rs.free[last]
		rs.free = rs.free[:last]
	}
	rs.list = extendedTo(rs.list, a.row)
	rs.list[a.row] = a
	if rs.sorted.followsChange() {
		i, _ := rs.search(rs.sorted.rows, a.key)
		rs.sorted.rows = slices.Insert(rs.sorted.rows, i, a.row)
	}
}

func (rs *rows) remove(a *account) {
	if rs.sorted.followsChange() {
		i, _ := rs.search(rs.sorted.rows, a.key)
		rs.sorted.rows = slices.Delete(rs.sorted.rows, i, i+1)
	}
	rs.list[a.row] = nil
	rs.free = append(rs.free, a.row)
	a.row = 0
}

// extendedTo appends zeros to a column until it has a row.
func extendedTo[T any](column []T, row uint32) []T {
	return append(column, make([]T, max(0, int(row)+1-len(column)))...)
}

// sortedRows caches the rows in the order of their keys, so that each page of an export need not sort its shard again.
type sortedRows struct {
	// mu is for readers of the books, which can be concurrent. A writer excludes them.
	mu   sync.Mutex
	rows []uint32 // nil if nothing is cached
	// changes counts the accounts that were added or removed since the last read.
	changes int
}

// followsChange counts a change, and reports whether to apply it to the cache. It drops a cache that nobody reads.
func (s *sortedRows) followsChange() bool {
	const maxUnread = 256
	s.changes++
	if s.changes > maxUnread {
		s.rows = nil
	}
	return s.rows != nil
}

// byKey returns the rows in the order of their keys. The result is valid until an account is added or removed.
func (rs *rows) byKey() []uint32 {
	s := &rs.sorted
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes = 0
	if s.rows != nil {
		return s.rows
	}
	places := make([]place, 0, rs.len())
	for _, a := range rs.all {
		places = append(places, a.place)
	}
	slices.SortFunc(places, func(x, y place) int { return cmp.Compare(x.key, y.key) })
	s.rows = make([]uint32, len(places))
	for i, at := range places {
		s.rows[i] = at.row
	}
	return s.rows
}

// search returns the position of a key among sorted rows.
func (rs *rows) search(sorted []uint32, k quota.Key) (i int, found bool) {
	return slices.BinarySearchFunc(sorted, k, func(row uint32, k quota.Key) int {
		return cmp.Compare(rs.list[row].key, k)
	})
}
