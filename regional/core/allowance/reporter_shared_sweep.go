package allowance

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Here a sweep is a periodic round of all 64 lines. It reports the charges of all agents, so a region needs only one at
// a time: 100 agents make about one a second, not 100. An agent whose sweep is due first claims it in the store's
// SweepLog. If another agent has swept lately, it claims again when the next is due, so nobody has to detect that a
// sweeper has died. Urgent rounds need no claim.
//
// The log also shows which lines the others have booked. Without that, an agent that loses its store would count booked
// charges against the allowance a second time, and deny requests early.

const (
	// claimEarly is how much too early a claim may be. Without it, jitter would make every other claim fail.
	claimEarly = 20 * millisecond
	// maxUnfinished is how many sweeps in a row may be unfinished, including the running one, before each agent sweeps
	// for itself. Agents that cannot reach the leader must not hold up those that can.
	maxUnfinished = 2
)

// sharedSweeps is what an agent knows of its region's sweeps.
type sharedSweeps struct {
	// healthy says that the agent's last round has reached its lines, and has had its batches booked.
	healthy bool
	// delegated says that the agent has left its last sweep to another one.
	delegated bool
	// lastCharge is progress.sealed at the last charge that waits for a sweep.
	lastCharge sealNumber
	// checkpoints are those of the agent's last claims, the oldest first.
	checkpoints [maxUnfinished + 2]checkpoint
}

// checkpoint orders an agent's charges and its region's sweeps without a clock: any sweep with a number above sweep
// began after the agent's call with the number call.
type checkpoint struct {
	call  sealNumber
	sweep uint64
}

// claimSweep claims the sweep that is due, if any, and puts it off if another agent has swept lately.
func (c *Reporter) claimSweep(ctx context.Context, now quota.Micros) usage.SweepClaim {
	every, ok := c.beginClaim(now)
	if !ok {
		return usage.SweepClaim{}
	}
	claim, err := c.Config.Store.ClaimSweep(ctx, every-claimEarly)
	if err != nil { // the agent sweeps for itself, and so finds the lines that are unavailable
		return usage.SweepClaim{}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.followSweeps(claim)
	c.sweeps.delegated = !claim.Granted && claim.Begun-claim.Finished <= maxUnfinished
	if !c.sweeps.delegated {
		c.schedule.sweep = now
		return claim
	}
	began := now - claim.Age
	c.schedule.sweep = began + SweepEvery
	c.schedule.from[bySweep] = max(began+SweepWithin, now+MinPause)
	return claim
}

// beginClaim reports whether a sweep is due that another agent could make, and how often this agent needs one.
func (c *Reporter) beginClaim(now quota.Micros) (every quota.Micros, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.sweepIsDue(now) {
		return 0, false
	}
	c.sweeps.delegated = false
	isRecovering := !c.sweeps.healthy || c.inFallback(usage.All) || len(c.inDoubt)+len(c.abandoned) > 0
	if isRecovering || c.Config.Agents() == 1 {
		return 0, false
	}
	c.progress.sealed++
	if c.due[bySweep] != 0 {
		return SweepWithin, true
	}
	return SweepEvery, true
}

// followSweeps advances the agent's progress by the last finished sweep. The caller holds the lock.
func (c *Reporter) followSweeps(claim usage.SweepClaim) {
	points := c.sweeps.checkpoints[:]
	var covered sealNumber
	for _, point := range points {
		if point.sweep < claim.Finished {
			covered = point.call
		}
	}
	c.progress.noteBooked(claim.Booked, covered)
	c.due[bySweep] &^= c.progress.bookedBy(c.sweeps.lastCharge + 1)

	copy(points, points[1:])
	points[len(points)-1] = checkpoint{call: c.progress.sealed, sweep: claim.Begun}
}

// finishSweep notes how a round has gone. If it was the region's sweep, it tells the others what is booked.
func (c *Reporter) finishSweep(ctx context.Context, r *Round, healthy bool) {
	c.mu.Lock()
	c.sweeps.healthy = healthy
	finished := healthy && r.claim.Granted
	booked := c.progress.bookedBy(c.progress.sealed)
	if finished && r.claim.Finished+1 < r.claim.Begun {
		// The last sweeper may have died. This round has only repeated its batches, and newer charges wait behind them.
		c.due[atOnce] |= usage.All &^ booked
	}
	c.mu.Unlock()

	if finished {
		_ = c.Config.Store.FinishSweep(ctx, r.claim.Begun, booked) // the next sweep covers these charges, too
	}
}
