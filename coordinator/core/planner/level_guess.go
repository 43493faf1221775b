package planner

import "github.com/quorate/quorate/coordinator/quota"

// levelGuess estimates the number of tokens in a region's bucket. Reports are infrequent and can be late, so the guess
// is a report, corrected by the assignments that the region has confirmed since:
//
//	a report says 100 of 450                   level 100                counted 100
//	a lease of 470 brings 20                   credited 20              counted 120
//	a lease of 10 makes it return tokens       credited 10, exact       counted 10
//	a report by that lease says 7              level 7, credited 0      counted 7
type levelGuess struct {
	lastReported quota.Tokens // the level in the last report, even if it was ignored

	// The last accepted report: the bucket's level and burst under the lease with this epoch (0 for the standing
	// share).
	level, burst quota.Tokens
	epoch        quota.Epoch
	at           quota.Micros // when level was valid; 0 before the first report
	storeTime    quota.Micros // the same on the store's clock; 0 if unknown

	credited quota.Tokens // credit from assignments after epoch; reset when epoch changes
	exact    bool         // one of those filled the bucket, so credited replaces level
	doubtful bool         // counted may be an underestimate; see demand.unknown

	confirmedAt    quota.Micros // time of the last confirmation, which late reports may predate
	confirmedEpoch quota.Epoch
}

// counted returns the last reported level, adjusted for later assignments.
func (g *levelGuess) counted() quota.Tokens {
	if g.exact {
		return g.credited
	}
	return g.level + g.credited
}

// observeRequests accepts only reports that contain requests. Other reports repeat the agent's last known level.
func (g *levelGuess) observeRequests(now quota.Micros, u quota.Usage, assigned quota.Epoch) {
	g.observe(now, u, assigned, hasRequests(u))
}

// observeChanges also accepts a report without requests if the level has changed, which indicates a refund.
func (g *levelGuess) observeChanges(now quota.Micros, u quota.Usage, assigned quota.Epoch) {
	if g.observe(now, u, assigned, hasRequests(u) || u.Level != g.lastReported) {
		g.at = now
	}
}

// observeState takes a level that did not come in a report.
func (g *levelGuess) observeState(now quota.Micros, b quota.BucketState, assigned quota.Epoch) {
	if g.hasNewer(b.At) {
		return
	}
	reported := g.lastReported
	if g.observe(now, quota.Usage{Level: b.Level, Burst: b.Burst, Epoch: b.Epoch, At: b.At}, assigned, true) {
		g.at = now
	}
	g.lastReported = reported
}

// hasNewer reports whether the estimate is newer than a level of this store time. Calm reports come seconds late, and
// results of remote charges overtake any report. A larger difference means that the store's clock has gone back.
func (g *levelGuess) hasNewer(storeTime quota.Micros) bool {
	const longestDelay = 10 * quota.Second
	return storeTime != 0 && storeTime < g.storeTime && g.storeTime-storeTime < longestDelay
}

func hasRequests(u quota.Usage) bool { return u.Admitted > 0 || u.Denied > 0 || u.Largest > 0 }

// observe accepts the first report and any informative one, unless it predates a lease that another agent has reported.
// assigned is the epoch of the region's latest lease, confirmed or not, or 0 if it has none.
func (g *levelGuess) observe(now quota.Micros, u quota.Usage, assigned quota.Epoch, informative bool) (accepted bool) {
	onShare := u.Epoch == 0 && assigned == 0 // the epoch is 0 whenever there is no lease
	outdated := !onShare && u.Epoch < g.epoch && now-g.confirmedAt < routeAge
	g.lastReported = u.Level
	if g.at > 0 && (!informative || outdated) {
		return false
	}
	switch {
	case u.Epoch == assigned:
		g.doubtful = onShare && u.Burst == 0 // an agent that cannot reach its store has not seen the bucket
	case u.Epoch < g.epoch, u.Epoch > g.epoch && u.Epoch < g.confirmedEpoch && g.credited > 0:
		g.doubtful = true // the report predates the credit from newer leases
	}
	g.level = u.Level
	g.storeTime = u.At
	g.burst = u.Burst
	if u.Epoch != g.epoch || onShare {
		g.epoch = u.Epoch
		g.credited = 0
		g.exact = false
	}
	return true
}

