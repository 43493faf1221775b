package agentbench

import (
	"fmt"
	"slices"
)

// latencyJobs measure the tail latency of a rate limit plus a monthly budget, under open-loop load. The coordinators
// yield the cores, because no real deployment has three of them on an agent's machine.
func latencyJobs() (all []job) {
	entrants := slices.Clone(modes)
	for i := range entrants {
		entrants[i].yielding = entrants[i].system == Quorate
	}
	for _, rate := range []float64{300, 1000, 2000} {
		name := fmt.Sprintf("latency at %.0f a second", rate)
		all = append(all, job{name: name, limits: rateAndBudget, callers: 150, rate: rate, entrants: entrants})
	}
	return all
}

// yieldCores applies setup.yielding. Only a privileged user could undo that, so such a setup has processes of its own.
func (d *deployment) yieldCores() error {
	if !d.yielding {
		return nil
	}
	for _, c := range d.world.Coordinators() {
		if err := runOnlyWhenIdle(c.PID()); err != nil {
			return err
		}
	}
	return nil
}
