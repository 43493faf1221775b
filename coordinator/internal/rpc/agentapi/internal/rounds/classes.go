package rounds

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// shortClassList is the longest list that is always sent in full, because a digest would be no shorter.
	shortClassList = 2
	// maxCachedClasses bounds ClassLists to 8 MiB. That holds a different list of 20,000 classes for each shard.
	maxCachedClasses = 2 << 20
	// maxClassLists bounds the number of lists, so that those of old rules are eventually evicted.
	maxClassLists = 256
)

// ClassLists caches the lists of classes (budget ids) that this node has sent in marks, so that both sides can send
// digests instead. Every batch and answer carries such a list, with four bytes per local-first budget, used or not.
//
// A list may be evicted at any time. The agent then retries its request with full lists.
type ClassLists struct {
	mu       sync.Mutex
	byDigest map[uint64][]uint32
	classes  int // total length of the cached lists
}

// Expand replaces the digests in a request's batches with their lists. It returns false on a cache miss.
func (c *ClassLists) Expand(req *quoratev1.BookRequest) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, b := range req.GetBatches() {
		digest := b.GetMark().GetClassesDigest()
		if digest == 0 {
			continue
		}
		classes, ok := c.byDigest[digest]
		if !ok {
			return false
		}
		b.Mark.Classes = classes
	}
	return true
}

// Shorten adds digests to the marks of a response, and omits the lists whose digests the agent sent.
func (c *ClassLists) Shorten(req *quoratev1.BookRequest, resp *quoratev1.BookResponse) {
	known := slices.Clip(req.GetKnownClassesDigests())
	for _, b := range req.GetBatches() {
		known = append(known, b.GetMark().GetClassesDigest())
	}
	var previous []uint32
	var digest uint64
	for _, a := range slices.Concat(resp.GetAnswers(), resp.GetLookups()) {
		classes := a.GetMark().GetClasses()
		if len(classes) <= shortClassList {
			continue
		}
		if !slices.Equal(classes, previous) { // most lines have the same list
			previous = classes
			digest = c.add(classes)
		}
		a.Mark.ClassesDigest = digest
		if slices.Contains(known, digest) {
			a.Mark.Classes = nil
		}
	}
}

// add caches a list, which must not change afterwards, and returns its digest.
func (c *ClassLists) add(classes []uint32) uint64 {
	digest := digestOfClasses(classes)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.byDigest[digest]; ok {
		return digest
	}
	isFull := len(c.byDigest) == maxClassLists || c.classes+len(classes) > maxCachedClasses
	if c.byDigest == nil || isFull {
		c.byDigest = map[uint64][]uint32{}
		c.classes = 0
	}
	c.byDigest[digest] = classes
	c.classes += len(classes)
	return digest
}

// digestOfClasses returns a non-zero digest. The hash is cryptographic, because a response can echo a list chosen by an
// agent.
func digestOfClasses(classes []uint32) uint64 {
	encoded := make([]byte, 0, 4*len(classes))
	for _, id := range classes {
		encoded = binary.LittleEndian.AppendUint32(encoded, id)
	}
	sum := sha256.Sum256(encoded)
	return max(1, binary.LittleEndian.Uint64(sum[:]))
}
