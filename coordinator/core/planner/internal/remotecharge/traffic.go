package remotecharge

import "github.com/quorate/quorate/coordinator/quota"

// Mode says how the requests for a key get the tokens that their region lacks.
type Mode uint8

const (
	// Leases follow the demand, and remote charges bridge the time until they arrive. This is the usual mode.
	Leases Mode = iota
	// LeasesOnly declines remote charges: some callers cannot use them, or the limit is being edited.
	LeasesOnly
	// Burst is for a single burst of requests, such as a page. A lease would come too late, so none moves.
	Burst
	// Shares is for a small limit that several regions use at once. Leases would chase single requests, so each region
	// keeps its standing share.
	Shares
	// Gathered is like Shares for costs that no share can hold. The whole limit is in one bucket: see Traffic.Home.
	Gathered
)

// IsShared reports whether several regions use the key, and rely on remote charges.
func (m Mode) IsShared() bool { return m == Shares || m == Gathered }

// MovesLeases reports whether the key's leases follow its demand.
func (m Mode) MovesLeases() bool { return m == Leases || m == LeasesOnly }

const (
	// burstLength is the time within which all charges of a burst arrive, and burstReported that for their reports.
	burstLength   = 100 * millisecond
	burstReported = 400 * millisecond

	// roomyRequests is how many requests of burst each region needs for leases to work well.
	roomyRequests = 8

	// A key is gathered if this part of its reports has a cost that no share can hold.
	gatheredFrom  = 0.15
	gatheredUntil = 0.05
	// A region with this part of the demand is the home of a gathered key.
	homeFrom  = 0.65
	homeUntil = 0.4

	// fewHasty is the part of a shared key's reports below which its callers without time to wait get no leases.
	fewHasty = 0.25

	// retryTime is how long leases move after one request has needed them, so that its retry finds the tokens.
	retryTime = 2 * quota.Second
	// slowLeasePeriods is the same for a slow limit, as a multiple of the time after which its key is idle.
	slowLeasePeriods = 5

	// minDenyTime is the shortest time for which AdviseDeny holds. An agent gets its next advice with the answer to its
	// next report, which may take longer than the backlog of a fast limit needs to drain.
	minDenyTime = quota.Second

	// A limit of up to strandedRequests gets no leases for strandedTime after a store has failed.
	strandedRequests = 32
	strandedTime     = 10 * quota.Second
)

// Traffic classifies the recent requests for one key under one limit.
type Traffic struct {
	limit     quota.Capacity
	idleAfter quota.Micros

	requestAt, chargeAt quota.Micros // the last ones
	// burstAt is when the first charge arrived, as long as the key has had only that burst. Otherwise it is 0.
	burstAt quota.Micros
	charges int

	regions      []regionLoad
	home         string
	interleaving interleaving

	farOver, steadilyOver overload

	// cost is that of the largest request in each report, and oversized is 1 if no bucket holds it.
	cost, oversized average
	isOversized     bool

	// hasty is 1 for a report with a request that could not have been charged remotely.
	hasty average
	// hastyAt is the last such request that has needed leases.
	hastyAt, hastyUntil quota.Micros
	leasesUntil         quota.Micros
	// sharesUntil is how long the key stays with its shares, because a region's store has failed.
	sharesUntil quota.Micros
}

// regionLoad is the demand of one region.
type regionLoad struct {
	name      string
	requestAt quota.Micros
	tokens    float64      // decays with each report
	share     quota.Tokens // the burst of its standing share
	weight    int64
	beyond    backlog // demand beyond the rate of its standing share
	// rationedUntil is how long it counts as wanting more than its fair share.
	rationedUntil quota.Micros
}

// average is the mean of about the last sixteen samples.
type average struct{ sum, weight float64 }

func (a *average) add(x float64) {
	const decay = 15.0 / 16
	a.sum = a.sum*decay + x
	a.weight = a.weight*decay + 1
}

func (a *average) value() float64 { return a.sum / max(1, a.weight) }

// NewTraffic begins to follow a key. It is idle if it has had no request for idleAfter.
func NewTraffic(limit quota.Capacity, idleAfter quota.Micros) *Traffic {
	return &Traffic{
		limit: limit, idleAfter: idleAfter,
		farOver: overload{threshold: farOver}, steadilyOver: overload{threshold: steadilyOver},
	}
}

// Limit returns the limit by which t judges.
func (t *Traffic) Limit() quota.Capacity { return t.limit }

// Charged notes a remote charge. isFirst says that the key has lived on its standing shares until now.
func (t *Traffic) Charged(now quota.Micros, isFirst bool) {
	if isFirst && t.chargeAt == 0 {
		t.burstAt = now
	}
	if now-t.burstAt > burstLength {
		t.burstAt = 0
	}
	t.charges++
	t.chargeAt = now
	t.requestAt = now
}

// ChargedWithoutStore notes a remote charge of a region whose store has failed. The lease of a small limit is usually
// all of it, and nobody can spend it while that store is down. So it is recalled if the store answers for a moment.
func (t *Traffic) ChargedWithoutStore(now quota.Micros, cost quota.Tokens) {
	t.Charged(now, false)
	if t.limit.Burst/strandedRequests <= cost {
		t.sharesUntil = now + strandedTime
	}
}

