package model

import (
	"errors"
	"fmt"
)

// The largest numbers that a packed state has room for; see key.go.
const (
	maxAmount = 3 // rate, burst
	maxTTL    = 3 // of a session, as the region counts it
	maxTimer  = 6 // of a session, as the leader counts it, and of sleeping shares
)

// Config describes one small world: two regions that share one key.
type Config struct {
	// Limit is the rate R, in tokens per tick, and the burst B, in tokens.
	Limit Capacity
	// Shares are the standing shares. If they are equal, there are half as many states, because the
	// regions can be exchanged.
	Shares [2]Capacity
	// TTL is how many ticks a region uses a session after it has sent the sync. The leader counts
	// Guard ticks more, from its leadership check.
	TTL, Guard int
	// Wake is the number of ticks from when a region stores an answer until its share wakes.
	Wake int
	// Resets lets the regions' stores lose their data.
	Resets bool
	// Silence lets the leader mark sessions silent.
	Silence bool
	// Late lets the leader's answers arrive a tick late. Late answers allow less than punctual
	// ones, so that only some bugs need them.
	Late bool
	// Bug is the rule that is broken. Default: none.
	Bug Bug
	// BoundOnly checks only the Bound. So the exploration follows a bug until too much is admitted,
	// and does not stop at the first wrong sum.
	BoundOnly bool
	// MaxStates ends the exploration when it has found that many states; 0 is no limit.
	MaxStates int
}

// Validate returns all problems of the configuration.
func (c Config) Validate() error {
	var errs []error
	add := func(bad bool, format string, args ...any) {
		if bad {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	add(!c.Limit.covers(nothing) || c.Limit.Rate > maxAmount || c.Limit.Burst > maxAmount,
		"limit %v: rate and burst must be 0 to %d", c.Limit, maxAmount)
	for i, s := range c.Shares {
		add(!s.covers(nothing), "standing share of %s is %v: it must not be negative", name(i), s)
	}
	add(!c.Limit.covers(c.Shares[0].plus(c.Shares[1])), "standing shares %v exceed the limit %v", c.Shares, c.Limit)
	add(c.TTL < 1 || c.TTL > maxTTL, "TTL %d: it must be 1 to %d ticks", c.TTL, maxTTL)
	add(c.Guard < 0 || c.TTL+c.Guard > maxTimer, "guard %d: TTL and guard must be at most %d ticks", c.Guard, maxTimer)
	add(c.Wake < c.TTL || c.Wake > maxTimer, "shares wake after %d ticks: it must be the TTL to %d ticks", c.Wake, maxTimer)
	add(c.Bug >= bugs, "bug %d is not known", c.Bug)
	add(c.MaxStates < 0, "at most %d states: it must not be negative", c.MaxStates)
	return errors.Join(errs...)
}

// life returns how long a session lives for the leader.
func (c *Config) life() int8 { return int8(c.TTL + c.Guard) }

// asleep returns how long a share certainly sleeps after an answer was stored.
func (c *Config) asleep() int8 { return int8(c.Wake) }

// alike reports whether the regions can be exchanged.
func (c *Config) alike() bool { return c.Shares[0] == c.Shares[1] }
