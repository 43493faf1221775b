package webhook

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// witnesses is for how many customers in a row an answer must come before it counts as one about the whole
	// receiver.
	witnesses = 3
	// benefitOfDoubt is how long a Retry-After holds for all events until then. For its own event it always holds
	// whole.
	benefitOfDoubt = 10 * time.Second
	// The pause for a receiver that names none doubles from leastBrake to mostBrake.
	leastBrake, mostBrake = time.Second, 5 * time.Second
	// gonePause follows the status 410. A receiver that is set up again gets its events without a restart.
	gonePause = time.Hour
)

// brake pauses all events while the receiver is gone, down or overloaded. After a pause it lets one event through at a
// time, until an answer shows that the receiver is back. The zero value is released.
type brake struct {
	// until is the end of the last pause, and zero while the brake is released. No answer shortens a pause.
	until time.Time
	// pause is the last one of the doubling pauses.
	pause time.Duration
	// struck are the customers whose events have found the receiver away since it was last there; at most witnesses.
	struck []quota.Key
}

// lanes returns how many events may be on their way.
func (b *brake) lanes(now time.Time) int {
	switch {
	case b.until.IsZero():
		return atOnce
	case now.Before(b.until):
		return 0
	}
	return 1
}

// heed takes the result of a try for a customer.
func (b *brake) heed(now time.Time, customer quota.Key, err error) {
	r := refusalIn(err)
	switch {
	case r.Status == http.StatusGone:
		b.hold(now, max(gonePause, r.RetryAfter))
	case err != nil && (r.asksForPause() || r.unavailable()):
		b.strike(now, customer, r)
	case !now.Before(b.until): // otherwise the try began before the pause
		*b = brake{}
	}
}

func (b *brake) strike(now time.Time, customer quota.Key, r Refusal) {
	if len(b.struck) < witnesses && !slices.Contains(b.struck, customer) {
		b.struck = append(b.struck, customer)
	}
	aboutAll := len(b.struck) == witnesses
	if !aboutAll && !r.asksForPause() {
		return
	}
	if !now.Before(b.until) {
		b.pause = min(max(2*b.pause, leastBrake), mostBrake)
	}
	asked := r.RetryAfter
	if !aboutAll {
		asked = min(asked, benefitOfDoubt)
	}
	b.hold(now, max(asked, b.pause))
}

func (b *brake) hold(now time.Time, pause time.Duration) {
	if until := now.Add(jittered(pause)); until.After(b.until) {
		b.until = until
	}
}

// jittered returns a pause that is up to a fifth longer, so that events which fail together do not come back together.
func jittered(pause time.Duration) time.Duration { return pause + rand.N(pause/5) }
