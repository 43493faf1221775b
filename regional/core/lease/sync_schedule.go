package lease

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// reportGap is the least time between two syncs that only report usage. A random part of up to
	// the same length is added.
	reportGap = 100 * quota.Second / 1000
	// urgentGap is the least time between two syncs, so that a burst of urgent keys shares one.
	urgentGap = 5 * quota.Second / 1000
	// The backoff doubles from firstBackoff to lastBackoff, or to TTL/8 if that is less.
	firstBackoff = 100 * quota.Second / 1000
	lastBackoff  = 2 * quota.Second
	// awayGap is the longest time between two syncs of an agent without its store that get an answer. They report the
	// usage of local-first rate limits, which the leader counts only while it is fresh.
	awayGap = quota.Second
	// freeRedirects is how many leader redirects in a row cost no backoff.
	freeRedirects = 2
	// maxStretch is how many times longer an idle agent of a large region waits between two syncs. That is never longer
	// than at relaxedPace, so the leader still counts the agent.
	maxStretch = 5
	// recheckEvery is how often an agent that leaves renewals to others wants to be asked again.
	recheckEvery = 500 * quota.Second / 1000
)

// pace is how often an agent syncs while its region has leases, in fractions of the TTL.
type pace struct {
	// An idle agent renews after renewal, plus a random part of spread.
	renewal, spread float64
	// backoff is the longest one.
	backoff float64
}

var (
	// relaxedPace leaves a third of the TTL for an election.
	relaxedPace = pace{renewal: 0.4, spread: 0.2, backoff: 1.0 / 8}
	// eagerPace leaves four fifths, and finds the new leader sooner.
	eagerPace = pace{renewal: 0.06, spread: 0.04, backoff: 1.0 / 32}
)

// schedule says when the next sync is due, on the agent's monotonic clock.
type schedule struct {
	started    bool
	sentAt     quota.Micros
	besideAt   quota.Micros // the last message beside an open sync
	renewAt    quota.Micros // when a sync is due even if there is nothing to report
	notBefore  quota.Micros // backoff
	jitter     float64      // of the next report
	maxBackoff quota.Micros // the longest backoff
	failures   int
	redirects  int

	pace pace
	ttl  quota.Micros
	// leasedUntil is when the last renewal runs out. After that, a quick retry saves no lease.
	leasedUntil quota.Micros
	// sharedUntil replaces renewAt while other agents keep Pending.LeaseLeft above freshLease. It is 0 if this agent's
	// own sync is needed.
	sharedUntil, freshLease quota.Micros
	// rested says that the last sync has waited for sharedUntil.
	rested bool
}

func newSchedule(cfg Config) schedule {
	ttl := quota.MicrosOf(cfg.Timing.TTL)
	s := schedule{maxBackoff: min(lastBackoff, ttl/8), pace: relaxedPace, ttl: ttl}
	if cfg.Eager {
		s.pace = eagerPace
	}
	return s
}

// Pending says what waits to be reported.
type Pending struct {
	Usage   bool // some key changed
	Urgent  bool // some key needs the coordinator now
	Applied bool // some assignment was applied
	// LeaseLeft is how long the region's leases were still usable when its store was last read, 0 if that is unknown.
	LeaseLeft quota.Micros
}

// NextSync returns how long to wait before the next sync: 0 for at once. While a
// sync is open it returns how long to wait for its answer before calling Failed.
func (k *Keeper) NextSync(now Clock, p Pending) quota.Micros {
	if k.open != nil {
		elapsed, _ := now.since(k.open.clock)
		return max(0, quota.MicrosOf(k.cfg.Timing.Answer)-elapsed)
	}
	return k.schedule.next(now.Mono, p)
}

