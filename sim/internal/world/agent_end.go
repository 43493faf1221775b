package world

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// kill ends the process without warning, and starts another one.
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

// drainFor is how long an agent that stops has for its requests, and then again for its last rounds and reports.
const drainFor = 5 * quota.Second

// stop ends the process as SIGTERM does, and starts another one. It takes the steps of regional.Agent.Run: the agent
// answers the requests that it has, ends its settler, leaves its region, and then leaves the coordinators.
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
	a.when(isDrained, w.loop.Now()+drainFor, func() {
		if a.rounds == nil {
			a.leave()
			return
		}
		a.rounds.settler.close(a.leave)
	})
}

// leave has the last rounds, the last report, and more rounds if some charge is not booked yet, as package uplink does.
func (a *agent) leave() {
	a.hasLeft = true
	a.local.Leave(context.Background())
	deadline := a.region.w.loop.Now() + drainFor
	a.rounds.leave(deadline-drainFor/2, func(booked bool) {
		a.reportLast(lastReports, deadline, func() {
			if booked {
				a.exit()
				return
			}
			a.rounds.leave(deadline, a.saveAndExit)
		})
	})
}

// saveAndExit gives the store what the last rounds have left in memory.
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

// lastReports is how often an agent tries to tell the leader that it stops.
const lastReports = 3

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

// after calls do after a time, unless the process has ended.
func (a *agent) after(d quota.Micros, do func()) {
	life := a.lives
	a.region.w.loop.After(d, func() {
		if a.lives == life {
			do()
		}
	})
}

// exit ends an agent that has stopped. Unless it says that it takes charges with it, none may be lost.
func (a *agent) exit() {
	w := a.region.w
	booked := a.serving == 0
	if a.rounds != nil {
		owed, strays := a.rounds.owedBesidesCopies()
		booked = booked && len(owed)+strays+a.rounds.settler.Waiting()+a.rounds.clerk.Unkept() == 0
	}
	w.note("agent %s leaves%s", a.name, only(!booked, " before all is booked"))
	if a.rounds != nil && len(a.rounds.clerk.Unconfirmed()) > 0 {
		w.tolerances.Apply(tolerance.UnsentCopy, w.keys[0].key)
		a.region.lines.orphanWrites(a.rounds)
	}
	if !booked {
		w.tolerances.Apply(tolerance.UnfinishedStop, w.keys[0].key) // also if it has served no company
		a.loseMemory(stopped)
	} else if a.rounds != nil {
		w.count("agents that left with all booked")
		a.region.lines.seen.Left(a.name)
	}
	a.restart()
}

// ending has the tolerances for what an agent takes with it: charges that it had yet to undo, charges in its memory,
// and calls in progress.
type ending struct{ strays, memory, calls *tolerance.Tolerance }

var (
	killed  = ending{tolerance.DeadAgent, tolerance.LostMemory, tolerance.LostCall}
	stopped = ending{tolerance.UnfinishedStop, tolerance.UnfinishedStop, tolerance.UnfinishedStop}
)

// loseMemory tells the checkers that what the agent has counted without the store is gone.
func (a *agent) loseMemory(e ending) {
	if l := a.region.lines; l != nil {
		l.seen.Killed(a.name)
		a.rounds.orphanStrays(e)
		l.orphanWrites(a.rounds)
	}
}

func (a *agent) restart() {
	r := a.region
	// Nobody else may remember these rules, and nothing is promised if they are lost.
	if s := r.store.State(r.time()); lease.HasLostRules(s, a.record.Version) {
		_ = r.store.Adopt(r.time(), s.Incarnation, a.record.Version, a.record.Blob) // it has older ones, so it cannot refuse
	}
	a.start(r.w.between(quota.Second/10, 3*quota.Second))
}
