package planner

import "github.com/quorate/quorate/coordinator/quota"

// One or two requests exhaust a small share, and a first lease costs some ten operations, in log entries and store
// calls that all rules share. So a flood of new keys is cheap to send but costly to serve. Each lane paces the keys
// that
// have made only a few requests:
//
//   - Keys that were admitted are always paced. Most never return, and the others get a lease when they wait.
//   - Keys that are short of tokens are paced only under congestion. A skipped key keeps its share.

const (
	// prefetchInterval is how often a lane admits a new key that is not short of tokens yet.
	prefetchInterval = quota.Second / 50
	// congestedInterval is how often it admits a key that is short of tokens, under congestion. The rate then doubles
	// every recoveryStep, and is unlimited after congestionAge.
	congestedInterval = quota.Second / 100
	recoveryStep      = 5 * quota.Second
	congestionAge     = 30 * quota.Second
	// newKeyBurst is the burst size for each kind of key.
	newKeyBurst = 250

	// A region is congested if it has at least congestedFlights unconfirmed assignments, and their latency exceeds
	// twice its minimum by congestedLag.
	congestedFlights = 128
	congestedLag     = quota.Second / 10
)

// pacer is a token bucket with a capacity of newKeyBurst keys. The zero value is full.
type pacer struct {
	taken     float64 // deficit at the last update
	updatedAt quota.Micros
}

// take consumes a token if one is available. The bucket gains one token per interval.
func (p *pacer) take(now, interval quota.Micros) bool {
	p.taken = max(0, p.taken-float64(now-p.updatedAt)/float64(interval))
	p.updatedAt = now
	if p.taken+1 > newKeyBurst {
		return false
	}
	p.taken++
	return true
}

// takesNewKey reports whether an untracked key may get an entry now, and charges the pacer for it. n may be nil.
func (n *lane) takesNewKey(now quota.Micros, u quota.Usage, all regions) bool {
	if n == nil || u.Burst-u.Level > fewRequests*quota.Token {
		return true
	}
	if u.Denied <= 0 && u.Refused <= 0 && u.Level >= 0 {
		return n.prefetch.take(now, prefetchInterval)
	}
	age := all.sinceCongestion(now)
	if age >= congestionAge || n.starved.take(now, congestedInterval>>(age/recoveryStep)) {
		return true
	}
	n.crowdedUntil = now + crowdedAge
	return false
}

// noteCongestion updates the congestion state with the latency of a confirmed assignment.
func (r *region) noteCongestion(now, latency quota.Micros) {
	if r.leastLag == 0 || latency < r.leastLag {
		r.leastLag = max(1, latency)
	}
	if len(r.flights) >= congestedFlights && r.lag > 2*r.leastLag+congestedLag {
		r.recoveredAt = now + congestionAge
	}
}

// sinceCongestion returns the time since any region was last congested, capped at congestionAge. Every region matters,
// because granting a lease recalls the shares of the others.
func (all regions) sinceCongestion(now quota.Micros) quota.Micros {
	var left quota.Micros
	for _, r := range all {
		left = max(left, r.recoveredAt-now)
	}
	return max(0, congestionAge-left)
}
