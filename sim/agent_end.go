package sim

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/lease"
)

// kill ends the process without warning, and starts another one.
func (a *agent) kill() {
	w := a.region.w
	w.count("agents killed")
	w.note("agent %s is killed", a.name)
	a.loseMemory()
	a.restart()
}

// drainFor is how long an agent that stops has for its requests and its last rounds.
const drainFor = 5 * quota.Second

// stop ends the process as SIGTERM does, and starts another one. The agent answers the requests that it has, and then
// has its last rounds. It needs a world with budgets.
func (a *agent) stop() {
	w := a.region.w
	if a.stopping || w.loop.Now() < a.began {
		return
	}
	w.count("agents stopped")
	w.note("agent %s stops", a.name)
	a.stopping = true
	a.rounds.after(drainFor, a.leave)
	a.drain()
}

func (a *agent) drain() {
	if a.serving > 0 {
		a.rounds.after(10*millisecond, a.drain)
		return
	}
	a.rounds.leave()
}

// leave ends an agent that has stopped. Unless it says that it takes charges with it, none may be lost.
func (a *agent) leave() {
	w := a.region.w
	owed, strays := a.rounds.clerk.Owed()
	booked := len(owed)+strays+a.serving == 0
	w.note("agent %s leaves%s", a.name, only(!booked, " before all is booked"))
	if booked {
		w.count("agents that left with all booked")
		a.region.lines.seen.Left(a.name)
	} else {
		a.loseMemory()
	}
	if a.loop.Resting() {
		a.loop.Leave(false)
		a.step()
	}
	a.restart()
}

// loseMemory tells the checkers that what the agent has counted without the store is gone.
func (a *agent) loseMemory() {
	if l := a.region.lines; l != nil {
		l.seen.Killed(a.name)
		a.rounds.orphanStrays()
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
