// Package buckettest has the cases that every implementation of a region's buckets must get right:
// the reference in memory, and the scripts on a real Redis. A case is a list of takes from one
// bucket, with the time of each.
//
// Each case is a mistake that rate limiters are known to make, and asserts the right result. The
// numbers in their names (K12 and so on) only tell them apart.
package buckettest
