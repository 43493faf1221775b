package decider

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Clients see what is left of the whole limit, but the store knows only this region's part. Most
// keys are used in one region only. So the rest is assumed to be left, unless the coordinator says
// how much there is elsewhere.

// elsewhere has what the coordinator has said. It may forget anything.
type elsewhere struct {
	keys  sync.Map // otherRegions by quota.Key
	count atomic.Int64
}

// otherRegions is how many tokens of a key were outside of this region, at a time. nextFree is that of
// quota.Elsewhere.
type otherRegions struct {
	tokens    quota.Tokens
	at        time.Duration
	nextFree  time.Duration
	reach     reach
	advice    quota.Advice
	adviceFor time.Duration
	// arriving and epoch are those of quota.Elsewhere.
	arriving quota.Tokens
	epoch    quota.Epoch
}

// arrivalAge is how long the credit of a lease counts as arriving. Later, a bucket without its epoch has probably had
// the lease, and released it.
const arrivalAge = time.Second

// outsideOf returns the tokens that were outside of a bucket with this epoch. They include the credit of a lease that
// it has yet to get, or that came after its level was read.
func (r *otherRegions) outsideOf(epoch quota.Epoch, now time.Duration) quota.Tokens {
	if epoch < r.epoch && now-r.at < arrivalAge {
		return r.tokens + r.arriving
	}
	return r.tokens
}

// maxElsewhere is the largest number of keys. They take about 10 MB.
const maxElsewhere = 65_536

// elsewhereAge is how long the other regions are taken to refill only what this region's lease leaves them. After that
// the region may have had another lease.
const elsewhereAge = 10 * time.Second

// learn notes what the coordinator has said.
func (o *elsewhere) learn(now time.Duration, all []quota.Elsewhere) {
	for _, x := range all {
		others := otherRegions{
			tokens: x.Tokens, at: now, nextFree: x.NextFree, advice: x.Advice, adviceFor: x.AdviceFor,
			reach: reach{reachable: x.Reachable, unreachable: x.Unreachable}, arriving: x.Arriving, epoch: x.Epoch,
		}
		if _, known := o.keys.Swap(x.Key, others); !known && o.count.Add(1) > maxElsewhere {
			o.keys.Clear()
			o.count.Store(0)
		}
	}
}

// set sets the tokens outside of the region for an item's key.
func (o *elsewhere) set(now time.Duration, it *item) {
	it.reach = reach{}
	it.advice = quota.NoAdvice
	if it.elsewhere = 0; !it.connected() {
		return // the region cannot get them
	}
	most := it.limit.Capacity
	most.Burst = max(0, it.reachableBurst()-it.v.Capacity.Burst)
	it.elsewhere = most.Burst
	v, ok := o.keys.Load(it.ask.Key)
	if !ok {
		return
	}
	r := v.(otherRegions)
	if w := it.limit.Window.Duration(); w > 0 && now-r.at >= w {
		return // all slots that were in use then are free
	}
	it.reach = r.reach
	if now-r.at < r.adviceFor {
		it.advice = r.advice
	}
	if now-r.at < elsewhereAge {
		it.reach.isFresh = true
		most.Rate.Tokens = max(0, most.Rate.Tokens-it.v.Capacity.Rate.In(most.Rate.Per).Tokens)
	}
	it.elsewhere, _ = most.Refill(min(r.outsideOf(it.v.Epoch, now), most.Burst), quota.MicrosOf(now-r.at))
	it.elsewhereKnown, it.nextFree = true, max(0, r.nextFree-(now-r.at))
}

// leftOfLimit returns what is left of the whole limit, as far as this region knows.
func (it *item) leftOfLimit() quota.Tokens {
	if it.budget {
		return it.budgetState.left()
	}
	return min(it.v.Level+it.elsewhere, it.limit.Burst)
}

// remaining returns Status.Remaining for some tokens.
func remaining(left quota.Tokens) uint32 { return uint32(min(max(left.Floor(), 0), math.MaxUint32)) }

