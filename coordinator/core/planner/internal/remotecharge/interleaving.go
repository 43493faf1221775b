package remotecharge

import "math"

const (
	// Each switch between regions scores 1, and each request takes a sixteenth of the score. So interleaving takes three
	// switches to begin, and ends after at most 25 requests in one region.
	switchDecay      = 15.0 / 16
	interleavedFrom  = 2.6
	interleavedUntil = 1
	maxSwitches      = 5
	// It ends sooner after a run of reports from one region that is less likely than this: nine in three equal regions.
	unlikelyRun = 1.0 / 2000
)

// interleaving tells a key that several regions use at once from a client who has moved.
type interleaving struct {
	isOn     bool
	switches float64
	// region has sent the last reports, and runChance is the probability that so many in a row are coincidence.
	region    string
	runChance float64
}

// observe takes a report of some requests, from a region that has a part of the recent demand.
func (v *interleaving) observe(region string, requests, part float64) {
	v.switches *= math.Pow(switchDecay, requests)
	v.runChance *= part
	if region != v.region {
		if v.region != "" {
			v.switches = min(v.switches+1, maxSwitches)
		}
		v.region = region
		v.runChance = 1
	}
	if v.runChance < unlikelyRun {
		v.switches = 0
	}
	v.isOn = exceeds(v.switches, v.isOn, interleavedFrom, interleavedUntil)
}
