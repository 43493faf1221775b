package budget

import (
	"cmp"
	"hash/maphash"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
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

// keyIndex finds the row of a key. It is a hash table with linear probing. Unlike a map, it stores no keys, so it takes
// a third of the memory, and the garbage collector need not scan it.
type keyIndex struct {
	// seed is random, because clients choose keys.
	seed  maphash.Seed
	slots []indexSlot // their number is a power of two, and at least an eighth of them is free
	used  int
}

type indexSlot struct {
	hash uint32
	// address is row*Shards + shard, or 0 in a free slot.
	address uint32
}

func newKeyIndex() keyIndex { return keyIndex{seed: maphash.MakeSeed(), slots: make([]indexSlot, 8)} }

func (x *keyIndex) hash(k quota.Key) uint32 { return uint32(maphash.String(x.seed, string(k))) }

func (x *keyIndex) mask() uint32 { return uint32(len(x.slots) - 1) }

// slot returns the slot at a position, which wraps around.
func (x *keyIndex) slot(i uint32) *indexSlot { return &x.slots[i&x.mask()] }

func (x *keyIndex) slotFor(at place) indexSlot {
	return indexSlot{hash: x.hash(at.key), address: at.row*usage.Shards + uint32(at.shard)}
}

// add lists a key that is not listed.
func (x *keyIndex) add(at place) {
	if x.used >= len(x.slots)/8*7 {
		x.grow()
	}
	x.put(x.slotFor(at))
	x.used++
}

func (x *keyIndex) grow() {
	old := x.slots
	x.slots = make([]indexSlot, 2*len(old))
	for _, s := range old {
		if s.address != 0 {
			x.put(s)
		}
	}
}

func (x *keyIndex) put(s indexSlot) {
	i := s.hash
	for x.slot(i).address != 0 {
		i++
	}
	*x.slot(i) = s
}

// remove deletes a key that is listed. A search ends at a free slot, so each later slot whose search passes the hole
// moves into it.
func (x *keyIndex) remove(at place) {
	s := x.slotFor(at)
	hole := s.hash
	for *x.slot(hole) != s {
		hole++
	}
	for i := hole + 1; x.slot(i).address != 0; i++ {
		if displacement := (i - x.slot(i).hash) & x.mask(); displacement >= i-hole {
			*x.slot(hole) = *x.slot(i)
			hole = i
		}
	}
	*x.slot(hole) = indexSlot{}
	x.used--
}

func (b *Books) accountAt(address uint32) *account {
	return b.shards[address%usage.Shards].accounts.list[address/usage.Shards]
}

// account returns the account of a key, nil if there is none.
func (b *Books) account(k quota.Key) *account {
	hash := b.byKey.hash(k)
	for i := hash; b.byKey.slot(i).address != 0; i++ {
		if s := b.byKey.slot(i); s.hash == hash && b.accountAt(s.address).key == k {
			return b.accountAt(s.address)
		}
	}
	return nil
}

// placeOf returns the place of a key, which need not have an account.
func (b *Books) placeOf(k quota.Key) place {
	if a := b.account(k); a != nil {
		return a.place
	}
	return placeWithoutRow(k)
}

func placeWithoutRow(k quota.Key) place { return place{key: k, shard: uint8(usage.ShardOf(k))} }

// Reading an account misses the processor's cache about ten times, and each miss waits for the one before. Short loops
// over many accounts let these misses overlap. Go has no prefetch instruction, so these functions read a field of each
// cache line. Their results mean nothing, and only keep the compiler from removing the reads. With 100,000 records,
// this saves a quarter of the time that the planner and the books take for a booking.

// prefetchAtOnce is the number of accounts in one loop.
const prefetchAtOnce = 64

// prefetch loads the accounts and allowances of some entries into the processor's cache.
//
//go:noinline
func (b *Books) prefetch(entries []usage.Entry) (sum int) { //nolint:unparam // The result keeps the reads.
	for part := range slices.Chunk(entries, prefetchAtOnce) {
		var hashes [prefetchAtOnce]uint32
		for i := range part {
			hashes[i] = b.byKey.hash(part[i].Key)
		}
		for i := range part {
			sum += int(b.byKey.slot(hashes[i]).address)
		}
		addresses := make([]uint32, 0, prefetchAtOnce)
		for i := range part {
			if address := b.byKey.likelyAddress(hashes[i]); address != 0 {
				addresses = append(addresses, address)
			}
		}
		sum += b.prefetchRows(addresses)
	}
	return sum
}

// prefetchInShard is prefetch for some rows of a shard.
//
//go:noinline
func (b *Books) prefetchInShard(shard int, rows []uint32) int { //nolint:unparam // The result keeps the reads.
	addresses := make([]uint32, 0, prefetchAtOnce)
	for _, row := range rows {
		addresses = append(addresses, row*usage.Shards+uint32(shard))
	}
	return b.prefetchRows(addresses)
}

// likelyAddress returns the address of the first key with a hash, or 0.
func (x *keyIndex) likelyAddress(hash uint32) uint32 {
	i := hash
	for x.slot(i).address != 0 && x.slot(i).hash != hash {
		i++
	}
	return x.slot(i).address
}

func (b *Books) prefetchRows(addresses []uint32) (sum int) {
	accounts := make([]*account, 0, prefetchAtOnce)
	for _, address := range addresses {
		accounts = append(accounts, b.accountAt(address))
		for _, r := range b.regions {
			sum += int(r.lines[address%usage.Shards].perKey.byRow.get(address / usage.Shards))
		}
	}
	for _, a := range accounts {
		sum += len(a.key) + len(a.slots) + int(a.period.Paid) + len(a.timeline) + int(a.changedAt)
	}
	for _, a := range accounts {
		c := a.customerOrZero()
		sum += int(c.Balance) + len(c.Corrections) + int(c.Refused) + len(c.Missing)
		if n := len(a.key); n > 0 {
			sum += int(a.key[0] + a.key[n-1])
		}
		if n := len(a.timeline); n > 0 {
			sum += int(a.timeline[0].From + a.timeline[n-1].To)
		}
	}
	for _, a := range accounts {
		if record := a.customerOrZero().Record; record != nil {
			sum += int(record.Limit) + len(record.TopUps)
		}
	}
	return sum
}
