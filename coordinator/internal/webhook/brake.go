package webhook

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// tripThreshold is how many different customers' events must fail in a row before the whole receiver is considered
	// unavailable.
	tripThreshold = 3
	// maxUnconfirmedPause caps how long a Retry-After pauses all events until tripThreshold is reached. The event that
	// received it always waits the full time.
	maxUnconfirmedPause = 10 * time.Second
	// Without a Retry-After, the pause doubles from minBreakerPause to maxBreakerPause.
	minBreakerPause = time.Second
	maxBreakerPause = 5 * time.Second
	// gonePause is the pause after 410 Gone. It is finite, so that delivery to a restored receiver needs no restart.
	gonePause = time.Hour
)

// breaker is a circuit breaker that pauses all deliveries while the receiver is gone, down or overloaded. After a pause
// it is half-open, and allows one attempt at a time until the receiver recovers. The zero value is closed.
type breaker struct {
	// until is the end of the latest pause, or zero while the breaker is closed. A pause is never shortened.
	until time.Time
	// pause is the current exponential backoff.
	pause time.Duration
	// failed lists up to tripThreshold customers whose events have failed since the receiver was last available.
	failed []quota.Key
}

// concurrency returns how many attempts may be in flight.
func (b *breaker) concurrency(now time.Time) int {
	switch {
	case b.until.IsZero():
		return maxInFlight
	case now.Before(b.until):
		return 0
	}
	return 1
}

// observe records the result of an attempt to deliver a customer's event.
func (b *breaker) observe(now time.Time, customer quota.Key, err error) {
	r := asRefusal(err)
	switch {
	case r.Status == http.StatusGone:
		b.openFor(now, max(gonePause, r.RetryAfter))
	case err != nil && (r.isThrottled() || r.unavailable()):
		b.recordFailure(now, customer, r)
	case !now.Before(b.until): // otherwise the attempt started before the pause
		*b = breaker{}
	}
}

func (b *breaker) recordFailure(now time.Time, customer quota.Key, r Refusal) {
	if len(b.failed) < tripThreshold && !slices.Contains(b.failed, customer) {
		b.failed = append(b.failed, customer)
	}
	tripped := len(b.failed) == tripThreshold
	if !tripped && !r.isThrottled() {
		return
	}
	if !now.Before(b.until) {
		b.pause = min(max(2*b.pause, minBreakerPause), maxBreakerPause)
	}
	requested := r.RetryAfter
	if !tripped {
		requested = min(requested, maxUnconfirmedPause)
	}
	b.openFor(now, max(requested, b.pause))
}

func (b *breaker) openFor(now time.Time, pause time.Duration) {
	if until := now.Add(jittered(pause)); until.After(b.until) {
		b.until = until
	}
}

// jittered adds up to 20% to pause, so that events that fail together are not retried together.
func jittered(pause time.Duration) time.Duration { return pause + rand.N(pause/5) }
