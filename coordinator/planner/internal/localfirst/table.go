package localfirst

import (
	"math/bits"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// table finds buckets by their fingerprints, which are hashes already. A Go map would take up to 57 bytes for a key,
// would never shrink, and could not be sampled in the same order in each simulation.
//
// Nothing is deleted in place. A shard is built anew without its full buckets, when it is crowded or its turn has come.
// There are many shards, so that this takes a millisecond at most.
type table struct {
	shards      [shards]shard
	maxPerShard int
	// forgotten counts the buckets that had to go before they were full.
	forgotten int
	// tidied is the number of turns that tidy has given to shards.
	tidied int64
	// fetched means nothing. It keeps the compiler from dropping the reads of fetch.
	fetched quota.Micros
}

// shard is a hash table with linear probing. It always has a free slot, or no slots at all.
type shard struct {
	slots []bucket
	taken int
}

const (
	shards = 256
	// A shard is built with slots for 190 % of its buckets, and is crowded when 80 % of them are taken. So a bucket of
	// 24 bytes takes 30 to 46.
	builtPercent, crowdedPercent = 190, 80
	leastSlots                   = 4
	// tidyTurn is the time between the turns of two shards: each has one in about a minute.
	tidyTurn = quota.Second / 4
	// sampleSize is how many buckets of a shard decide what counts as nearly full.
	sampleSize = 64
	// fetchAhead is how many keys are fetched at a time.
	fetchAhead = 32
)

// fetch reads the first slots of some keys. A large table is not in the processor's cache, and reads that do not depend
// on each other wait for the memory together.
func (t *table) fetch(keys []quota.KeyUse) {
	for _, k := range keys {
		if s := &t.shards[k.Fingerprint%shards]; len(s.slots) > 0 {
			t.fetched += s.slots[s.home(k.Fingerprint)].fullAt
		}
	}
}

// find returns the bucket of a fingerprint, nil if it is full.
func (t *table) find(now quota.Micros, fingerprint uint64) *bucket {
	if b := t.shards[fingerprint%shards].slot(fingerprint); b != nil && b.fullAt > now {
		return b
	}
	return nil
}

// findOrAdd returns the bucket of a fingerprint. The caller must give a new one its fullAt.
func (t *table) findOrAdd(now quota.Micros, fingerprint uint64) *bucket {
	s := &t.shards[fingerprint%shards]
	b := s.slot(fingerprint)
	if b != nil && b.fullAt != 0 {
		return b
	}
	if s.taken >= t.maxPerShard || s.isCrowded() {
		t.makeRoom(now, s)
		b = s.slot(fingerprint)
	}
	s.taken++
	b.fingerprint = fingerprint
	return b
}

// makeRoom builds a shard anew. If it stays close to its largest size, the buckets that are nearly full go, too.
func (t *table) makeRoom(now quota.Micros, s *shard) {
	s.rebuild(now)
	if s.taken < t.maxPerShard-t.maxPerShard/8 {
		return
	}
	before := s.taken
	s.forgetNearlyFull()
	t.forgotten += before - s.taken
}

func (t *table) tidy(now quota.Micros) {
	due := int64(now / tidyTurn)
	for turn := max(t.tidied, due-shards); turn < due; turn++ {
		if s := &t.shards[turn%shards]; s.countAfter(now) < s.taken {
			s.rebuild(now)
		}
	}
	t.tidied = due
}

func (t *table) len() (n int) {
	for i := range t.shards {
		n += t.shards[i].taken
	}
	return n
}

// slot returns the bucket of a fingerprint, or the free slot for it. It returns nil if there are no slots.
func (s *shard) slot(fingerprint uint64) *bucket {
	n := uint64(len(s.slots))
	if n == 0 {
		return nil
	}
	i := s.home(fingerprint)
	for s.slots[i].fullAt != 0 && s.slots[i].fingerprint != fingerprint {
		if i++; i == n {
			i = 0
		}
	}
	return &s.slots[i]
}

// home returns the first slot that a fingerprint may be in.
func (s *shard) home(fingerprint uint64) uint64 {
	i, _ := bits.Mul64(fingerprint, uint64(len(s.slots)))
	return i
}

// isCrowded reports whether one more bucket would be too many for the slots.
func (s *shard) isCrowded() bool { return (s.taken+1)*100 > len(s.slots)*crowdedPercent }

// countAfter returns the number of buckets that are not full at a time.
func (s *shard) countAfter(t quota.Micros) (n int) {
	for i := range s.slots {
		if s.slots[i].fullAt > t {
			n++
		}
	}
	return n
}

// rebuild keeps the buckets that are not full at a time, with room for more.
func (s *shard) rebuild(t quota.Micros) {
	old := s.slots
	s.taken = s.countAfter(t)
	s.slots = make([]bucket, max(leastSlots, s.taken*builtPercent/100))
	for _, b := range old {
		if b.fullAt > t {
			*s.slot(b.fingerprint) = b
		}
	}
}

// forgetNearlyFull forgets about a quarter of the buckets, and at least one: those that are full first.
func (s *shard) forgetNearlyFull() {
	var sample []quota.Micros
	for i := 0; i < len(s.slots) && len(sample) < sampleSize; i++ {
		if at := s.slots[i].fullAt; at != 0 {
			sample = append(sample, at)
		}
	}
	slices.Sort(sample)
	s.rebuild(sample[len(sample)/4])
}