// Report is a region's usage of the key, which has requests.
type Report struct {
	Region string
	quota.Usage
	// Share is the region's standing share, and LargestBucket the largest burst that a region or the pool has without
	// leases.
	Share         quota.Capacity
	LargestBucket quota.Tokens
	// Weight is the region's weight for this limit.
	Weight int64
}

// Observe takes a report.
func (t *Traffic) Observe(now quota.Micros, r Report) {
	if now-t.requestAt >= t.idleAfter {
		t.interleaving = interleaving{}
	}
	t.requestAt = now
	t.notePatience(now, r)
	if r.Admitted > 0 && now-t.burstAt > burstReported {
		t.burstAt = 0
	}
	decided := float64(r.Admitted - r.Undecided + r.Denied) // a request that waits is in two reports
	if decided <= 0 {
		return
	}
	t.noteCost(r)
	part := t.noteLoad(now, r, decided)
	t.interleaving.observe(r.Region, decided/t.cost.value(), part)
	t.farOver.observe(now, decided, r.Denied > 0, t.limit.Rate, t.cost.value())
	t.steadilyOver.observe(now, decided, r.Denied > 0, t.limit.Rate, t.cost.value())
}

// notePatience takes note of callers who cannot make remote charges.
func (t *Traffic) notePatience(now quota.Micros, r Report) {
	if r.Patient {
		t.hasty.add(0)
		return
	}
	t.hasty.add(1)
	if t.sharesServeHasty(now, r) {
		t.hastyUntil = 0
	} else {
		t.noteHasty(now)
	}
}

// sharesServeHasty reports whether a key stays with its shares despite a request that cannot wait. That is so if such
// requests are few, and a retry finds its tokens in the share. Leases would chase single requests, and fail the others.
func (t *Traffic) sharesServeHasty(now quota.Micros, r Report) bool {
	isShared := t.interleaving.isOn && !t.isOversized && !t.suitsLeases(now)
	return isShared && t.hasty.value() < fewHasty && refillsSoon(r.Share, 0, max(r.Largest, quota.Token))
}

// noteHasty leaves the key to leases: for a moment after a stray request, and for longer if such requests recur.
func (t *Traffic) noteHasty(now quota.Micros) {
	t.hastyUntil = now + retryTime
	if t.hastyAt > 0 && now-t.hastyAt < t.idleAfter {
		t.hastyUntil = now + t.idleAfter
	}
	t.hastyAt = now
	t.burstAt = 0
}

func (t *Traffic) noteCost(r Report) {
	t.cost.add(float64(max(r.Largest, quota.Token)))
	oversized := 0.0
	if r.Largest > r.LargestBucket {
		oversized = 1
	}
	t.oversized.add(oversized)
	t.isOversized = exceeds(t.oversized.value(), t.isOversized, gatheredFrom, gatheredUntil)
}

// exceeds is a threshold with hysteresis: it turns on at from, and off below until.
func exceeds(x float64, isOn bool, from, until float64) bool { return x >= from || isOn && x >= until }

// noteLoad adds to the demand of a region, and returns its part of all demand.
func (t *Traffic) noteLoad(now quota.Micros, r Report, tokens float64) (part float64) {
	const decay = 0.975
	own := t.loadOf(r.Region)
	if own == nil {
		t.regions = append(t.regions, regionLoad{name: r.Region})
		own = &t.regions[len(t.regions)-1]
	}
	own.requestAt = now
	own.tokens += tokens
	own.share = r.Share.Burst
	own.weight = r.Weight
	own.beyond.add(now, tokens, perSecond(r.Share.Rate), 2*farOver.requests*t.cost.value())

	var total float64
	for i := range t.regions {
		t.regions[i].tokens *= decay
		total += t.regions[i].tokens
	}
	home := t.home
	t.home = Pool
	for _, load := range t.regions {
		if exceeds(load.tokens/total, load.name == home, homeFrom, homeUntil) {
			t.home = load.name
		}
	}
	return own.tokens / total
}

func (t *Traffic) loadOf(region string) *regionLoad {
	for i := range t.regions {
		if t.regions[i].name == region {
			return &t.regions[i]
		}
	}
	return nil
}

// MoveLeases notes that only a lease can serve some request. If a token takes over a second to refill, no request can
// wait for the fractions in the shares to become whole. Such a limit stays with leases while it is used to its end.
func (t *Traffic) MoveLeases(now quota.Micros) {
	isShared := t.Mode(now).IsShared()
	switch isSlow := !refillsSoon(t.limit, 0, quota.Token); {
	case isSlow && (isShared || now < t.leasesUntil):
		t.leasesUntil = now + slowLeasePeriods*t.idleAfter
	case isShared:
		t.leasesUntil = now + retryTime
	}
	t.burstAt = 0
}

// Ration notes that a region wants more than its fair share, while others use theirs. t may be nil.
func (t *Traffic) Ration(now quota.Micros, region string) {
	if t == nil {
		return
	}
	if load := t.loadOf(region); load != nil {
		load.rationedUntil = now + retryTime
	}
}

