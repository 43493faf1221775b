package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/quota"
)

// While remote charges serve a token bucket, its leases do not follow the demand: see remotecharge.Mode. The planner
// only brings the limit back to its standing shares, or gathers it in one bucket.

// reliesOnCharges reports whether the key's own strategy rests. It does not while regions or limits change.
func (div *division) reliesOnCharges() bool {
	if div.entry.traffic.Mode(div.now).MovesLeases() || !isAtEase(div.ledger, &div.account.Account) {
		return false
	}
	isChanging := func(a *allocation) bool { return a.share != a.nextShare }
	return div.overcommitted() == [2]bool{} && !slices.ContainsFunc(div.inReach, isChanging)
}

// decideByCharges is strategy.decide for such a key.
func decideByCharges(div *division) (short bool) {
	div.confirmAnswered(confirmTokens)
	for _, a := range div.allocations {
		a.readDemand(div.now, div.scale.idleAfter)
	}
	if div.entry.traffic.Mode(div.now) == remotecharge.Gathered {
		div.gather()
	} else {
		div.restoreShares()
	}
	div.repair()
	div.lookAt = min(div.lookAt, div.entry.traffic.NextChange(div.now))
	return false
}

// restoreShares ends all leases. A region whose share cannot wake yet first returns what it has beyond that.
func (div *division) restoreShares() {
	div.releaseAll()
	for _, a := range div.inReach {
		if rest := a.cur().min(partOf(a.share)); a.assignable() && rest != a.cur() {
			div.assign(a, rest, withoutCredit)
		}
	}
}

// gather recalls the limit from all regions but its home, which gets what the pool has.
func (div *division) gather() {
	for _, a := range div.inReach {
		var to part
		switch {
		case div.isHome(a):
			spare := div.spare()
			to = part{a.cur()[rate] + spare[rate], a.cur()[burst] + spare[burst]}
		case a.mustStayAwake():
			to = partOf(a.share.Min(a.lease()))
			div.deferred = true
		}
		if a.assignable() && to != a.cur() {
			div.assign(a, to, func(_ *allocation, growth quota.Tokens) quota.Tokens { return growth })
		}
	}
}

// maxHomeFillTime is the longest fill time, in seconds, of a limit that may be gathered in a region. The tokens are
// lost if that region fails, so a slower limit is gathered in the pool.
const maxHomeFillTime = 5

func (div *division) isHome(a *allocation) bool {
	mayHold := div.scale.fillTime < maxHomeFillTime && !a.drained && a.grant != shareOnly
	return mayHold && a.region.name == div.entry.traffic.Home()
}

// noteRationed tells the key's traffic which regions lack rate because they share the limit with others.
func (div *division) noteRationed() {
	for _, a := range div.inReach {
		competes := func(other *allocation) bool { return other != a && other.active() }
		if a.lacksRate() && slices.ContainsFunc(div.inReach, competes) {
			div.entry.traffic.Ration(div.now, a.region.name)
		}
	}
}

// remembersPayersUntil returns when all buckets that have paid remote charges are full again. Until then the entry
// stays, because nothing else knows their levels.
func (div *division) remembersPayersUntil() quota.Micros {
	if at := div.entry.windowChargedAt; at > 0 {
		return at + min(windowLength(div.entry.key, div.limit), div.scale.idleAfter)
	}
	last := div.entry.traffic.LastCharge()
	if last == 0 {
		return 0
	}
	const day = 24 * 60 * 60
	return last + between(seconds(div.scale.idleAfter), day, div.scale.fillTime)
}
