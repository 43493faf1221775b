package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// demand is what the planner knows about one region's requests for one key.
type demand struct {
	region string
	agent  string // the last one that reported the key

	asked       arrivals     // of requests, admitted and denied
	denied      fraction     // part of these that was denied
	overload    float64      // the same, over the last requests
	lastRequest quota.Micros // when a request was last reported, -never at first
	emptied     bool         // after it, the bucket had too little for another one
	waiting     quota.Tokens // for which requests wait
	waitingAt   quota.Micros // when the youngest of these requests was reported
	resumedAt   quota.Micros // when requests began again after a pause
	reportedAt  quota.Micros // the last report

	largest   quota.Tokens // largest cost of one request lately
	largestAt quota.Micros
	refused   quota.Tokens // cost of a request that waits for tokens or was denied, 0 if there is none
	refusedAt quota.Micros
	supplied  bool // the tokens for it have arrived

	// Since starvedAt each report with requests had one that found too few tokens, and there was no pause. It is 0 if
	// the last one had none. Reports of requests that only wait for another limit do not count.
	starvedAt quota.Micros
	// roomChangedAt is when the region last got room for its largest request, or lost it: see turns.go.
	roomChangedAt quota.Micros
	// inLineSince is its place in the order of turns: when its requests began, or its last turn ended.
	inLineSince quota.Micros
	saving      saving

	// reserve is the level below which the region pays no remote charge. It is believed until reserveUntil.
	reserve      quota.Tokens
	reserveUntil quota.Micros

	bucket levelGuess
	slots  slotAnswer
}

// observe adds a report of the region. assigned is the epoch of its newest lease, confirmed or not, and 0 without one.
func (d *demand) observe(now quota.Micros, u quota.Usage, agent string, assigned quota.Epoch, by strategy) {
	s := by.scale
	d.agent, d.reportedAt = agent, now
	// Undecided leaves out requests that an earlier report has counted, and that were denied since.
	if d.waiting = max(0, d.stillWaiting(now)+u.Undecided-u.Denied); u.Undecided > 0 {
		d.waitingAt = now
	}
	isCurrent := !d.bucket.hasNewer(u.At)
	if isCurrent {
		by.observeLevel(&d.bucket, now, u, assigned)
	}
	d.noteLargest(now, u.Largest, s)
	window := quota.MicrosOf(u.Window)
	// Clients that retry at once must not look like unlimited demand.
	denied := min(tokens(u.Denied), s.maxDenied*max(seconds(window), 0.001))
	asked := tokens(u.Admitted) + denied
	d.asked.add(now, asked, d.requestCost(), window, s.memory)
	if asked > 0 {
		d.denied.add(now, denied/asked, window)
		if now-d.lastRequest >= s.overloadAge {
			d.overload = 0
		}
		if now-d.lastRequest >= horizon {
			d.resumedAt = now
		}
	}
	// Requests that wait are left out. Otherwise a region in which all of them wait in vain would not be overloaded.
	if decided := tokens(max(0, u.Admitted-u.Undecided)) + denied; decided > 0 {
		f := math.Exp(-decided / d.requestCost() / overloadMemory)
		d.overload = d.overload*f + denied/decided*(1-f)
	}
	// A request that waits is counted only once. That report may be lost, or followed by an older one of another agent.
	waitsUnnoticed := u.Refused > 0 && d.refused == 0
	if asked > 0 || u.Largest > 0 || waitsUnnoticed {
		d.noteStarving(now, u, s)
		d.saving.observe(now, u, s)
		if now-d.lastRequest >= horizon {
			d.inLineSince = now
		}
		d.lastRequest = now
		d.emptied = u.Level < max(u.Largest, quota.Token)
		if isCurrent {
			d.bucket.at = now
		}
		// Smaller requests that are admitted meanwhile do not help the one that was refused.
		if u.Refused > 0 || max(u.Largest, 1) >= d.refused || now-d.refusedAt >= pauseAge {
			d.refused, d.refusedAt, d.supplied = u.Refused, now, false
		} else {
			d.supplied = u.Level >= d.refused
		}
	}
}

// noteLargest takes the largest cost of a report. The request that the region saves for counts as a part of each.
func (d *demand) noteLargest(now quota.Micros, cost quota.Tokens, s scale) {
	if d.saving.lasts(now) {
		cost = max(cost, d.saving.cost)
	}
	if cost >= d.largest || now-d.largestAt > s.idleAfter {
		d.largest = cost
		d.largestAt = now
	}
}

// noteStarving takes a report with requests, before lastRequest has it. A request that the refill does not serve within
// a turn is no queue: it needs the tokens that other regions have, however often it comes.
func (d *demand) noteStarving(now quota.Micros, u quota.Usage, s scale) {
	waitsForAnotherLimit := u.Refused <= 0 && u.Admitted <= u.Undecided
	switch {
	case waitsForAnotherLimit && now-d.lastRequest < pauseAge: // the queue has not moved
	case u.Refused <= 0, tokens(u.Refused) > s.perSecond*shortestTurn:
		d.starvedAt = 0
	case d.starvedAt == 0 || now-d.lastRequest >= pauseAge:
		d.starvedAt = now
	}
}

// assume fills in for reports that a new leader does not have yet: the region uses the
// whole rate of its lease, and its bucket is full. It weighs only 50 ms, so the first
// real report outweighs it.
func (d *demand) assume(now quota.Micros, rate quota.Rate) {
	d.bucket.doubtful = true
	const w = 0.05
	d.asked = arrivals{count: rate.PerSecond() * w, covered: w, elapsed: w, at: now}
	d.lastRequest, d.reportedAt, d.bucket.at = now, now, now
	d.bucket.confirmedAt = now - 1 // the new leader does not know how many slots are in use: see slotsMayBeFree
}

