package planner

import "github.com/quorate/quorate/coordinator/quota"

// levelGuess is how many tokens the planner thinks a region's bucket has. Reports are rare and can be late, so the guess
// is a report, corrected by the assignments that the region has confirmed since:
//
//	a report says 100 of 450                   level 100                counted 100
//	a lease of 470 brings 20                   credited 20              counted 120
//	a lease of 10 makes it return tokens       credited 10, exact       counted 10
//	a report by that lease says 7              level 7, credited 0      counted 7
type levelGuess struct {
	said quota.Tokens // the level in the last report, believed or not

	// The last report that was believed: the bucket had level of burst, by the lease of epoch (0 for the share).
	level, burst quota.Tokens
	epoch        quota.Epoch
	at           quota.Micros // when level was true, 0 before the first report

	credited quota.Tokens // tokens that came with assignments after epoch; 0 when a report of another epoch is believed
	exact    bool         // one of these left the bucket full: credited is all that it has, and level does not count
	doubtful bool         // the bucket may hold more than counted says, see demand.unknown

	confirmedAt    quota.Micros // when the region last confirmed an assignment; older reports may be from before it
	confirmedEpoch quota.Epoch
}

// counted returns the tokens of the last report, and what assignments have changed since.
func (g *levelGuess) counted() quota.Tokens {
	if g.exact {
		return g.credited
	}
	return g.level + g.credited
}

// observeRequests believes only reports with requests. Others repeat the level that their agent saw last.
func (g *levelGuess) observeRequests(now quota.Micros, u quota.Usage, assigned quota.Epoch) {
	g.observe(now, u, assigned, hasRequests(u))
}

// observeChanges also believes a report without requests if it has another level: tokens were given back.
func (g *levelGuess) observeChanges(now quota.Micros, u quota.Usage, assigned quota.Epoch) {
	if g.observe(now, u, assigned, hasRequests(u) || u.Level != g.said) {
		g.at = now
	}
}

func hasRequests(u quota.Usage) bool { return u.Admitted > 0 || u.Denied > 0 || u.Largest > 0 }

// observe believes the first report, and each one with news, unless it is from before the lease that another agent has
// seen. assigned is the epoch of the region's newest lease, confirmed or not, and 0 without one.
func (g *levelGuess) observe(now quota.Micros, u quota.Usage, assigned quota.Epoch, news bool) (believed bool) {
	onShare := u.Epoch == 0 && assigned == 0 // the epoch is 0 before a lease, and again after its end
	outdated := !onShare && u.Epoch < g.epoch && now-g.confirmedAt < routeAge
	g.said = u.Level
	if g.at > 0 && (!news || outdated) {
		return false
	}
	switch {
	case u.Epoch == assigned:
		g.doubtful = onShare && u.Burst == 0 // an agent without its store has seen no bucket
	case u.Epoch < g.epoch, u.Epoch > g.epoch && u.Epoch < g.confirmedEpoch && g.credited > 0:
		g.doubtful = true // the report is of an older lease, and lacks the tokens that newer ones have brought
	}
	if g.level, g.burst = u.Level, u.Burst; u.Epoch != g.epoch || onShare {
		g.epoch, g.credited, g.exact = u.Epoch, 0, false
	}
	return true
}

// credit adds the tokens of the assignment in flight, which the region has answered, because its next report may come
// much later. A region returns the tokens that no longer fit into its bucket. So if it has returned any, the bucket is full.
func (g *levelGuess) credit(p *position, answer quota.Applied, unknown bool) {
	switch f, room := p.holding.Flight, p.arriving().Burst; {
	case answer.Surrendered > 0:
		g.credited, g.exact, g.doubtful = f.Lease.Burst, true, false
	case unknown, g.counted()+f.Credit > room:
		// The bucket was full at most, and now holds no more than its new burst. Keep this number, or the same tokens are recalled again.
		g.credited, g.exact, g.doubtful = min(max(g.counted(), p.lease().Burst)+f.Credit, room), true, false
	default:
		g.credited += f.Credit
	}
}

// advance adds what the bucket has gained by its lease since the last report, before the lease changes. Only then: a level
// that followed the rate between reports would change every plan a little, and multiply the assignments.
func (g *levelGuess) advance(now quota.Micros, lease quota.Capacity) {
	g.level = refillByLease(lease, g.level, now-g.at)
	if g.exact {
		g.credited = refillByLease(lease, g.credited, now-g.at)
	}
	g.at = now
}

// refill returns the level that a bucket has after some time without requests.
type refill func(lease quota.Capacity, level quota.Tokens, elapsed quota.Micros) quota.Tokens

func refillByLease(lease quota.Capacity, level quota.Tokens, elapsed quota.Micros) quota.Tokens {
	level, _ = lease.Refill(min(level, lease.Burst), elapsed)
	return level
}

// unknown reports whether the bucket has to count as full, because its level is in doubt and no report is to be expected:
// the region has paused, or has not reported to a new leader. A recall corrects a guess that is too high. A guess that is too low stays,
// and no other region gets the tokens.
func (d *demand) unknown(now quota.Micros) bool {
	return d.bucket.doubtful && (d.reportedAt == 0 || now-d.lastRequest >= pauseAge)
}

// tokenCount is how many tokens a region has by the guess. A debt counts as 0.
type tokenCount struct {
	has      int64        // as they will be when the assignment in flight is confirmed
	exact    quota.Tokens // the same with a part of the next one
	reported int64        // as they are now
}

// returning returns how many tokens the region is about to give back.
func (c tokenCount) returning() int64 { return max(0, c.reported-c.has) }

// countTokens counts the tokens of a region: those last reported, and those that it got since. d is nil without a report.
func countTokens(now quota.Micros, p *position, d *demand, refill refill) tokenCount {
	lease, arrived := p.lease(), false
	level := lease.Burst // without a report, assume a full bucket
	if d != nil {
		g := &d.bucket
		// A lease that has ended has no epoch any more, but what came with its end counts.
		if g.epoch < max(p.holding.Epoch, g.confirmedEpoch) {
			level = g.counted()
		} else {
			level, arrived = g.level, p.inFlight() // the report is by the assignment in flight, if there is one
		}
		if !arrived {
			if level = refill(lease, level, now-g.at); d.unknown(now) {
				level = max(level, lease.Burst)
			}
		}
	}
	then := level
	if p.inFlight() && !arrived {
		then = min(level+p.holding.Flight.Credit, p.arriving().Burst)
	}
	return tokenCount{has: max(0, then.Floor()), exact: max(0, then), reported: max(0, level.Floor())}
}
