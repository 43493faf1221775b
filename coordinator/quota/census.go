package quota

import (
	"encoding/binary"
	"slices"
	"sort"
)

// A standing share that grows gets no tokens, because a key may have spent them in another region. A census finds out
// which keys have: each region scans its store for records. All other keys then have full buckets everywhere. Package
// ledger says why that keeps the overshoot bound.

// MaxScannedKeys is how many keys the scan of one region may find. They take 1 MB in a KeyFilter.
const MaxScannedKeys = 250_000

// Fingerprint is a 32-bit hash of a key.
type Fingerprint uint32

const fingerprintBytes = 4

// FingerprintOf returns the FNV-1a hash of a key. Fingerprints are stored in the log, so the function must not change.
func FingerprintOf(k Key) Fingerprint {
	const offsetBasis, prime = 2166136261, 16777619
	hash := Fingerprint(offsetBasis)
	for i := range len(k) {
		hash = (hash ^ Fingerprint(k[i])) * prime
	}
	return hash
}

// KeyFilter is an approximate set of keys. Like a Bloom filter it has false positives, but no false negatives: a filter
// of 100,000 keys also seems to have one in 43,000 other keys. It consists of fingerprints in ascending order, each in
// big-endian form.
type KeyFilter string

// NewKeyFilter returns the filter of some fingerprints, which it reorders.
func NewKeyFilter(all []Fingerprint) KeyFilter {
	slices.Sort(all)
	all = slices.Compact(all)
	b := make([]byte, 0, len(all)*fingerprintBytes)
	for _, fingerprint := range all {
		b = binary.BigEndian.AppendUint32(b, uint32(fingerprint))
	}
	return KeyFilter(b)
}

// Len returns the number of fingerprints.
func (f KeyFilter) Len() int { return len(f) / fingerprintBytes }

func (f KeyFilter) at(i int) Fingerprint {
	return Fingerprint(binary.BigEndian.Uint32([]byte(f[i*fingerprintBytes:][:fingerprintBytes])))
}

// Has reports whether the set may have a key with this fingerprint.
func (f KeyFilter) Has(fingerprint Fingerprint) bool {
	i := sort.Search(f.Len(), func(i int) bool { return f.at(i) >= fingerprint })
	return i < f.Len() && f.at(i) == fingerprint
}

// AppendTo appends the filter's fingerprints to all.
func (f KeyFilter) AppendTo(all []Fingerprint) []Fingerprint {
	for i := range f.Len() {
		all = append(all, f.at(i))
	}
	return all
}

// IsValid reports whether a filter from outside is well-formed. Has could miss a key in any other.
func (f KeyFilter) IsValid() bool {
	for i := 1; i < f.Len(); i++ {
		if f.at(i-1) >= f.at(i) {
			return false
		}
	}
	return len(f)%fingerprintBytes == 0
}

// ScanOrder asks an agent to scan its region's store. The zero value asks for nothing.
type ScanOrder struct {
	// ID is different for each attempt.
	ID uint64
	// Config is the oldest configuration that the agent may be using when it begins.
	Config uint64
}

// ScanResult answers the ScanOrder with the same ID.
type ScanResult struct {
	ID uint64
	// Used has the keys that have a record, of the limits whose standing share has shrunk, or grown by a raise.
	Used KeyFilter
	// Since is when the region's standing shares had last changed before the scan, on the store's clock.
	Since Micros
	// Problem says why the scan has failed, in words for an operator. Used and Since are then empty.
	Problem string
}

// Census is the result of the scans of all regions, as one region gets it.
type Census struct {
	// ID is what the agent returns in SyncRequest.Census.
	ID uint64
	// Keep is how many of the latest censuses still matter, this one included. It is 0 if none does.
	Keep int
	// Used has the keys that may have spent tokens which an edit has moved.
	Used KeyFilter
	// Incarnation and Since are those of this region's scan. They are empty if it had no standing shares.
	Incarnation string
	Since       Micros
}
