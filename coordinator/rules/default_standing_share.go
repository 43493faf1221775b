package rules

import "github.com/quorate/quorate/coordinator/quota"

const (
	// DefaultStanding is the default standing_share of token and leaky buckets, in parts per
	// million. It can be large, because other regions can use a share while it sleeps.
	DefaultStanding = 900_000
	// DefaultWindowStanding is the default standing_share of fixed and sliding windows. It is
	// small, because other regions cannot use these shares.
	DefaultWindowStanding = 100_000
	// fillsSoon is how long a bucket may take to fill, so that a single region has all of it by default. Of slower
	// ones the coordinators keep their part. Otherwise a Redis that loses its data would leave customers nothing for
	// a long time.
	fillsSoon = 60 * quota.Second
)
