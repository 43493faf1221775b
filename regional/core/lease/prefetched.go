package lease

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// An agent may use prefetched tokens for up to bucket.PrefetchSpan after the region has lost their
// source: its store, or a part of a standing share. The coordinator gives these tokens to others as
// soon as it hears of the loss. So an agent reports the loss only after that time. (For assignments
// the store itself waits: bucket.ErrSettling.)

// Settles returns how long to wait before the next sync, on the store's clock: until nobody uses
// tokens that were prefetched from the previous incarnation. The sync tells the coordinator that the
// previous incarnation has ended. replaced is its ID, empty if this agent has not seen one end.
func Settles(s bucket.State, replaced string) quota.Micros {
	if replaced == "" && s.Ancestors == "" || s.First {
		return 0
	}
	return left(s.Now, s.Since)
}

// confirmed is the configuration that a sync confirms: the adopted one, or the previous one while
// tokens that were prefetched under it may be in use.
func confirmed(s bucket.State) uint64 {
	if s.Prev != 0 && left(s.Now, s.ConfigSince) > 0 {
		return s.Prev
	}
	return s.Config
}

// left is how much of a PrefetchSpan that began at since is left at now, even if the clock steps.
func left(now, since quota.Micros) quota.Micros {
	return min(max(0, since+bucket.PrefetchSpan-now), bucket.PrefetchSpan)
}
