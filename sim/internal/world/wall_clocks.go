package world

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/sim/internal/draw"
)

const (
	// unixZero is the Unix time when the run of a Plan begins: half a minute into an hour.
	unixZero = (1_764_547_200 + 30) * quota.Second
	// driftSkew and stepSkew are the largest errors of an ordinary wall clock, if clocks drift and if they are set. So
	// two of them differ by less than lease.Skew.
	driftSkew, stepSkew = quota.Second, 25 * quota.Second
	// worstTime is the promise: every agent's time is this near to the true one, although one clock is far off.
	worstTime = 30 * quota.Second
)

// wall is the Unix time that the agent follows.
func (a *agent) wall() quota.Micros { return a.time.Now() }

// newTime returns the time of day of a new process. The days that a world skips pass on both of its clocks.
func (a *agent) newTime() *agentloop.Clock {
	w := a.region.w
	began := w.unixZero
	return agentloop.NewClock(func() (monotonic, wall quota.Micros) {
		return a.clocks().Mono + w.unixZero - began, w.wall() + a.skew
	})
}

// setWall gives the agent's wall clock another error. Leases use other clocks, which may show any time.
func (w *World) setWall(a *agent) {
	switch {
	case w.plan.Faults.Steps > 0:
		a.skew = quota.Micros(w.skewRand.Int64N(int64(2*stepSkew))) - stepSkew
	case w.plan.Faults.DriftPPM > 0:
		a.skew = quota.Micros(w.skewRand.Int64N(int64(2*driftSkew))) - driftSkew
	}
}

// breakWall may set the wall clock of an agent that a leader has answered off by minutes or days. A world has one such
// clock, because most must be right. With budgets, that is a leader's.
func (w *World) breakWall(a *agent) {
	if w.hasBrokenWall || w.budgets != nil || a.renewed == 0 {
		return
	}
	w.hasBrokenWall = true
	a.skew = draw.OneOf[quota.Micros](w.skewRand, 90, -90, 1200, -3600, 2*86400, -2*86400) * quota.Second
	w.count("agent clocks that are far off")
	w.note("the clock of %s is off by %v", a.name, a.skew.Duration())
}

// noteRenewal records that a leader has answered the agent, and so has told it the cluster's time.
func (a *agent) noteRenewal(s quota.SessionID) {
	a.renewed = s
	a.renewedAt = a.region.w.loop.Now()
}

// checkAgentTime checks the time by which an agent selects a fixed window, so that the auditor may count by it too. A
// partitioned agent carries that time on its own clock, whose drift comes on top.
func (w *World) checkAgentTime(a *agent, wall quota.Micros) {
	worst := worstTime
	if a.renewed != 0 {
		worst += (w.loop.Now() - a.renewedAt) * quota.Micros(w.plan.Faults.DriftPPM) / quota.PPM
	}
	if off := wall - w.wall(); max(off, -off) > worst {
		w.violate("Time", "%s selects fixed windows by a time that is off by %v", a.name, off.Duration())
	}
}

// newSkewRand returns a random source of its own, so that worlds without windows do not change.
func newSkewRand(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0x77a11c10c5)) }
