package budget

import "slices"

// digest is the part of a name with some numbers in the hash of the books. Snapshots have that hash, so it
// never changes.
func digest[S ~string](name S, numbers ...int64) uint64 {
	h := uint64(14695981039346656037) // FNV-1a
	for i := range len(name) {
		h = (h ^ uint64(name[i])) * 1099511628211
	}
	for _, n := range numbers {
		h = mix(h, n)
	}
	return h
}

// mix adds a number to a digest, with the finalizer of SplitMix64.
func mix(h uint64, n int64) uint64 {
	h += uint64(n) + 0x9e3779b97f4a7c15
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// later adds numbers to a digest unless all are 0. It is for fields that cluster version 4 does not have, so that a
// state without them keeps its hash.
func later(h uint64, numbers ...int64) uint64 {
	if !slices.ContainsFunc(numbers, func(n int64) bool { return n != 0 }) {
		return h
	}
	for _, n := range numbers {
		h = mix(h, n)
	}
	return h
}
