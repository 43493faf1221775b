package enforce

import (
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
	tokens   quota.Tokens
	at       time.Duration
	nextFree time.Duration
}

// maxElsewhere is the largest number of keys. They take about 10 MB.
const maxElsewhere = 65_536

// elsewhereAge is how long the other regions are taken to refill only what this region's lease leaves them. After that
// the region may have had another lease.
const elsewhereAge = 10 * time.Second

// SetElsewhere tells the enforcer how many tokens of some keys are outside of the region. now is a
// monotonic clock.
func (e *Enforcer) SetElsewhere(now time.Duration, all []quota.Elsewhere) {
	for _, x := range all {
		if _, known := e.elsewhere.keys.Swap(x.Key, otherRegions{x.Tokens, now, x.NextFree}); !known && e.elsewhere.count.Add(1) > maxElsewhere {
			e.elsewhere.keys.Clear()
			e.elsewhere.count.Store(0)
		}
	}
}

// set sets the tokens outside of the region for an item's key.
func (o *elsewhere) set(now time.Duration, it *item) {
	if it.elsewhere = 0; !it.connected || it.local {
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
	if now-r.at < elsewhereAge {
		most.Rate.Tokens = max(0, most.Rate.Tokens-it.v.Capacity.Rate.In(most.Rate.Per).Tokens)
	}
	it.elsewhere, _ = most.Refill(min(r.tokens, most.Burst), quota.MicrosOf(now-r.at))
	it.elsewhereKnown, it.nextFree = true, max(0, r.nextFree-(now-r.at))
}

// leftOfLimit returns what is left of the whole limit, as far as this region knows.
func (it *item) leftOfLimit() quota.Tokens {
	if it.account != nil {
		return it.account.left()
	}
	return min(it.v.Level+it.elsewhere, it.limit.Burst)
}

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
	return left < it.ask.Cost && it.lateBy == 0 && it.v.Holding != bucket.Denied
}
