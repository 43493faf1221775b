// Package hitters finds an agent's heavy hitters in bounded memory: the keys that ask for most, and those that are
// denied most.
//
// It is the Misra-Gries summary with two weights for each key, decremented in batches. A key that has more than 1/64
// of either weight of its shard is never dropped; over all shards that is about one token in a thousand. Counts are
// exact from when a key was last added, so they are never too high. Weights fade over several reports, so that a slow,
// steady client stands out among many that come only once.
package hitters

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	shardCount = 16
	// reportedKeys is how many keys a report has at most by each of its three rankings.
	reportedKeys = 64
	// maxKeyBytes is the length of the longest key that is counted.
	maxKeyBytes = 2048
	// maxAge is how long an idle key is remembered, and how long a count may wait for a report.
	maxAge = 10 * time.Second
)

// Sketch counts decisions by key. It is safe for concurrent use.
type Sketch struct {
	seed   maphash.Seed
	shards [shardCount]shard
}

// New returns an empty Sketch.
func New() *Sketch {
	s := &Sketch{seed: maphash.MakeSeed()}
	for i := range s.shards {
		s.shards[i].index = map[quota.Key]int{}
	}
	return s
}

// Add counts one decision. now is a monotonic clock.
func (s *Sketch) Add(now time.Duration, u *quota.Usage) {
	if len(u.Key) <= maxKeyBytes {
		s.shards[maphash.String(s.seed, string(u.Key))%shardCount].add(now, u)
	}
}

// Report returns what the heavy hitters have asked for since the last report. The counts of other keys are dropped.
func (s *Sketch) Report(now time.Duration) (report []quota.Usage) {
	var active []counter
	for i := range s.shards {
		active = s.shards[i].drain(now, active)
	}
	rest := make([]*counter, len(active))
	for i := range active {
		rest[i] = &active[i]
	}
	for _, rank := range []func(*counter) float64{byDenied, byAsked, byUsed} {
		slices.SortFunc(rest, func(x, y *counter) int { return cmp.Compare(rank(y), rank(x)) })
		for range min(len(rest), reportedKeys) {
			if rank(rest[0]) == 0 {
				break
			}
			report = append(report, rest[0].usage(now))
			rest = rest[1:]
		}
	}
	return report
}

func byDenied(c *counter) float64 { return c.deniedWeight }
func byAsked(c *counter) float64  { return c.askedWeight }

// byUsed is 0 for a key that has more than half of its burst left.
func byUsed(c *counter) float64 {
	if c.burst == 0 || c.level > c.burst/2 {
		return 0
	}
	return 1 - float64(c.level)/float64(c.burst)
}
