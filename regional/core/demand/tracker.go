package demand

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Config sets the bounds of a Tracker.
type Config struct {
	// MaxKeys is how many keys are remembered. The key that was idle for longest is forgotten first.
	// Default 200,000.
	MaxKeys int
	// MaxReport is how many keys one Collect returns, if they are not very long. The next one returns the
	// others. Default 10,000, about 1 MB on the wire.
	MaxReport int
	// Idle is how long a key must be idle before its last, empty report. Default 2 s.
	Idle time.Duration
	// Wake, if set, gets a token when Pressing becomes true, unless it is full.
	Wake chan<- struct{}
}

const shardCount = 32

// Tracker sums observations per key. It is safe for concurrent use.
type Tracker struct {
	idle      quota.Micros
	maxReport int
	first     atomic.Uint64 // shard to collect first; it rotates, so that a full report starves none
	changed   atomic.Int64  // keys with something to report
	pressure  pressure
	shards    [shardCount]shard
}

// New returns an empty tracker.
func New(cfg Config) *Tracker {
	if cfg.MaxKeys <= 0 {
		cfg.MaxKeys = 200_000
	}
	if cfg.MaxReport <= 0 {
		cfg.MaxReport = 10_000
	}
	if cfg.Idle <= 0 {
		cfg.Idle = 2 * time.Second
	}
	t := &Tracker{idle: quota.MicrosOf(cfg.Idle), maxReport: cfg.MaxReport}
	t.pressure.maxCalm = int64(cfg.MaxReport / 8)
	t.pressure.wake = cfg.Wake
	for i := range t.shards {
		t.shards[i] = shard{
			max:      max(1, cfg.MaxKeys/shardCount),
			keys:     make(map[quota.Key]*entry),
			changed:  &t.changed,
			pressure: &t.pressure,
		}
	}
	return t
}

// Observe adds one decision. It reports whether the coordinator should hear of the key at once: its
// level fell below half its burst, it denies after a window without denials, or a request waits in spite of a new lease.
func (t *Tracker) Observe(o Observation) (urgent bool) {
	if o.Place != nil {
		if at := o.Place.at.Load(); at != nil {
			if urgent, ok := observeAt(at, &o); ok {
				return urgent
			}
		}
	}
	s := t.shard(o.Key)
	s.mu.Lock()
	defer s.mu.Unlock()
	if o.isHeldUp() && !s.keepsRoom(o.Key) {
		return false
	}
	at := s.find(o.Key)
	if o.Place != nil {
		o.Place.at.Store(at)
	}
	return s.touch(at).observe(&o)
}

// observeAt adds an observation to an entry. ok is false if the shard has forgotten it.
func observeAt(e *entry, o *Observation) (urgent, ok bool) {
	e.shard.mu.Lock()
	defer e.shard.mu.Unlock()
	if e.dropped {
		return false, false
	}
	return e.shard.touch(e).observe(o), true
}

// Changed returns the number of keys that have something to report.
func (t *Tracker) Changed() int { return int(t.changed.Load()) }

// Collect returns what was observed of each changed key since its last report, sorted by key. Each
// key that has become idle gets one last empty report. now is a monotonic clock.
func (t *Tracker) Collect(now quota.Micros) []quota.Usage {
	var out []quota.Usage
	t.pressure.isPressing.Store(false)
	changed := t.Changed()
	first, room := t.first.Add(1), quota.NewRoom(t.maxReport)
	for i := range uint64(shardCount) {
		out = t.shards[(first+i)%shardCount].collect(out, now, t.idle, &room)
	}
	if len(out) < changed || len(out) >= t.maxReport { // some keys may not have fitted
		t.pressure.press()
	}
	slices.SortStableFunc(out, func(a, b quota.Usage) int { return strings.Compare(string(a.Key), string(b.Key)) })
	return merge(out)
}

// Return takes back reports that did not reach the coordinator. The next Collect returns them,
// together with newer observations.
func (t *Tracker) Return(usage []quota.Usage) {
	for _, u := range usage {
		s := t.shard(u.Key)
		s.mu.Lock()
		e := s.find(u.Key)
		e.restore(u, s.now)
		s.touch(e)
		t.pressure.press()
		s.mu.Unlock()
	}
}

func (t *Tracker) shard(k quota.Key) *shard {
	// FNV-1a, and not a seeded hash, so that a simulation can be replayed.
	h := uint32(2166136261)
	for i := range len(k) {
		h = (h ^ uint32(k[i])) * 16777619
	}
	return &t.shards[h%shardCount]
}

// merge joins the reports of one key. A key that was forgotten and came back has two, the older one
// first.
func merge(sorted []quota.Usage) []quota.Usage {
	out := sorted[:0]
	for _, u := range sorted {
		if n := len(out); n > 0 && out[n-1].Key == u.Key {
			old := out[n-1]
			u.Patient = u.Patient && !isHasty(old)
			u.Admitted, u.Denied = min(u.Admitted+old.Admitted, quota.MaxTokens), min(u.Denied+old.Denied, quota.MaxTokens)
			u.Undecided, u.GaveBack = u.Undecided+old.Undecided, u.GaveBack || old.GaveBack
			u.Largest, u.Window = max(u.Largest, old.Largest), max(u.Window, old.Window)
			u.PaidElsewhere = min(u.PaidElsewhere+old.PaidElsewhere, quota.MaxTokens)
			out[n-1] = u
			continue
		}
		out = append(out, u)
	}
	return out
}
