// Package strikes finds the clients who are due for a ban.
//
// A strike is a second in which one limit has denied a client rules.Ban.Threshold times, at all agents together.
// A client is due when they have as many strikes as rules.Ban asks for.
//
// Invariant: whatever is lost, late or evicted can only delay a ban, and never cause one.
package strikes

import (
	"cmp"
	"slices"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// maxOffenders bounds the memory. Beyond it, the offender who was denied least recently is forgotten.
	maxOffenders = 100_000
	// maxAge is how late a denial may be reported.
	maxAge = 5 * time.Second
)

// Verdict is a ban that is due.
type Verdict struct {
	quota.Offender
	Ban rules.Ban
}

// Counter counts the strikes of one leader. All times are by one monotonic clock. It is not safe for concurrent use.
type Counter struct {
	records *simplelru.LRU[quota.Offender, *record]
	due     []Verdict
}

type record struct {
	// from is when the count begins: at the end of the last ban, or at a pardon.
	from time.Duration
	// seconds has the strikes, and the seconds that may still become strikes. It is sorted.
	seconds []second
}

type second struct{ number, denials int32 }

func (s second) isStrike(ban rules.Ban) bool { return int(s.denials) >= ban.Threshold() }

func secondsIn(d time.Duration) int32 { return int32(d / time.Second) }

// New returns a counter without strikes.
func New() *Counter {
	records, _ := simplelru.NewLRU[quota.Offender, *record](maxOffenders, nil) // fails only without a size
	return &Counter{records: records}
}

// Add counts one denial. From a verdict until the end of its ban, the offender's denials do not count.
func (c *Counter) Add(now time.Duration, o quota.Offender, ban rules.Ban, deniedAt time.Duration) {
	if deniedAt > now || now-deniedAt > maxAge {
		return
	}
	r := c.touch(o)
	if deniedAt < r.from {
		return
	}
	r.deny(secondsIn(deniedAt))
	if r.prune(now, ban) >= secondsIn(ban.After) && len(c.due) < maxOffenders {
		c.due = append(c.due, Verdict{o, ban})
		r.restart(now + ban.For)
	}
}

// HasDue reports whether TakeDue would return anything.
func (c *Counter) HasDue() bool { return len(c.due) > 0 }

// TakeDue returns the verdicts since its last call, the longest bans first.
func (c *Counter) TakeDue() []Verdict {
	due := c.due
	c.due = nil
	slices.SortStableFunc(due, func(a, b Verdict) int { return cmp.Compare(b.Ban.For, a.Ban.For) })
	return due
}

// Pardon restarts the count of some keys, under all limits. Earlier denials that are still on their way do not count.
func (c *Counter) Pardon(now time.Duration, includes func(quota.Key) bool) {
	c.due = slices.DeleteFunc(c.due, func(v Verdict) bool { return includes(v.Key) })
	for _, o := range c.records.Keys() {
		if includes(o.Key) {
			c.Restart(now, o)
		}
	}
}

// Restart restarts the count of one offender, as for a verdict that could not be carried out.
func (c *Counter) Restart(now time.Duration, o quota.Offender) {
	if r, ok := c.records.Peek(o); ok {
		r.restart(now)
	}
}

// touch returns the record of an offender, which it adds if there is none, and makes it the most recent one.
func (c *Counter) touch(o quota.Offender) *record {
	r, ok := c.records.Get(o)
	if !ok {
		r = new(record)
		c.records.Add(o, r)
	}
	return r
}

func (r *record) restart(from time.Duration) {
	r.from = from
	r.seconds = nil
}

func (r *record) deny(number int32) {
	i, found := slices.BinarySearchFunc(r.seconds, number, func(s second, n int32) int { return cmp.Compare(s.number, n) })
	if !found {
		r.seconds = slices.Insert(r.seconds, i, second{number: number})
	}
	r.seconds[i].denials++
}

// prune drops the seconds that cannot count any more. It returns the number of strikes in the period that ends with
// the latest one.
func (r *record) prune(now time.Duration, ban rules.Ban) (strikes int32) {
	var latest int32
	for _, s := range r.seconds {
		if s.isStrike(ban) {
			latest = s.number
		}
	}
	r.seconds = slices.DeleteFunc(r.seconds, func(s second) bool {
		if s.isStrike(ban) {
			return latest-s.number >= secondsIn(ban.Within)
		}
		return s.number < secondsIn(now-maxAge)
	})
	for _, s := range r.seconds {
		if s.isStrike(ban) {
			strikes++
		}
	}
	return strikes
}