// NextBeside returns how long to wait before a message may be sent beside the open sync (see
// Beside): 0 for at once. ok is false if none may be sent, or if there is nothing to report.
func (k *Keeper) NextBeside(now Clock, p Pending) (wait quota.Micros, ok bool) {
	if !k.besideAllowed() || !p.Usage && !p.Urgent && !p.Applied {
		return 0, false
	}
	s := &k.schedule
	gap := reportGap
	if p.Urgent || p.Applied {
		gap = urgentGap
	}
	return max(0, max(s.sentAt, s.besideAt)+gap-now.Mono), true
}

func (s *schedule) next(now quota.Micros, p Pending) quota.Micros {
	if !s.started {
		return 0
	}
	due := s.renewAt
	if s.sharedUntil != 0 && p.LeaseLeft > s.freshLease {
		due = max(due, min(s.sharedUntil, now+recheckEvery))
	}
	if p.Usage {
		due = min(due, s.sentAt+reportGap+quota.Micros(s.jitter*float64(reportGap)))
	}
	if p.Urgent || p.Applied {
		due = min(due, s.sentAt+urgentGap)
	}
	return max(0, max(due, s.notBefore)-now)
}

func (s *schedule) sent(now Clock) {
	s.started = true
	s.sentAt, s.renewAt, s.notBefore = now.Mono, now.Mono, 0
	s.rested = s.sharedUntil != 0 && now.Mono >= s.sharedUntil
	s.sharedUntil = 0
}

// answered spreads the renewals, so that the agents that
// reconnect together after a leader change do not stay together.
func (s *schedule) answered(now Clock, ttl time.Duration, random func() float64) {
	s.failures, s.redirects = 0, 0
	s.jitter = random()
	s.renewAt = s.sentAt + quota.Micros((s.pace.renewal+s.pace.spread*random())*float64(quota.MicrosOf(ttl)))
	s.notBefore = now.Mono
	s.leasedUntil = s.sentAt + s.ttl
}

// shareRenewals lets an idle agent of a large region sync less often, because any agent renews the session for all.
// When the region's last renewal is older than a single agent would let it get, the agent returns to its own pace, so
// that the leases still outlast an election. usable is how long a renewal lasts.
func (s *schedule) shareRenewals(agents int, ttl time.Duration, usable quota.Micros) {
	stretch := quota.Micros(min(agents/2, maxStretch))
	if s.pace != eagerPace || stretch <= 1 {
		return
	}
	s.sharedUntil = s.sentAt + (s.renewAt-s.sentAt)*stretch
	if !s.rested { // all agents may have synced for the same reason, and must not pause together
		s.sharedUntil -= quota.Micros(s.jitter * float64(s.sharedUntil-s.renewAt))
	}
	s.freshLease = usable - quota.Micros((s.pace.renewal+s.pace.spread)*float64(quota.MicrosOf(ttl)))
}

func (s *schedule) failed(now Clock, random func() float64) {
	// Half of the backoff is random.
	wait := min(s.maxBackoff, firstBackoff<<min(s.failures, 10))
	if now.Mono < s.leasedUntil {
		wait = min(wait, quota.Micros(s.pace.backoff*float64(s.ttl)))
	}
	s.failures++
	s.started = true
	s.renewAt = now.Mono
	s.sharedUntil = 0
	s.notBefore = now.Mono + quota.Micros((0.5+0.5*random())*float64(wait))
}

// answeredAway backs off as after any failure, because the next sync asks the store again.
func (s *schedule) answeredAway(now Clock, random func() float64) {
	s.failed(now, random)
	s.notBefore = min(s.notBefore, max(now.Mono+firstBackoff, s.sentAt+awayGap))
}

func (s *schedule) redirected(now Clock, random func() float64) {
	s.redirects++
	if s.redirects > freeRedirects {
		s.failed(now, random)
		return
	}
	s.dueNow(now)
}

// dueSoon makes the next sync due in a moment.
func (s *schedule) dueSoon(now Clock) {
	s.renewAt = min(s.renewAt, now.Mono+2*reportGap)
	s.sharedUntil = 0
}

func (s *schedule) dueNow(now Clock) {
	s.renewAt = now.Mono
	s.notBefore = now.Mono
	s.sharedUntil = 0
}
