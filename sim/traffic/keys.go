package traffic

import (
	"cmp"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// appendIdentity appends whose requests a rule counts: the key of its buckets, without the limit.
func appendIdentity(dst []byte, r *rules.Rule, domain string, entries []rules.Entry) []byte {
	noLimit := len(r.Limits)
	return r.AppendKey(dst, domain, r.FoldedPaths(entries), noLimit, rules.Window{})
}

// hit is a key with denied requests.
type hit struct {
	denied int
	// worst is the minute with the most denials, and present the latest minute with any.
	worst, present minute
}

type minute struct {
	at     quota.Micros
	denied int
}

// hits has the keys with the most denied requests. If there are too many keys, it drops those with the
// fewest denials.
type hits struct {
	keys    map[string]*hit
	dropped int
	total   tallies
}

// maxHits is how many keys with denials are remembered.
const maxHits = 100_000

func newHits() *hits { return &hits{keys: map[string]*hit{}} }

func (h *hits) deny(at quota.Micros, key []byte) {
	one := h.keys[string(key)]
	if one == nil {
		if len(h.keys) >= maxHits {
			h.shrink()
		}
		one = &hit{}
		h.keys[string(key)] = one
	}
	one.denied++
	if begin := at / (60 * quota.Second) * 60 * quota.Second; one.present.at != begin {
		one.present = minute{at: begin}
	}
	if one.present.denied++; one.present.denied > one.worst.denied {
		one.worst = one.present
	}
}

// sorted returns all keys, the one with the most denials first.
func (h *hits) sorted() []string {
	return slices.SortedFunc(maps.Keys(h.keys), func(a, b string) int {
		return cmp.Or(h.keys[b].denied-h.keys[a].denied, cmp.Compare(a, b))
	})
}

func (h *hits) shrink() {
	for _, key := range h.sorted()[maxHits/2:] {
		delete(h.keys, key)
		h.dropped++
	}
}

// tallies count the requests of each key in fixed memory (a count-min sketch). With up to about a
// million keys the counts are exact. With more they can be a little too high.
type tallies [4][1 << 20]uint32

// cells returns the counters of a key, one in each row.
func (t *tallies) cells(key []byte) (all [4]*uint32) {
	sum := xxhash.Sum64(key)
	step := sum>>32 | 1
	for row := range t {
		all[row] = &t[row][sum%uint64(len(t[row]))]
		sum += step
	}
	return all
}

// add counts a request. It raises only the smallest counters, because the others are too high.
func (t *tallies) add(key []byte) {
	cells := t.cells(key)
	least := t.of(key)
	for _, c := range cells {
		if *c == least {
			*c++
		}
	}
}

// of returns the number of requests of a key.
func (t *tallies) of(key []byte) uint32 {
	cells := t.cells(key)
	return min(*cells[0], *cells[1], *cells[2], *cells[3])
}