// credit applies an acknowledged assignment to the estimate, because the next report may come much later. A region
// surrenders only tokens that no longer fit, so if it surrendered any, its bucket is full.
func (g *levelGuess) credit(p *position, answer quota.Applied, unknown bool) {
	f := p.holding.Flight
	room := p.arriving().Burst
	switch {
	case answer.Surrendered > 0:
		g.credited = f.Lease.Burst
		g.exact = true
		g.doubtful = false
	case unknown, g.counted()+f.Credit > room:
		// The bucket was at most full, and is now capped at its new burst. Record that, or the same tokens would be
		// recalled again.
		g.credited = min(max(g.counted(), p.lease().Burst)+f.Credit, room)
		g.exact = true
		g.doubtful = false
	default:
		g.credited += f.Credit
	}
}

// advance applies the refill since the last report. It is called only before a lease changes: a continuously refilled
// estimate would perturb every plan and multiply the number of assignments.
func (g *levelGuess) advance(now quota.Micros, lease quota.Capacity) {
	g.level = refillByLease(lease, g.level, now-g.at)
	if g.exact {
		g.credited = refillByLease(lease, g.credited, now-g.at)
	}
	g.at = now
}

// refill returns a bucket's level after it has been idle for elapsed.
type refill func(lease quota.Capacity, level quota.Tokens, elapsed quota.Micros) quota.Tokens

func refillByLease(lease quota.Capacity, level quota.Tokens, elapsed quota.Micros) quota.Tokens {
	level, _ = lease.Refill(min(level, lease.Burst), elapsed)
	return level
}

// unknown reports whether the bucket must be assumed full, because its level is uncertain and no report is expected:
// the region has paused, or has not reported to a new leader. Overestimating is safer, because a recall corrects it. An
// underestimate would persist, and keep the tokens from other regions.
func (d *demand) unknown(now quota.Micros) bool {
	return d.bucket.doubtful && (d.reportedAt == 0 || now-d.lastRequest >= pauseAge)
}

// tokenCount is the estimated number of tokens in a region. Debt counts as 0.
type tokenCount struct {
	has      int64        // whole tokens once the assignment in flight is confirmed
	exact    quota.Tokens // like has, but not rounded
	reported int64        // whole tokens now
}

// returning returns how many tokens the region is about to give back.
func (c tokenCount) returning() int64 { return max(0, c.reported-c.has) }

// withReturning returns the tokens of a region that does not apply its recall, as when its store has failed.
func (c tokenCount) withReturning() quota.Tokens { return c.exact + quota.Whole(uint64(c.returning())) }

// countTokens estimates a region's tokens from its last report and later credit. d is nil if it has not reported.
func countTokens(now quota.Micros, p *position, d *demand, refill refill) tokenCount {
	lease := p.lease()
	arrived := false
	level := lease.Burst // without a report, assume a full bucket
	if d != nil {
		g := &d.bucket
		// A released lease has no epoch, but the credit from its release still counts.
		if g.epoch < max(p.holding.Epoch, g.confirmedEpoch) {
			level = g.counted()
		} else {
			level = g.level
			arrived = p.inFlight() // the report already reflects any assignment in flight
		}
		if !arrived {
			level = refill(lease, level, now-g.at)
			if d.unknown(now) {
				level = max(level, lease.Burst)
			}
		}
	}
	projected := level
	if p.inFlight() && !arrived {
		projected = min(level+p.holding.Flight.Credit, p.arriving().Burst)
	}
	return tokenCount{has: max(0, projected.Floor()), exact: max(0, projected), reported: max(0, level.Floor())}
}