// confirm notes the answer to the assignment in flight. p is the region before the confirmation.
func (d *demand) confirm(now quota.Micros, p *position, answer quota.Applied) {
	d.bucket.confirmedAt, d.bucket.confirmedEpoch = now, p.holding.Epoch
	if d.bucket.epoch >= p.holding.Epoch {
		return // the last report is of this lease: its level has the credit, and the credit did not help what it refused
	}
	d.supplied = d.supplied || p.holding.Flight.Credit >= max(d.refused, d.stillWaiting(now))
	d.bucket.credit(p, answer, d.unknown(now))
}

func tokens(t quota.Tokens) float64 { return float64(t) / float64(quota.Token) }

// requestCost returns the largest cost of one request lately, in tokens and at least 1.
func (d *demand) requestCost() float64 { return max(1, tokens(d.largest)) }

// rate returns how many tokens a second requests ask for.
func (d *demand) rate(now quota.Micros, r *region, s scale) float64 {
	agents, since := 1, quota.Micros(0)
	if r != nil {
		agents, since = len(r.agents), r.reconnectedAt
	}
	return d.asked.rate(agents, d.requestCost(), now-max(d.lastRequest, since), s.memory)
}

// fresh reports whether the reported level is recent enough to use.
func (d *demand) fresh(now quota.Micros) bool { return now-d.reportedAt <= quota.Second }

// needsMore reports whether the region needs more than its share: it denies requests, its
// bucket is below half, or one request costs more than the bucket can hold, or than it has.
func (d *demand) needsMore(now quota.Micros, share quota.Tokens) bool {
	if now-d.lastRequest > routeAge {
		return false
	}
	return share == 0 || d.bucket.level < d.bucket.burst/2 || d.denies(now) || d.largest > share || d.refused > 0 && !d.supplied
}

// waits returns the tokens for which requests wait. If the region denies many requests, the limit is probably used up
// everywhere, and then tokens would follow each of them.
func (d *demand) waits(now quota.Micros) int64 {
	if d.denies(now) {
		return 0
	}
	return ceilTokens(d.stillWaiting(now))
}

// stillWaiting returns the tokens of the requests that can still be waiting. If their agent has crashed, or a report was lost,
// nobody says that they have ended.
func (d *demand) stillWaiting(now quota.Micros) quota.Tokens {
	if now-d.waitingAt > quota.MicrosOf(rules.MaxColdStartWait) {
		return 0
	}
	return d.waiting
}

// refusal says what has become of a request of the region that waits for tokens, or was denied a moment ago.
type refusal uint8

const (
	noRefusal  refusal = iota
	supplied           // the region has the tokens for it now
	unsupplied         // it still has too few
)

// refusal is noRefusal also if the region denies many requests: the limit is probably used up everywhere, and single
// tokens need not be moved.
func (d *demand) refusal(now quota.Micros) refusal {
	switch {
	case d.refused <= 0 || now-d.refusedAt >= pauseAge || d.overloaded(now):
		return noRefusal
	case d.supplied:
		return supplied
	}
	return unsupplied
}

// justBegan reports whether requests began less than 1 s ago, so that their rate is uncertain. d may be nil.
func (d *demand) justBegan(now quota.Micros) bool {
	return d != nil && now-d.lastRequest < pauseAge && now-d.resumedAt < quota.Second
}

// overloaded reports whether the region has denied many of its last requests, or has had a queue for some time. Callers
// in a queue ask so rarely that their denials alone would show it too late.
func (d *demand) overloaded(now quota.Micros) bool {
	return d.deniesMany() || d.hasQueue(now)
}

// hasQueue reports whether some request has found too few tokens in each report for some time.
func (d *demand) hasQueue(now quota.Micros) bool {
	return d.starvedAt > 0 && now-d.starvedAt >= pauseAge
}

// blockingDebt returns the debt that the region has to repay before its queue moves.
func (d *demand) blockingDebt(now quota.Micros) quota.Tokens {
	if !d.hasQueue(now) || now-d.lastRequest >= askAge {
		return 0
	}
	return max(0, -d.bucket.counted())
}

// deniesMany reports whether the region has denied many of its last requests.
func (d *demand) deniesMany() bool { return d.overload >= 0.3 }

// denies reports whether the region has denied more than 1 % of its requests lately.
func (d *demand) denies(now quota.Micros) bool { return d.denied.read(now) > 0.01 }

// overloadMemory is over how many requests a region's overload is averaged.
const overloadMemory = 20

// lostEpoch reports whether the region's store has lost a lease that it had confirmed.
func (d *demand) lostEpoch(h ledger.Holding) bool { return d.showsLease() && d.bucket.epoch < h.Epoch }

// lostLease also looks at the burst. That is wrong for a sliding window, where a region may admit by less than its lease.
func (d *demand) lostLease(h ledger.Holding) bool {
	return d.lostEpoch(h) || d.showsLease() && d.bucket.burst < h.Lease.Burst
}

// showsLease reports whether the last report must be by the confirmed lease. It has requests, because others repeat old
// values, and came some time after the confirmation, because older reports may still arrive.
func (d *demand) showsLease() bool {
	return d.reportedAt == d.lastRequest && d.reportedAt > d.bucket.confirmedAt+routeAge
}