// Mode returns the key's mode. t may be nil.
func (t *Traffic) Mode(now quota.Micros) Mode {
	switch {
	case t == nil:
		return Leases
	case now < t.hastyUntil:
		return LeasesOnly
	case t.chargeAt <= t.hastyAt, now < t.leasesUntil, now-t.requestAt >= t.idleAfter:
		return Leases
	case now < t.sharesUntil:
		return Shares
	case t.burstAt > 0 && (t.charges > 1 || now < t.burstAt+burstLength):
		return Burst
	case !t.interleaving.isOn || t.suitsLeases(now):
		return Leases
	case t.isOversized:
		return Gathered
	}
	return Shares
}

// suitsLeases reports whether the limit is large enough to be divided. An overloaded one needs less room, because its
// buckets are always empty, and it needs the fairness of leases.
func (t *Traffic) suitsLeases(now quota.Micros) bool {
	cost := t.cost.value()
	var users float64
	sharesHold := true
	for _, load := range t.regions {
		if now-load.requestAt < t.idleAfter {
			users++
			sharesHold = sharesHold && load.holds(cost)
		}
	}
	requestsEach := float64(t.limit.Burst) / cost / users
	if t.isOverloaded(now) && !t.isOversized {
		return sharesHold || requestsEach >= 2
	}
	return requestsEach >= roomyRequests
}

// isOverloaded reports whether the key needs the fairness of leases. A little over the limit, remote charges are fair
// enough among regions of equal weight. They also waste no refill, whereas a quiet region's small lease denies its
// requests whenever a few come together.
func (t *Traffic) isOverloaded(now quota.Micros) bool {
	return t.farOver.isOn(now) || t.steadilyOver.isOn(now) && t.haveUnequalWeights(now)
}

// haveUnequalWeights reports whether the regions that use the key differ in weight.
func (t *Traffic) haveUnequalWeights(now quota.Micros) bool {
	var first *regionLoad
	for i := range t.regions {
		switch load := &t.regions[i]; {
		case now-load.requestAt >= t.idleAfter:
		case first == nil:
			first = load
		case load.weight != first.weight:
			return true
		}
	}
	return false
}

// holds reports whether the region's standing share holds a request, apart from the rounding of an average cost.
func (l *regionLoad) holds(cost float64) bool { return float64(l.share)+1 >= cost }

// NextChange returns when a mode whose leases do not move ends by itself.
func (t *Traffic) NextChange(now quota.Micros) quota.Micros {
	if end := t.burstAt + burstLength; now < end {
		return end
	}
	if now < t.sharesUntil {
		return min(t.sharesUntil, t.requestAt+t.idleAfter)
	}
	return t.requestAt + t.idleAfter
}

// LastCharge returns when the last remote charge arrived, 0 if none has. t may be nil.
func (t *Traffic) LastCharge() quota.Micros {
	if t == nil {
		return 0
	}
	return t.chargeAt
}

// Home returns where a gathered limit belongs: in the region with most of the demand, or else in the Pool.
func (t *Traffic) Home() string { return t.home }

// Advice returns what a region should do with the requests that its bucket denies, and for how long. left is the tokens
// outside of that region.
func (t *Traffic) Advice(now quota.Micros, region string, left quota.Tokens) (quota.Advice, quota.Micros) {
	switch mode := t.Mode(now); {
	case mode.IsShared():
		return quota.AdviseCharge, retryTime
	case t.farOver.isOn(now) && t.isSpent(left) && t.exceedsShare(region):
		return quota.AdviseDeny, max(t.farOver.until-now, minDenyTime)
	case mode == LeasesOnly:
		return quota.AdviseLease, t.hastyUntil - now
	case t.isRationed(now, region) && t.suitsLeases(now): // its charges would take the fair shares of the others
		return quota.AdviseLease, retryTime
	}
	return quota.NoAdvice, 0
}

// Rationed returns the regions that want more than their fair shares of a key that is far over its limit. Their charges
// are declined, because an agent has advice only for a moment after its own report. t may be nil.
func (t *Traffic) Rationed(now quota.Micros) (regions []string) {
	if t == nil || !t.farOver.isOn(now) || t.Mode(now).IsShared() || !t.suitsLeases(now) {
		return nil
	}
	for _, load := range t.regions {
		if now < load.rationedUntil {
			regions = append(regions, load.name)
		}
	}
	return regions
}

func (t *Traffic) isRationed(now quota.Micros, region string) bool {
	load := t.loadOf(region)
	return load != nil && now < load.rationedUntil
}

// isSpent reports whether no more is left than lies about in the buckets of an exceeded limit.
func (t *Traffic) isSpent(left quota.Tokens) bool {
	return float64(left) <= max(perSecond(t.limit.Rate), 2*t.cost.value()*float64(len(t.regions)))
}

func (t *Traffic) exceedsShare(region string) bool {
	load := t.loadOf(region)
	return load != nil && load.beyond.tokens >= 2*t.cost.value()
}
