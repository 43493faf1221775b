package ledger

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func (op Found) apply(l *Ledger) error {
	if l.cluster != "" {
		return ErrFounded
	}
	if op.Cluster == "" || op.Version > quota.NewestVersion {
		return ErrInvalid
	}
	for _, s := range op.Shares {
		if s.Region == "" || s.Weight < 0 || s.Weight > quota.MaxWeight {
			return ErrInvalid
		}
	}
	l.cluster = op.Cluster
	l.raise(op.Version)
	if op.After != (Numbers{}) { // leave out all numbers up to these
		c := *l.current()
		c.Version = op.After.Config
		l.configs[len(l.configs)-1], l.limits, l.sessions = &c, c.Version+1, op.After.Session
	}
	for _, s := range op.Shares {
		l.register(s.Region, false)
	}
	l.reconfigure(l.next(func(next *Config) { next.Shares = sortedShares(op.Shares) }))
	return nil
}

func (op Upgrade) apply(l *Ledger) error {
	if l.cluster == "" || op.Version > quota.NewestVersion {
		return ErrInvalid
	}
	from := l.Version()
	if l.raise(op.Version) {
		if announcesUpgrade(op.Version) {
			// Regions learn of budgets and of later versions with a configuration.
			l.reconfigure(l.next(func(next *Config) {
				if next.RulesVersion > 1 { // an edit may have removed a rate
					l.retireGenerations(next, next.Version+1)
				}
			}))
		}
		if !takesCensus(from) {
			l.distrustRecords() // those of shares that have shrunk may have expired early
		}
		edit := Edit{Origin: op.Origin}
		if recordsVersions(op.Version) {
			edit.Raised = Versions{From: from, To: op.Version}
		}
		l.record(edit)
	}
	return nil
}

func (op Lead) apply(l *Ledger) error { //nolint:unparam // Op needs the result
	l.leader = op
	return nil
}

// Configuration versions and session ids are fencing tokens: a region ignores those that are lower than what it has
// seen. So a cluster that is restored from a backup, or a new one for the same regions, must skip the numbers that were
// given out before.

// Numbers are the last configuration version and session id that a cluster is known to have given out.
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
