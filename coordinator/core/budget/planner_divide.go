package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file divides what is left of one key among the regions. The aim is that requests rarely wait for the leader, and
// that a customer can still spend the whole budget in one region:
//
//   - Each region gets its share: its part of standing_share, and at least one request. If too little is left, all
//     shares are halved until they fit: three shares of 200 become 100 each when 500 are left, and 50 below 300. So
//     most keys need no per-key allowance, and a share changes only a few times in a period.
//   - A region that spends fast gets several times its last batch, as in TCP's slow start, and at most half of what
//     is free.
//   - A region whose requests do not fit has a pending want. It gets at least the smallest request's cost, and the
//     other regions yield. Older wants come first.
//   - A region that is about to exhaust a key has a pending want, too. What its next batches need is not divided
//     into shares. Otherwise the others would yield half of the rest again and again, and each time its requests
//     would wait.
//   - No allowance exceeds its ceiling (planner_allowance.go), and a drained region keeps only what it uses.
//   - Nothing is taken from a silent (unreachable) region, which may still be spending it. Expiring its allowance
//     would overshoot in every long partition. Nor is anything taken while its store recovers (planner_recovery.go).

// shareOf returns a region's standing share of the limit l, for a customer whose total is burst.
func shareOf(l *rules.Limit, burst quota.Tokens, region string, all quota.Shares) quota.Tokens {
	limit := l.Limit
	limit.Burst = burst
	limit.Alone = 0
	share := limit.StandingShare(region, all).Burst
	if share != 0 {
		return share
	}
	if weight, _ := limit.WeightOf(region, all); weight <= 0 || limit.Standing <= 0 {
		return 0
	}
	// The share was rounded down to 0. Make it one request, if the limit suffices for that in every region.
	var together quota.Tokens
	for _, s := range all {
		together += max(quota.Token, limit.StandingShare(s.Region, all).Burst)
	}
	if together > burst {
		return 0
	}
	return quota.Token
}

// participant is one region in the division of a key.
type participant struct {
	region *region
	// silent is true if the region is unreachable. Then only has is set.
	silent bool
	// has is the region's current allowance. For a silent region, it is the most that it may be using.
	has quota.Tokens
	// share is its part of standing_share, halved until all shares fit.
	share quota.Tokens
	// entitled is what the others must leave to it: its share, or more for a pending want. The part above its ceiling is
	// granted to nobody.
	entitled quota.Tokens
	// want is the region's pending want, or zero if it has none that the remaining budget can meet.
	want pendingWant
}

// projection is the state that a key will have once an entry is booked. The planner needs it because allowances are
// proposed in the same command as the entry. It is the same for all regions.
type projection struct {
	now   quota.Micros
	key   quota.Key
	entry usage.Entry
	// account is as before the entry, but has the limit that the entry has chosen: in doubt, the lowest.
	account account
	// left excludes what is reserved under the old names of a renamed budget.
	used, left quota.Tokens
	// participants has all regions, or none if no rule counts the key.
	participants []participant
}

// project returns the projection of account a after entry e. It is valid until the next call.
func (p *Planner) project(now quota.Micros, b *Books, k quota.Key, a account, e usage.Entry) projection {
	if a.limit == nil {
		return projection{now: now, key: k, entry: e, account: account{place: a.place}}
	}
	used := a.usedAt(&b.accountContext)
	a.choosePlan(&b.accountContext, e)
	a.setPlan(usage.PlanLimit{ID: a.planID, Highest: a.safePlan()})
	used, left := a.after(used, usage.Add(a.heldAt(&b.accountContext), e.Net))
	left = p.leftForSuccessor(now, b, b.oldKeysOf(k, &a), left)
	p.participants = p.divide(now, b, k, &a, left, p.participants[:0])
	return projection{now: now, key: k, entry: e, account: a, used: used, left: left, participants: p.participants}
}

// divide splits left among the regions, and appends a participant for each to all.
func (p *Planner) divide(
	now quota.Micros, b *Books, k quota.Key, a *account, left quota.Tokens, all []participant,
) []participant {
	classes := b.classesOf(make([]string, 0, 4), k, a)
	limit := a.limit
	if c, ok := b.classes[limit.Class()]; ok {
		limit = c.Limit // a temporary limit has another standing_share
	}
	shard := a.shard
	var share quota.Tokens
	weight := int64(-1) // for which share was computed; most regions have the same
	for _, r := range b.regions {
		pt := participant{region: r, silent: p.peer(r).silent(now)}
		if pt.silent {
			pt.has = r.lines[shard].held(a.place, classes)
			left -= pt.has
		} else {
			pt.has = r.lines[shard].allowance(a.place, classes, present)
			if own, _ := limit.WeightOf(r.name, b.cfg.Shares); own != weight {
				weight = own
				share = shareOf(limit, a.funded(), r.name, b.cfg.Shares)
			}
			pt.share = share
		}
		all = append(all, pt)
	}

	pending := p.pending[k]
	forShares := left
	for _, c := range pending {
		forShares = usage.Add(forShares, -c.ahead)
	}
	halveShares(all, max(0, forShares))
	for i := range all {
		all[i].entitled = all[i].share
	}
	meetWants(all, pending, left)
	return all
}

// halveShares halves all shares until their sum fits into the headroom.
func halveShares(all []participant, headroom quota.Tokens) {
	for {
		var sum quota.Tokens
		for i := range all {
			sum += all[i].share
		}
		if sum <= headroom {
			return
		}
		for i := range all {
			all[i].share = usage.RoundDown(all[i].share / 2)
		}
	}
}

// meetWants raises the entitlement of the regions with pending wants, oldest first, and skips wants that no longer fit.
func meetWants(all []participant, pending []pendingWant, left quota.Tokens) {
	equalPart := left / quota.Tokens(max(1, len(pending)))
	for _, c := range pending {
		i := slices.IndexFunc(all, func(pt participant) bool { return pt.region.name == c.region })
		if i < 0 || all[i].silent || c.minCost > left {
			continue
		}
		all[i].want = c
		all[i].entitled = max(all[i].entitled, c.minCost, usage.RoundDown(min(c.ahead, equalPart)))
		left -= c.minCost
	}
}

// seenBy returns a region's participant, and two bounds for its allowance. floor is what remains if the others are cut
// to their entitlements. free is what remains if they also keep what they have beyond that, so it is never more than
// floor.
func (o *projection) seenBy(r *region) (me participant, floor, free quota.Tokens) {
	floor = o.left
	free = o.left
	for i := range o.participants {
		switch pt := &o.participants[i]; {
		case pt.region == r:
			me = *pt
		case pt.silent:
			floor -= pt.has
			free -= pt.has
		default:
			floor -= pt.entitled
			free -= max(pt.has, pt.entitled)
		}
	}
	return me, floor, free
}
