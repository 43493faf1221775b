package planner

import (
	"math"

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

	said         quota.Tokens // the level in the last report
	level, burst quota.Tokens // of the region's bucket at levelAt
	levelAt      quota.Micros // the last report with requests: others repeat an old level
	epoch        quota.Epoch
	credited     quota.Tokens // tokens that came with assignments confirmed since
	exact        bool         // credited replaces level, see counted
	doubtful     bool         // the bucket may hold more than counted says, see unknown

	confirmedAt    quota.Micros // when the lease was last confirmed
	confirmedEpoch quota.Epoch
	// slotLimit is how many slots of a sliding window the region may use since then.
	slotLimit quota.Tokens
	nextFree  quota.Micros // when the first slot in use was to be free at that time, 0 if unknown
}

// scale has what the planner needs to know about a limit.
type scale struct {
	burst     int64        // whole tokens
	perSecond float64      // tokens a second
	maxDenied float64      // tokens a second that denials can add to the demand at most
	period    float64      // seconds of the limit's period
	fillTime  float64      // seconds from empty to full
	memory    quota.Micros // how fast the estimate of the rate fades
	idleAfter quota.Micros // a region without requests for so long is idle
	// dividesTokens is set if tokens are divided, and not only their rate: see quota.Limit.CountsTokens
	// and divide_tokens.go.
	dividesTokens bool
	// savesSlots is set for sliding windows of up to a minute: a region keeps free slots for its largest request also
	// during a pause. In longer ones, other regions would miss them for too long.
	savesSlots bool
}

func scaleOf(l quota.Limit) scale {
	s := scale{burst: l.Burst.Floor(), perSecond: l.Rate.PerSecond(), period: seconds(l.Rate.Per), fillTime: math.Inf(1)}
	if l.Window > 0 {
		s.perSecond = l.Steady(l.Capacity).PerSecond()
	}
	s.maxDenied = 2 * s.perSecond
	if s.perSecond == 0 {
		s.maxDenied = 2 * float64(s.burst) / seconds(horizon) // a fixed window: twice its tokens
	}
	if s.perSecond > 0 {
		s.fillTime = float64(s.burst) / s.perSecond
	}
	s.dividesTokens = l.Window == 0 && l.CountsTokens()
	s.savesSlots = l.Window > 0 && l.Window <= 60*quota.Second
	// These times grow with the fill time: requests for a limit by the hour can be minutes
	// apart.
	s.memory = quota.Micros(min(max(s.fillTime/8, 5), 300) * float64(quota.Second))
	if l.Window > 0 {
		// A region needs slots for what arrives in one window, so that is the memory.
		s.memory = quota.Micros(min(max(s.fillTime, 5), 300) * float64(quota.Second))
	}
	s.idleAfter = quota.Micros(min(max(s.fillTime, 10), 300) * float64(quota.Second))
	return s
}

// refillsSlowly reports whether the tokens for a request of this cost take half a second or more. Then single
// requests matter.
func (s scale) refillsSlowly(cost float64) bool { return s.perSecond <= 2*cost }

