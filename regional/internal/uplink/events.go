package uplink

import (
	"log/slog"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/core/lease"
)

// events passes what the loop does to the metrics, the log and the requests that wait.
func (u *Uplink) events() agentloop.Events {
	return agentloop.Events{
		Synced: func(took time.Duration, err error) {
			u.metrics.synced(took, err)
			if u.syncErr = err; err == nil {
				u.leader.delivered()
			}
		},
		Problem:  func(err error) { u.problems.add(err, u.Status().Phase) },
		Renewed:  func(s quota.SessionID) { u.metrics.session.Set(float64(s)) },
		Applied:  u.metrics.applied,
		Assigned: u.Notify,
		Charged:  u.notifyOrKeep,
		LookFailed: func(err error) {
			u.cfg.Logger.Debug("cannot answer a query for the remaining quota of some keys", "err", err)
		},
	}
}

// publish updates the status, and logs when the phase changes.
func (u *Uplink) publish() {
	was, s := u.Status(), u.loop.Status()
	now := Status{
		Phase: s.Phase, Session: s.Session, Incarnation: s.Incarnation, Agents: s.Agents,
		Problem: s.Problem, UnknownRegion: s.UnknownRegion, NoRules: s.NoRules,
		Coordinator: u.leader.String(), CoordinatorProtocol: u.leader.protocol,
	}
	if now.Phase != was.Phase {
		u.cfg.Logger.Info("session "+string(now.Phase), "was", was.Phase, "session", uint64(now.Session),
			"coordinator", now.Coordinator, "agents", now.Agents)
		if now.Phase == lease.Connected {
			u.problems.loggedAt = time.Time{} // the next problem is news
		}
		u.metrics.phase(now.Phase)
	}
	if now != was {
		u.status.Store(&now)
	}
}

// logInterval is the least time between two log lines about problems. While the coordinator is away
// every attempt fails, with another text for each node.
const logInterval = 10 * time.Second

// maxOthers is how many different problems the next line also has. Each coordinator may have another one.
const maxOthers = 4

// problemLog logs the problems of the loop, at most one line in each logInterval.
type problemLog struct {
	log      *slog.Logger
	loggedAt time.Time // when a problem was last logged
	unlogged int       // problems since then that were not logged
	others   []string  // the texts of some of them
}

func (p *problemLog) add(err error, phase lease.Phase) {
	if time.Since(p.loggedAt) < logInterval {
		if p.unlogged++; !slices.Contains(p.others, err.Error()) && len(p.others) < maxOthers {
			p.others = append(p.others, err.Error())
		}
		return
	}
	p.log.Warn("cannot renew the region's session", "err", err, "phase", string(phase),
		"more_since_last_line", p.unlogged, "among_them", p.others)
	p.loggedAt, p.unlogged, p.others = time.Now(), 0, nil
}
