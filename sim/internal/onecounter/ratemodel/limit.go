package ratemodel

import "time"

// The algorithms, as rules name them.
const (
	TokenBucket   = "token_bucket"
	LeakyBucket   = "leaky_bucket"
	FixedWindow   = "fixed_window"
	SlidingWindow = "sliding_window_log"
)

// The enforcement modes, as rules name them.
const (
	Strict     = "strict"
	LocalFirst = "local_first"
	PerRegion  = "per_region"
)

// Rate is a number of requests per unit of time.
type Rate struct {
	Requests int64
	Unit     time.Duration
}

// Limit is a rate limit. The zero value is unlimited.
type Limit struct {
	Rate
	// Burst is the size of the counter. For a window, it equals Requests.
	Burst         int64
	Algorithm     string
	Enforcement   string
	StandingShare float64
}

// IsUnlimited reports whether the limit admits everything.
func (l Limit) IsUnlimited() bool { return l == Limit{} }

// IsWindow reports whether the algorithm is a fixed or sliding window.
func (l Limit) IsWindow() bool { return l.Algorithm == FixedWindow || l.Algorithm == SlidingWindow }

// WithRequests returns the limit with another number of requests. The burst scales with it.
func (l Limit) WithRequests(n int64) Limit {
	if l.Requests == 0 {
		l.Burst = n
	} else {
		l.Burst = (l.Burst*n + l.Requests - 1) / l.Requests
	}
	l.Requests = n
	return l
}

// RefillTime is how long an exhausted counter takes to be full again.
func (l Limit) RefillTime() time.Duration {
	if l.Requests == 0 {
		return l.Unit
	}
	return time.Duration(float64(l.Unit) * float64(l.Burst) / float64(l.Requests))
}

// recoveryTime is the refill time, plus the margins for clocks and for the coarse slots of a sliding window.
func (l Limit) recoveryTime() time.Duration {
	d := l.RefillTime() + l.RefillTime()/25
	if l.Algorithm == FixedWindow || l.Requests == 0 {
		d += 2 * time.Minute // each agent's clock may be off by a minute
	}
	return d
}

// recoveredAt returns when the tokens are back that were lost at a time. A fixed window gets none before it ends.
func (l Limit) recoveredAt(lost time.Duration) time.Duration {
	at := lost + l.recoveryTime()
	if l.Algorithm == FixedWindow {
		return at.Truncate(l.Unit) + l.Unit
	}
	return at
}

func (l Limit) perSecond() float64 { return float64(l.Requests) / l.Unit.Seconds() }

// resets follows "What an edit changes" in docs/reference/rule-keys.md.
func (l Limit) resets(old Limit) bool {
	if l.Enforcement != old.Enforcement {
		return true
	}
	if !l.IsWindow() && !old.IsWindow() {
		return false
	}
	return l.Algorithm != old.Algorithm || l.Unit != old.Unit
}

// raises reports whether the limit is old with more requests.
func (l Limit) raises(old Limit) bool {
	return l.Requests > old.Requests && l == old.WithRequests(l.Requests)
}