// observe adds a report of the region. assigned is the epoch of its newest lease, confirmed or not, and 0 without one.
func (d *demand) observe(now quota.Micros, u quota.Usage, agent string, assigned quota.Epoch, s scale) {
	d.agent, d.reportedAt = agent, now
	// Undecided leaves out requests that an earlier report has counted, and that were denied since.
	if d.waiting = max(0, d.stillWaiting(now)+u.Undecided-u.Denied); u.Undecided > 0 {
		d.waitingAt = now
	}
	d.observeLevel(now, u, assigned, s)
	if u.Largest >= d.largest || now-d.largestAt > s.idleAfter {
		d.largest, d.largestAt = u.Largest, now
	}
	window := quota.MicrosOf(u.Window)
	// Clients that retry at once must not look like unlimited demand.
	denied := min(tokens(u.Denied), s.maxDenied*max(seconds(window), 0.001))
	asked := tokens(u.Admitted) + denied
	d.asked.add(now, asked, d.requestCost(), window, s.memory)
	if asked > 0 {
		d.denied.add(now, denied/asked, window)
		if s.dividesTokens && now-d.lastRequest >= pauseAge {
			d.overload = 0 // who pauses does not always ask for more than there is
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
	if asked > 0 || u.Largest > 0 {
		d.levelAt = now
		d.lastRequest, d.emptied = now, u.Level < max(u.Largest, quota.Token)
		// Smaller requests that are admitted meanwhile do not help the one that was refused.
		if u.Refused > 0 || max(u.Largest, 1) >= d.refused || now-d.refusedAt >= pauseAge {
			d.refused, d.refusedAt, d.supplied = u.Refused, now, false
		} else {
			d.supplied = u.Level >= d.refused
		}
	}
}

// observeLevel takes what a report says of the bucket. A report without requests repeats the level that its agent saw last, unless
// tokens were given back. And the report of one agent may be from before the lease that another one has seen.
func (d *demand) observeLevel(now quota.Micros, u quota.Usage, assigned quota.Epoch, s scale) {
	repeats := u.Admitted <= 0 && u.Denied <= 0 && u.Largest <= 0 && (u.Level == d.said || !s.dividesTokens)
	onShare := u.Epoch == 0 && assigned == 0 // the epoch is 0 before a lease, and again after its end
	outdated := !onShare && u.Epoch < d.epoch && now-d.confirmedAt < routeAge
	d.said = u.Level
	if d.levelAt > 0 && (repeats || outdated) {
		return
	}
	if s.dividesTokens {
		d.levelAt = now
	}
	switch {
	case u.Epoch == assigned:
		d.doubtful = onShare && u.Burst == 0 // an agent without its store has seen no bucket
	case u.Epoch < d.epoch, u.Epoch > d.epoch && u.Epoch < d.confirmedEpoch && d.credited > 0:
		d.doubtful = true // the report is of an older lease, and lacks the tokens that newer ones have brought
	}
	if d.level, d.burst = u.Level, u.Burst; u.Epoch != d.epoch || onShare {
		d.epoch, d.credited, d.exact = u.Epoch, 0, false
	}
}

// counted returns the tokens of the last report, and what assignments have changed since.
func (d *demand) counted() quota.Tokens {
	if d.exact {
		return d.credited
	}
	return d.level + d.credited
}

// unknown reports whether the bucket has to count as full, because its level is in doubt and no report is to be expected:
// the region has paused, or has not reported to a new leader. A recall corrects a guess that is too high. A guess that is too low stays,
// and no other region gets the tokens.
func (d *demand) unknown(now quota.Micros) bool {
	return d.doubtful && (d.reportedAt == 0 || now-d.lastRequest >= pauseAge)
}

// assume fills in for reports that a new leader does not have yet: the region uses the
// whole rate of its lease, and its bucket is full. It weighs only 50 ms, so the first
// real report outweighs it.
func (d *demand) assume(now quota.Micros, rate quota.Rate) {
	d.doubtful = true
	const w = 0.05
	d.asked = arrivals{count: rate.PerSecond() * w, covered: w, elapsed: w, at: now}
	d.lastRequest, d.reportedAt, d.levelAt = now, now, now
	d.confirmedAt = now - 1 // the new leader does not know how many slots are in use: see slotsMayBeFree
}

// refill adds what the bucket has gained by its lease since the last report, before the lease changes. Only then: a level
// that followed the rate between reports would change every plan a little, and multiply the assignments.
func (d *demand) refill(now quota.Micros, lease quota.Capacity) {
	d.level, _ = lease.Refill(min(d.level, lease.Burst), now-d.levelAt)
	if d.exact {
		d.credited, _ = lease.Refill(min(d.credited, lease.Burst), now-d.levelAt)
	}
	d.levelAt = now
}

// confirm adds the credit of an assignment that the region has confirmed, because its next
// report may come much later. A region returns the tokens that no longer fit into its bucket. So
// if it has returned any, the bucket is full. s is the region before the confirmation.
func (d *demand) confirm(now quota.Micros, s *allocation, answer quota.Applied) {
	h := s.holding
	d.confirmedAt = now // older reports may be from before the lease
	d.slotLimit, d.confirmedEpoch, d.nextFree = h.Flight.Lease.Burst, h.Epoch, 0
	if answer.NextFree > 0 {
		d.nextFree = now + quota.MicrosOf(answer.NextFree)
	}
	if d.epoch >= h.Epoch {
		return // the last report is of this lease: its level has the credit, and the credit did not help what it refused
	}
	d.supplied = d.supplied || h.Flight.Credit >= max(d.refused, d.stillWaiting(now))
	switch {
	case answer.Surrendered > 0:
		d.credited, d.exact, d.doubtful = h.Flight.Lease.Burst, true, false
	case d.unknown(now), d.counted()+h.Flight.Credit > s.arriving().Burst:
		// The bucket was full at most, and now holds no more than its new burst. Keep this number, or the same tokens are recalled again.
		d.credited, d.exact, d.doubtful = min(max(d.counted(), s.lease().Burst)+h.Flight.Credit, s.arriving().Burst), true, false
	default:
		d.credited += h.Flight.Credit
	}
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
	return share == 0 || d.level < d.burst/2 || d.denies(now) || d.largest > share || d.refused > 0 && !d.supplied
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

// asks reports whether a request of the region waits for tokens, or was denied a moment ago. If the region
// denies many requests, the limit is probably used up everywhere, and single tokens need not be moved.
func (d *demand) asks(now quota.Micros) bool {
	return d.refused > 0 && now-d.refusedAt < pauseAge && !d.overloaded()
}

// overloaded reports whether the region has denied many of its last requests.
func (d *demand) overloaded() bool { return d.overload >= 0.3 }

// misses reports whether the region asks, and has not got the tokens yet.
func (d *demand) misses(now quota.Micros) bool { return d.asks(now) && !d.supplied }

// denies reports whether the region has denied more than 1 % of its requests lately.
func (d *demand) denies(now quota.Micros) bool { return d.denied.read(now) > 0.01 }

// overloadMemory is over how many requests a region's overload is averaged.
const overloadMemory = 20

const (
	// targetFill is how full a bucket should stay: half full, it has tokens for a burst of
	// requests and room for the refill.
	targetFill = 0.5
	// headroom is the rate that a region gets, relative to its arrivals.
	headroom = 1.01
	// denialGain is how much more rate a region gets if all its requests are denied, because some
	// denied clients do not come back. A larger one would take rate from others and waste it.
	denialGain = 0.25
	// burstDeviations is for how many standard deviations of the arrivals a bucket should have
	// tokens. The arrivals are counted over the time of one correction, see damping.
	burstDeviations = 4
	// minArrivals is how many requests arrive at least during one correction. With fewer, the
	// level shows only noise.
	minArrivals = 50
	// dampingLags is how long a correction takes, in multiples of the time that an assignment
	// takes, up to maxDamping seconds. Nobody can use rate that is on its way, so quick
	// corrections are expensive.
	dampingLags, maxDamping = 40, 4
	// levelGain is how strongly the level corrects the rate; damping divides it. fullGain is added
	// as the bucket fills up, without damping, because a full bucket wastes rate.
	levelGain, fullGain = 0.8, 1.25
)

// wish is what one region needs.
type wish struct {
	part              // rate and burst
	low         bool  // it is running out of tokens
	level       int64 // whole tokens in its bucket
	largestCost int64 // cost of the largest request to plan for, 0 if none is expected; see nextCost
	waiting     int64 // tokens for which requests wait now
}

// nextCost returns for how large a request the region needs tokens, in whole tokens. A request that it has now comes
// before a larger one that may come again, for which the tokens could take minutes to be there.
func (d *demand) nextCost(now quota.Micros) int64 {
	if d.asks(now) {
		return ceilTokens(d.refused)
	}
	return ceilTokens(d.largest)
}

// withMargin returns a little more than the cost of a request, because small requests can take tokens before it comes again.
func withMargin(cost int64) int64 { return cost + cost/16 }

// largestCost returns the cost of the largest request for which the region needs room. It is 0 if that request
// can never be admitted, if it was long ago, or if the region had no request within the horizon and saves no slots.
func (d *demand) largestCost(now quota.Micros, s scale) int64 {
	cost := ceilTokens(d.largest)
	if cost > s.burst || now-d.largestAt > s.idleAfter || !s.savesSlots && now-d.lastRequest >= horizon {
		return 0
	}
	return cost
}

// wish returns what the region needs. lease is its lease, or its share if it has none.
// The rate follows the arrivals, and the burst is large enough for their noise. The level
// then corrects the rate: if the bucket is more than half full, the rate is too large, and
// if it is less, too small. Near half full the correction is small, so the rate does not
// oscillate.
func (d *demand) wish(now quota.Micros, r *region, lease quota.Capacity, leased bool, s scale) wish {
	w := wish{level: lease.Burst.Floor(), waiting: d.waits(now)}
	if s.perSecond <= 0 {
		w.part, w.low = part{0, s.burst}, true
		return w
	}
	cost, asked := d.requestCost(), d.rate(now, r, s)
	damping := max(1, min(dampingLags*seconds(r.lag), maxDamping)) // seconds
	if !s.dividesTokens {
		damping = max(damping, min(minArrivals*cost/max(asked, 1e-9), s.fillTime))
	}
	need := max(1, burstDeviations*math.Sqrt(cost*damping*min(asked, s.perSecond)))
	w.largestCost = d.largestCost(now, s)
	need = max(need, float64(w.largestCost))
	if !s.dividesTokens && w.waiting > 0 { // tokens travel only with more burst
		need = max(need, tokens(lease.Burst-d.level+d.stillWaiting(now)))
	}
	need = math.Ceil(min(need, float64(s.burst)))
	w.low = d.denies(now) || w.waiting > 0 || d.level < min(d.burst/2, quota.Tokens(need/3*float64(quota.Token)))

	want := asked * headroom * (1 + denialGain*d.denied.read(now))
	if d.fresh(now) {
		w.level = max(d.level.Floor(), 0)
	}
	if s.dividesTokens {
		want = d.useful(want)
	} else if d.fresh(now) {
		room := need
		if leased {
			room = max(1, min(need, tokens(d.burst)))
		}
		off := targetFill - min(max(tokens(d.level), 0), room)/room
		over := 4 * min(off, 0) * min(off, 0) // from 0 if half full to 1 if full
		want += off * room * (levelGain/damping + fullGain*over*over)
	}
	want = min(max(want, 0), s.perSecond)
	w.part = part{int64(want * s.period * float64(quota.Token)), int64(need)}
	return w
}

// useful lowers a rate as the bucket fills up, because a full bucket wastes it. Limits whose
// tokens are divided get no other correction by the level: their buckets hold more than the noise
// of their arrivals, so the rate would swing.
func (d *demand) useful(rate float64) float64 {
	fill := tokens(d.level) / max(1, tokens(d.burst))
	over := min(max(fill-targetFill, 0)/(1-targetFill), 1)
	return rate * (1 - over*over)
}

// lostLease reports whether the region's bucket has lost a lease that it had confirmed. It looks
// only at reports with requests, because others repeat old values, and only some time after the
// confirmation, because older reports may still arrive.
func (d *demand) lostLease(epoch quota.Epoch, lease quota.Capacity) bool {
	return d.reportedAt == d.lastRequest && d.reportedAt > d.confirmedAt+routeAge && (d.epoch < epoch || d.burst < lease.Burst)
}
