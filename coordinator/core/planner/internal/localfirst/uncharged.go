package localfirst

import "github.com/quorate/quorate/coordinator/quota"

// What an agent admits from memory counts for other regions at once. But the agent also charges it to its own store
// when that recovers. If another agent had lowered the store for the same usage before, the client would pay twice. So
// that usage is also summed in a bucket of its own, which the answers to its region leave out for as long as the store
// may lack it.

// Store says whether the sender of a report reaches its region's store, and what the store lacks.
type Store int

const (
	// StoreCurrent has been charged with all that the region has admitted.
	StoreCurrent Store = iota
	// StoreBehind answers the sender, but agents may still have to charge it.
	StoreBehind
	// StoreAway does not answer the sender, which has admitted the reported usage from memory.
	StoreAway
)

// unchargedFingerprint returns the id of the bucket for what a region has admitted of a key from memory.
func unchargedFingerprint(by region, key uint64) uint64 {
	const goldenRatio = 0x9e3779b97f4a7c15 // spreads the small region numbers over all bits
	return key ^ uint64(by)*goldenRatio
}

// addUncharged notes usage that a region has admitted from memory.
func (c *Buckets) addUncharged(now quota.Micros, by region, use quota.KeyUse, isFresh bool) {
	use.Fingerprint = unchargedFingerprint(by, use.Fingerprint)
	if b := c.bucketFor(now, use, isFresh); b != nil {
		b.add(now, by, use)
	}
}

// uncharged returns the refill time of what a region has admitted of a key from memory, less the refill since.
func (c *Buckets) uncharged(now quota.Micros, by region, key uint64) quota.Micros {
	b := c.table.find(now, unchargedFingerprint(by, key))
	if b == nil {
		return 0
	}
	return b.fullAt - now
}
