package world

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// kill crashes the process, and starts a new one.
func (a *agent) kill() {
	w := a.region.w
	w.count("agents killed")
	w.tolerances.Happen(tolerance.AgentKill)
	w.note("agent %s is killed", a.name)
	a.loseMemory(killed)
	a.restart()
}

var _ = activity(draw.PlannedStops, func(w *World) {
	w.often(8*quota.Second, func() { w.anyRegion().anyAgent(w.rand).stop() })
})

// drainTimeout bounds each phase of a graceful shutdown: draining requests, then the final rounds and reports.
const drainTimeout = 5 * quota.Second

// stop shuts the process down gracefully, as on SIGTERM, and starts a new one. Like regional.Agent.Run, it drains its
// requests, closes its settler, leaves its region, and then disconnects from the coordinators.
func (a *agent) stop() {
	w := a.region.w
	if a.stopping || w.loop.Now() < a.began {
		return
	}
	w.count("agents stopped")
	w.tolerances.Happen(tolerance.AgentStop)
	w.note("agent %s stops", a.name)
	a.stopping = true
	isDrained := func() bool { return a.serving == 0 }
	a.when(isDrained, w.loop.Now()+drainTimeout, func() {
		if a.rounds == nil {
			a.leave()
			return
		}
		a.rounds.settler.close(a.leave)
	})
}

// leave runs the final rounds and report, and more rounds if charges remain unbooked, as package uplink does.
func (a *agent) leave() {
	a.hasLeft = true
	a.local.Leave(context.Background())
	deadline := a.region.w.loop.Now() + drainTimeout
	a.rounds.leave(deadline-drainTimeout/2, func(booked bool) {
		a.reportLast(finalReportAttempts, deadline, func() {
			if booked {
				a.exit()
				return
			}
			a.rounds.leave(deadline, a.saveAndExit)
		})
	})
}

// saveAndExit flushes the remaining in-memory usage to the store, and exits.
func (a *agent) saveAndExit(booked bool) {
	if booked {
		a.exit()
		return
	}
	save := func() { _ = a.rounds.SaveToStore(context.Background()) } // exit counts what is left
	a.spawn(nil, save, func(finished bool) {
		if finished {
			a.exit()
		}
	})
}

// finalReportAttempts is how often an agent tries to announce its shutdown to the leader.
const finalReportAttempts = 3

func (a *agent) reportLast(tries int, deadline quota.Micros, then func()) {
	a.when(a.loop.Resting, deadline, func() {
		a.loop.Leave(false)
		a.loop.Step(context.Background())
		a.step()
		a.when(a.loop.Resting, deadline, func() {
			if a.syncErr == nil || tries == 1 {
				then()
				return
			}
			a.reportLast(tries-1, deadline, then)
		})
	})
}

// when calls do as soon as a condition holds, or at a deadline.
func (a *agent) when(holds func() bool, deadline quota.Micros, do func()) {
	if holds() || a.region.w.loop.Now() >= deadline {
		do()
		return
	}
	a.after(10*millisecond, func() { a.when(holds, deadline, do) })
}

// after calls do after d, unless the process has exited.
func (a *agent) after(d quota.Micros, do func()) {
	life := a.lives
	a.region.w.loop.After(d, func() {
		if a.lives == life {
			do()
		}
	})
}

// exit completes a graceful shutdown. No charge may be lost unless the agent reports unbooked usage.
func (a *agent) exit() {
	w := a.region.w
	booked := a.serving == 0
	if a.rounds != nil {
		owed, strays := a.rounds.owedBesidesCopies()
		booked = booked && len(owed)+strays+a.rounds.settler.Waiting()+a.rounds.reporter.Unacknowledged() == 0
	}
	w.note("agent %s leaves%s", a.name, only(!booked, " before all is booked"))
	if a.rounds != nil && len(a.rounds.reporter.Unconfirmed()) > 0 {
		w.tolerances.Apply(tolerance.UnsentCopy, w.keys[0].key)
		a.region.lines.orphanWrites(a.rounds)
	}
	if !booked {
		w.tolerances.Apply(tolerance.UnfinishedStop, w.keys[0].key) // even without a company
		a.loseMemory(stopped)
	} else if a.rounds != nil {
		w.count("agents that left with all booked")
		a.region.lines.seen.Left(a.name)
	}
	a.restart()
}

// exitTolerances holds the tolerances for what is lost with an agent: pending reversals, in-memory charges and
// in-flight calls.
type exitTolerances struct{ strays, memory, calls *tolerance.Tolerance }

var (
	killed  = exitTolerances{tolerance.DeadAgent, tolerance.LostMemory, tolerance.LostCall}
	stopped = exitTolerances{tolerance.UnfinishedStop, tolerance.UnfinishedStop, tolerance.UnfinishedStop}
)

// loseMemory notifies the checkers that the agent's in-memory usage is lost.
func (a *agent) loseMemory(e exitTolerances) {
	if l := a.region.lines; l != nil {
		l.seen.Killed(a.name)
		a.rounds.orphanStrays(e)
		l.orphanWrites(a.rounds)
	}
}

func (a *agent) restart() {
	r := a.region
	// This may be the last copy of the rules, and no guarantee holds if it is lost.
	if s := r.store.State(r.time()); lease.HasLostRules(s, a.record.Version) {
		_ = r.store.Adopt(r.time(), s.Incarnation, a.record.Version, a.record.Blob) // cannot fail: its rules are older
	}
	a.start(r.w.between(quota.Second/10, 3*quota.Second))
}
