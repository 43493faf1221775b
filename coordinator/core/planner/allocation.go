package planner

import (
	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// allocation is one region in a division: what it has of the key, what it needs, and what it should get.
type allocation struct {
	region      *region
	incarnation string // ledger.Session.Counters
	weight      int64
	rank        uint64
	reachable   bool // it would probably confirm an assignment
	unaccounted bool // see region.mayHaveUnaccountedTokens
	drained     bool // it has given up its standing share: see drain.go
	grant       grant
	position

	demand       *demand      // nil if it has not reported the key
	idleFor      quota.Micros // time since the last request
	unchangedFor quota.Micros // time since the last change of its lease
	use          use
	refusal      refusal
	denies       bool // it is active, and has denied some of its last requests
	wish

	fair, goal part  // fair part of what is needed; the same plus a part of the surplus
	growth     part  // part of what the pool can give now; 0 before setGrowth
	fromPool   int64 // tokens that it gets from the pool now
}

// grant says which leases a region may get now.
type grant uint8

const (
	anyLease  grant = iota
	awakeOnly       // for a moment none below its share, see region.staysAwake
	shareOnly       // it can get no more than its share, so it keeps that: see lane.hasRoom
)

// use says how much a region uses a key.
type use uint8

const (
	idle   use = iota // it had no requests lately
	modest            // it had, and its share is enough, or all that it can get
	active            // it had, and needs more than its share, or has a lease
)

func (a *allocation) mustStayAwake() bool { return a.grant != anyLease }
func (a *allocation) active() bool        { return a.use == active }
func (a *allocation) asks() bool          { return a.refusal != noRefusal }
func (a *allocation) misses() bool        { return a.refusal == unsupplied }

// assignable reports whether the region can get an assignment now.
func (a *allocation) assignable() bool { return a.reachable && !a.unaccounted && !a.inFlight() }

// canGive reports whether anything can be recalled from the region now.
func (a *allocation) canGive() bool {
	return a.assignable() && (a.leased() || a.canSleep && !a.held && !a.share.IsZero())
}

// burstForCredit returns the burst that the region needs for its tokens from the pool: they travel only with more burst.
func (a *allocation) burstForCredit() int64 { return ceilTokens(a.reserved().Burst) + a.fromPool }

// claim returns a claim with the region's weight.
func (a *allocation) claim(floor, want int64) fairshare.Claim {
	return fairshare.Claim{Weight: a.weight, Floor: floor, Want: want}
}

// useWithin returns how much the region uses the key, if it is idle after so long without requests.
func (a *allocation) useWithin(now, idleAfter quota.Micros) use {
	if a.drained {
		idleAfter = restAge
	}
	switch d := a.demand; {
	case d == nil || now-d.lastRequest >= idleAfter:
		return idle
	case a.grant != shareOnly && (a.held || d.needsMore(now, a.share.Burst)):
		return active
	}
	return modest
}

// readDemand sets all that the region's demand says of it, but the wish.
func (a *allocation) readDemand(now, idleAfter quota.Micros) {
	a.use, a.unchangedFor = a.useWithin(now, idleAfter), never
	if d := a.demand; d != nil {
		a.unchangedFor, a.refusal, a.denies = now-d.bucket.confirmedAt, d.refusal(now), a.active() && d.overload > 0.02
	}
}

// position is what the ledger has of one region and one key.
type position struct {
	// share is the standing share that the ledger counts. nextShare is that of the newest
	// configuration; the region may adopt it when there is room for it.
	share, nextShare quota.Capacity
	canSleep         bool // the lease may be smaller than the share
	held             bool // holding is set
	holding          ledger.Holding
}

// positionIn returns the position of a region, without nextShare.
func positionIn(acct *ledger.Account, region string) position {
	p := position{share: acct.Share(region), canSleep: acct.Sleeps()}
	p.holding, p.held = acct.Holding(region)
	return p
}

func (p *position) leased() bool   { return p.held && p.holding.Leased }
func (p *position) inFlight() bool { return p.held && p.holding.Flight != nil }
func (p *position) cur() part      { return partOf(p.lease()) }

// lease returns the confirmed lease, or the share if there is none.
func (p *position) lease() quota.Capacity {
	if p.leased() {
		return p.holding.Lease
	}
	return p.share
}

// reserved returns what the ledger counts for the region (I1).
func (p *position) reserved() quota.Capacity {
	if !p.held {
		return p.share
	}
	return p.holding.Reserve(p.share, p.canSleep)
}

// arriving returns what the ledger will count when the assignment in flight is confirmed.
func (p *position) arriving() quota.Capacity {
	if p.canSleep && !p.holding.Flight.Release {
		return p.holding.Flight.Lease
	}
	return p.share.Max(p.holding.Flight.Lease)
}

// creditInFlight returns the tokens that a lease in flight brings, and its epoch. Both are 0 for a release, after which
// the bucket has no epoch that could show its arrival.
func (p *position) creditInFlight() (quota.Tokens, quota.Epoch) {
	if !p.inFlight() || p.holding.Flight.Release || p.holding.Flight.Credit == 0 {
		return 0, 0
	}
	return p.holding.Flight.Credit, p.holding.Epoch
}

// awakeShare returns how much room the standing share needs, now and under the newest
// configuration. A sleeping share needs none.
func (p *position) awakeShare() part {
	if p.canSleep && p.held {
		return part{}
	}
	return partOf(p.share.Max(p.nextShare))
}

// floor returns what the region must keep: a share that cannot sleep, or one that has to grow,
// because the region adopts no configuration before there is room for its new share.
func (p *position) floor() part {
	if p.canSleep && p.share.Covers(p.nextShare) {
		return part{}
	}
	return p.awakeShare()
}

// part is a part of a limit: the rate in micro-tokens a period, and the burst in whole
// tokens. These two dimensions are divided separately.
type part [2]int64

const rate, burst = 0, 1

// partOf rounds the burst up.
func partOf(c quota.Capacity) part { return part{int64(c.Rate.Tokens), ceilTokens(c.Burst)} }

func (p part) sub(q part) part { return part{p[rate] - q[rate], p[burst] - q[burst]} }
func (p part) max(q part) part { return part{max(p[rate], q[rate]), max(p[burst], q[burst])} }
func (p part) min(q part) part { return part{min(p[rate], q[rate]), min(p[burst], q[burst])} }

// ceilTokens rounds up to whole tokens.
func ceilTokens(t quota.Tokens) int64 { return (t + quota.Token - 1).Floor() }
