// Package fault describes what goes wrong in a simulated run, and how often.
//
// A Plan is drawn from a seed. Each seed leaves out most kinds of faults and makes the others
// strong, so that every pair of faults meets without a third one that hides its effect. A plan is
// plain data: it is printed before a run and can be written as a scenario.
package fault

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/netsim"
	"github.com/quorate/quorate/sim/internal/replog"
)

// Plan says what goes wrong. The zero Plan is a perfect world. Times are the mean time between two
// faults of a kind, 0 for never.
type Plan struct {
	Network netsim.Faults `json:"network"`
	Log     replog.Faults `json:"log"`
	// DriftPPM is the largest error of the speed of a machine's clock.
	DriftPPM int64 `json:"drift_ppm"`
	// Elections depose the leader. Loyal is the probability that one region continues to use the
	// deposed leader for a while. This leader does not notice: it is on the same side of a
	// partition as the region, or its machine was paused.
	Elections quota.Micros `json:"elections"`
	Loyal     float64      `json:"loyal"`
	// Partitions cut a region off, both ways or one way.
	Partitions quota.Micros `json:"partitions"`
	// Resets restart a region's store, empty or with an older state.
	Resets quota.Micros `json:"resets"`
	// Outages make a region's store unreachable for a while. Frozen is the probability that its
	// clock stands still meanwhile, like that of a paused machine. This breaks an assumption of the
	// Bound.
	Outages quota.Micros `json:"outages"`
	Frozen  float64      `json:"frozen"`
	// LostReplies is the probability that the store executes a call and its
	// answer is lost.
	LostReplies float64 `json:"lost_replies"`
	// Kills end an agent's process without warning; it starts again.
	Kills quota.Micros `json:"kills"`
	// Steps set the wall clock of an agent, or suspend its machine.
	Steps quota.Micros `json:"steps"`
	// Edits change standing shares and weights; the limits stay.
	Edits quota.Micros `json:"edits"`
	// Limits give a single key a temporary limit, or take it back.
	Limits quota.Micros `json:"limits"`
	// Nonsense is the part of rounds in which the leader also proposes random changes that no
	// planner would.
	Nonsense float64 `json:"nonsense"`
}

// maxDriftPPM keeps the clocks of any two machines within rho = 1 % of each other.
const maxDriftPPM = 4_900

// Calm returns the plan of a healed world: nothing is lost, and all delays are constant.
func (p Plan) Calm() Plan {
	c := Plan{DriftPPM: p.DriftPPM}
	c.Network.Delay = p.Network.Delay
	c.Log.Commit = p.Log.Commit
	return c
}
