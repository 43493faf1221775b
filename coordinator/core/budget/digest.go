package budget

import "slices"

// digest hashes a name and some numbers. The books add up the digests of their parts, so that they can update their
// checksum incrementally, and also derive stable ids from digests. Both are stored, so neither this function nor the
// strings passed to it may ever change. It is not cryptographic.
//
// The first number is added to the unmixed hash of the name. So to combine two names, pass digest(other, 0), which is
// mixed. With digest(other), differences in their last characters can cancel.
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

// mixUnlessZero mixes numbers into a digest unless all are 0. Use it for fields added after cluster version 4, so that
// an older snapshot, in which they are 0, keeps its hash.
func mixUnlessZero(h uint64, numbers ...int64) uint64 {
	if !slices.ContainsFunc(numbers, func(n int64) bool { return n != 0 }) {
		return h
	}
	for _, n := range numbers {
		h = mix(h, n)
	}
	return h
}
