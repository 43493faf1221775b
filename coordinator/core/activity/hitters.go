package activity

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Each agent sends its heavy hitters about once a second. They are all that the leader hears of the keys of local_first
// and per_region rate limits, so the counts of these keys are lower bounds. For a strict key they only win a place in
// the Log: its demand is exact, but comes in so many small reports that none of them may stand out.

// hitterIdle is how long after its last report a key is taken to have had no further requests.
const hitterIdle = 2 * quota.Second

// heavyHitters takes those in a message of a region that was sent at some time.
func (l *Log) heavyHitters(sent quota.Micros, from sender, all []quota.Usage) {
	for i := range all {
		u := &all[i]
		window := quota.MicrosOf(u.Window)
		if l.hasCountedSince(sent-window, from.region, u.Key) || l.isErasedSince(sent-window, u.Key) {
			continue
		}
		if e := l.count(sent, window, from, u); e != nil && u.Burst > 0 {
			e.place(from.region).noteLevel(sent, u)
		}
	}
}

// hasCountedSince reports whether the demand or the bookings of a region have told of a key since about some time.
func (l *Log) hasCountedSince(t quota.Micros, region string, k quota.Key) bool {
	e := l.keys[nameOf(k)]
	if e == nil {
		return false
	}
	reported := e.place(region).reported
	return reported != 0 && reported >= t-settled
}

// isWhole reports whether the key is that of a rate limit that each region has whole.
func (e *entry) isWhole() bool { return e.limit != nil && e.limit.Whole && e.budget.Counted == nil }

// readWhole is read for such a key. The region that has least left says what is spent.
func (e *entry) readWhole(now quota.Micros, regions []string) {
	e.keepPlaces(regions)
	e.spent = 0
	for _, name := range regions {
		p := e.place(name)
		p.part = e.perSecond(e.limit.Capacity)
		p.own = p.part
		e.spent = max(e.spent, e.spentIn(now, p))
	}
}

// SetGlobalBuckets gives the Log access to the leader's buckets of local-first keys, usually through
// planner.Term.SpentTogether. Only Tick calls that function.
func (l *Log) SetGlobalBuckets(spent func(now quota.Micros, k quota.Key, limit quota.Capacity) quota.Tokens) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.spentTogether = spent
}

// readGlobalBucket counts what all regions together have spent of a local-first key. A region's own bucket includes the
// others' usage only after its next report, so its last request may have seen none of it.
func (l *Log) readGlobalBucket(now quota.Micros, e *entry) {
	if l.spentTogether != nil && e.limit.Enforcement == rules.EnforcementLocalFirst {
		e.spent = max(e.spent, l.spentTogether(now, e.key, e.limit.Capacity))
	}
}

// spentIn estimates what one region has spent of such a key. A fraction of a token admits nothing, so it is spent.
func (e *entry) spentIn(now quota.Micros, p *place) quota.Tokens {
	idle := max(0, now-p.at-hitterIdle)
	slidOut := e.limit.Window > 0 && idle >= e.limit.Window
	if p.key != e.key || slidOut {
		return 0
	}
	level, _ := quota.Capacity{Rate: e.limit.Rate, Burst: p.burst}.Refill(p.level, idle)
	return p.burst - level/quota.Token*quota.Token
}
