package budget

import (
	"hash/maphash"

	"github.com/quorate/quorate/coordinator/quota"
)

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
	return indexSlot{hash: x.hash(at.key), address: at.row*Shards + uint32(at.shard)}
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
	return b.shards[address%Shards].accounts.list[address/Shards]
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

func placeWithoutRow(k quota.Key) place { return place{key: k, shard: uint8(ShardOf(k))} }
