package quota

import (
	"fmt"
	"time"
)

// Timing is the set of durations of the lease protocol. Sessions and clocks in
// docs/internals/design.md says why it is safe.
type Timing struct {
	// TTL is how long a renewal lets a region use its leases. Default 10 s.
	TTL time.Duration
	// Guard is what the leader waits beyond TTL before it ends a session. Default 1 s.
	Guard time.Duration
	// Delta is what the region subtracts from its deadline. Default 250 ms.
	Delta time.Duration
	// RhoPPM is the assumed bound on the difference of two clock rates, in
	// parts per million. Default 10,000 (1 %).
	RhoPPM int64
	// Answer is how old a sync may be when its answer is still believed. Default 2 s.
	Answer time.Duration
	// Tick is the period of the leader's clock entry. Default 1 s.
	Tick time.Duration
	// WakeAfter is how long a region's shares go on sleeping after it has last heard from the
	// coordinators. Agents must not use less than the coordinators do. Default 60 s.
	WakeAfter time.Duration
}

// DefaultTiming returns the defaults.
func DefaultTiming() Timing {
	return Timing{
		TTL: 10 * time.Second, Guard: time.Second, Delta: 250 * time.Millisecond,
		RhoPPM: 10_000, Answer: 2 * time.Second, Tick: time.Second, WakeAfter: time.Minute,
	}
}

// Validate returns an error if regions could not use their leases, or if shares would wake too early.
func (t Timing) Validate() error {
	if t.TTL <= 0 || t.Answer <= 0 || t.Tick <= 0 || t.Guard < 0 || t.Delta < 0 || t.RhoPPM < 0 || t.Usable() <= 0 {
		return fmt.Errorf("ttl %s, guard %s, answer %s, tick %s, delta %s and rho %d ppm leave no usable lease time", t.TTL, t.Guard, t.Answer, t.Tick, t.Delta, t.RhoPPM)
	}
	if t.WakeAfter < 2*t.TTL {
		return fmt.Errorf("sleeping shares wake after %s: must be at least twice the ttl of %s", t.WakeAfter, t.TTL)
	}
	return nil
}

// Usable returns how long after sending a sync its answer lets the region use
// its leases: TTL*(1-2*rho) - delta, never negative.
func (t Timing) Usable() time.Duration { return max(0, t.Sure(t.TTL)-t.Delta) }

// Lifetime returns how long a session lives after the leadership check that renewed it.
func (t Timing) Lifetime() Micros { return MicrosOf(t.TTL + t.Guard) }

// Sure returns how much time has passed at least on every clock when one clock has measured d:
// d*(1-2*rho).
func (t Timing) Sure(d time.Duration) time.Duration {
	return d - time.Duration(int64(d)/PPM*2*t.RhoPPM)
}