// isReachedBefore reports whether a client that goes on reaches this limit before the other one. If it reaches
// both at once, the one that takes longer to refill counts.
func (it *item) isReachedBefore(o *item) bool {
	a, b := it.hitsLeft(), o.hitsLeft()
	return a < b || a == b && it.maxWait() > o.maxWait()
}

// hitsLeft returns how many hits are left of the whole limit. Limits can have different hits_per_request, so
// their tokens cannot be compared.
func (it *item) hitsLeft() quota.Tokens {
	if it.v.Holding == bucket.Allowed {
		return quota.MaxTokens // a policy admits everything
	}
	return max(0, it.leftOfLimit()) / it.limit.Cost(quota.Token)
}

// costsMoreThan reports whether a denied request costs more than what is left, so that a smaller one may pass.
// Otherwise other regions have the tokens, or a policy or a delay denies every cost.
func (it *item) costsMoreThan(left quota.Tokens) bool {
	return left < it.ask.Cost && it.state != tooLate && it.v.Holding != bucket.Denied
}

// leased reports whether the region has a lease that is at least its standing share.
func (it *item) leased() bool { return it.v.Holding == bucket.OnLease && !it.asleep() }

// asleep reports whether the region's standing share sleeps. Then the region has less than its
// share.
func (it *item) asleep() bool {
	share := it.ask.Standing.Capacity
	return !it.ask.Standing.Sliding && !it.v.Capacity.In(share.Rate.Per).Covers(share)
}

// holdsNearlyAll reports whether the region has nearly all that it can get of the limit.
func (it *item) holdsNearlyAll() bool {
	l, has := it.limit, it.v.Capacity
	return it.holdsBurst(nearly) && (l.Rate.Tokens <= 0 || float64(has.Rate.In(l.Rate.Per).Tokens) >= nearly*float64(l.Rate.Tokens))
}

// holdsAll reports whether the region can get no more of the limit, not even its last tokens. Of a fixed window it can also
// get the standing shares that others do not use. And a share of the whole limit may have grown lately: then the coordinators have the new tokens.
func (it *item) holdsAll() bool {
	if !it.window.IsZero() {
		return it.v.Capacity.Burst >= it.limit.Burst
	}
	return it.holdsBurst(1) && it.holdsNearlyAll() && (it.leased() || it.limit.Window > 0 || it.ask.Standing.Base >= it.ask.Standing.Burst)
}

// holdsBurst reports whether the region has at least this part of the burst that it can get. Floats
// are exact enough to choose a reason or a guess.
func (it *item) holdsBurst(part float64) bool {
	return float64(it.v.Capacity.Burst) >= part*float64(it.reachableBurst())
}

// reachableBurst returns the burst that the region can get for certain. For a window, this excludes the
// standing shares of the other regions.
func (it *item) reachableBurst() quota.Tokens {
	whole := it.limit.Burst
	if it.limit.Window > 0 || !it.window.IsZero() {
		shares := quota.Tokens(float64(whole) * float64(it.limit.Standing) / quota.PPM)
		whole -= max(0, shares-it.ask.Standing.Burst)
	}
	return whole
}

// nearly is the part of the limit that counts as all of it.
const nearly = 0.9

// reach splits the tokens that a key has outside this region by whether the coordinators can reach their holder (see
// quota.Elsewhere). It lets a denial name a partition as its reason (RegionUnreachable), instead of an exhausted limit.
type reach struct {
	reachable, unreachable quota.Tokens
	isFresh                bool // it is younger than elsewhereAge
}

// lacksUnreachableTokens reports whether an item is denied only because partitioned regions hold the tokens. That is so
// for a cost of 10 if this region has 2, the reachable ones 3, and the unreachable ones at least 5.
func (it *item) lacksUnreachableTokens() bool {
	if it.reach.unreachable == 0 || !it.over() {
		return false
	}
	if !it.reach.isFresh && !it.usedUp() {
		return false // the numbers are old, and the reachable regions may have refilled
	}
	need := max(it.ask.Cost-it.limit.MaxDebt, quota.Token)
	have := it.v.Level + it.reach.reachable
	return have < need && need <= have+it.reach.unreachable
}
