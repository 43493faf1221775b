// Package offenders collects the denials that can lead to a ban, until the agent reports them to the leader.
//
// It keeps single denials too, because a client may spread their requests over many agents.
package offenders

import (
	"cmp"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// maxOffenders bounds the clients in one report. It fills in order of arrival, so frequent offenders are the likeliest
	// to be in it.
	maxOffenders = 4096
	// maxDenials bounds the denials of one offender, in case reports stall. It grows in proportion to a threshold
	// above the default.
	maxDenials = 64
	// maxTotal bounds the denials in one report, whatever the thresholds are.
	maxTotal = maxOffenders * maxDenials
	// burstLength thins out floods. A strike is a second in which a client reaches the threshold of denials, so more than
	// that many within burstLength add nothing. It is well below a second, because the agent does not know where the
	// leader's seconds begin.
	burstLength = 250 * time.Millisecond
)

// Buffer holds the times of each client's denials between two reports. The leader adds up those of all agents, and
// decides on bans. It is safe for concurrent use.
type Buffer struct {
	dropped prometheus.Counter
	pending chan struct{}

	mu     sync.Mutex
	denied map[quota.Offender][]time.Time
	total  int // of all times in denied
}

// New returns an empty buffer.
func New(reg prometheus.Registerer) *Buffer {
	t := &Buffer{dropped: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "quorate_ban_denials_dropped_total",
		Help: "Denials not counted towards a ban because this agent was tracking too many clients. " +
			"Bans are delayed, but rate limits still apply.",
	})}
	t.pending = make(chan struct{}, 1)
	reg.MustRegister(t.dropped)
	return t
}

// Add notes a denial.
func (t *Buffer) Add(o quota.Offender) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	times := t.denied[o]
	n := len(times)
	threshold := cmp.Or(o.DenialsPerSecond, quota.DenialsPerStrike)
	if n >= threshold && now.Sub(times[n-threshold]) < burstLength {
		return
	}
	if t.isFull(n, threshold) {
		t.dropped.Inc()
		return
	}
	if t.denied == nil {
		t.denied = map[quota.Offender][]time.Time{}
	}
	t.denied[o] = append(times, now)
	t.total++
	select {
	case t.pending <- struct{}{}:
	default:
	}
}

// Pending gets a token when there is a denial to take.
func (t *Buffer) Pending() <-chan struct{} { return t.pending }

// isFull reports whether the report can take no more denials of an offender who has so many in it.
func (t *Buffer) isFull(denials, threshold int) bool {
	if t.total == maxTotal {
		return true
	}
	if denials == 0 {
		return len(t.denied) == maxOffenders
	}
	return denials >= max(maxDenials, maxDenials*threshold/quota.DenialsPerStrike)
}

// Take returns the times of the denials since its last call.
func (t *Buffer) Take() map[quota.Offender][]time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	denied := t.denied
	t.denied = nil
	t.total = 0
	return denied
}
