package rules

import "github.com/quorate/quorate/coordinator/quota"

const (
	// DefaultStanding is the default standing_share of token and leaky buckets, in parts per million. It can be large
	// because other regions can borrow an idle share.
	DefaultStanding = 900_000
	// DefaultWindowStanding is the default standing_share of fixed and sliding windows. It is
	// small, because other regions cannot use these shares.
	DefaultWindowStanding = 100_000
	// fillsSoon is the longest refill time at which a lone region gets the entire bucket by default. For slower buckets
	// the coordinators keep a reserve, so that Redis data loss does not lock customers out for long.
	fillsSoon = 60 * quota.Second
)
