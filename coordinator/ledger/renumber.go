package ledger

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region ignores configurations and sessions with lower numbers than it has seen. So a cluster that goes
// on from an older state, and a new cluster for the same regions, must not give out the same numbers again.

// Numbers are the last ones that a cluster has given out, as far as is known.
type Numbers struct {
	Config  uint64
	Session quota.SessionID
}

// Later returns larger numbers than any cluster has given out before now: the seconds since 2026, because no
// cluster gives out one a second for long. If the clock is wrong and that is too little, it adds a gap to n.
func (n Numbers) Later(now time.Time) Numbers {
	const gap = 1_000_000
	seconds := max(0, now.Sub(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))/time.Second)
	later := Numbers{uint64(seconds), quota.FirstSession(uint64(seconds))}
	if later.Config <= n.Config || later.Session <= n.Session {
		return Numbers{n.Config + gap, quota.FirstSession(n.Session.Life() + gap)}
	}
	return later
}

// skip leaves out all numbers up to these.
func (l *Ledger) skip(last Numbers) {
	l.sessions = last.Session
	c := *l.current()
	c.Version = last.Config
	l.configs[len(l.configs)-1] = &c
	l.limits = c.Version + 1
}

// Renumber is for a ledger that has lost the end of its log, and with it all sessions. Only a single node
// that others copy may call it.
func (l *Ledger) Renumber(now time.Time) {
	for _, r := range slices.Clone(l.regions) { // end forgets those that were removed
		if r.Session != nil {
			l.end(r)
		}
	}
	last := Numbers{l.current().Version, l.sessions}.Later(now)
	l.sessions = last.Session
	l.reconfigure(l.next(func(*Config) {}))
	l.current().Version = last.Config
	l.resplit(true)
	l.followBooks(nil)
}
