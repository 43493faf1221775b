package remotecharge

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
)

// payerPause is how long a region gets no charge after it has declined one, or has not answered.
const payerPause = quota.Second

// payer is what the router knows of a region's ability to pay.
type payer struct {
	// roundTrip is measured from charges, and 0 before the first.
	roundTrip  quota.Micros
	measuredAt quota.Micros
	// syncTime includes a commit. transit is its part in the network, 0 if the region's agents do not say.
	syncTime, transit quota.Micros
	pausedUntil       quota.Micros
}

func (r *Router) payer(region string) *payer {
	p := r.payers[region]
	if p == nil {
		p = &payer{}
		r.payers[region] = p
	}
	return p
}

// measurementLife lets a region that was slow once be asked again.
const measurementLife = 30 * quota.Second

// NoteSync takes how long the syncs of a region take, and how much of that they spend in the network.
func (r *Router) NoteSync(now quota.Micros, region string, took, transit quota.Micros) {
	p := r.payer(region)
	p.syncTime = took
	p.transit = transit
	if p.roundTrip > took || now-p.measuredAt > measurementLife {
		p.roundTrip = 0
	}
}

func (p *payer) answered(now, took quota.Micros, outcome quota.ChargeOutcome) {
	p.roundTrip = nextLatency(p.roundTrip, took)
	p.measuredAt = now
	p.pausedUntil = 0
	if outcome == quota.ChargeDeclined {
		p.pausedUntil = now + payerPause
	}
}

// nextLatency updates an estimate, which is 0 at first. It falls at once and rises slowly, so outliers matter little.
func nextLatency(estimate, sample quota.Micros) quota.Micros {
	sample = min(max(sample, 1), quota.Second)
	estimate = cmp.Or(estimate, sample)
	return min(sample, estimate+(sample-estimate)/8)
}

// latency returns how long a bucket will take to answer. A log entry may have to wait for the one before it.
func (r *Router) latency(b *Bucket) quota.Micros {
	if b.Region == Pool {
		return r.pool.commitTime * 3 / 2
	}
	p := r.payer(b.Region)
	return cmp.Or(p.roundTrip, p.transit, max(0, p.syncTime-r.pool.commitTime))
}

// isOverdue reports whether a region should have answered an attempt by now.
func (r *Router) isOverdue(now quota.Micros, a *attempt) bool {
	if a.region == Pool {
		return false
	}
	p := r.payer(a.region)
	return now-a.sentAt > cmp.Or(p.roundTrip, p.syncTime)*3/2+100*millisecond
}
