package cache

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// An agent prefetches tokens of busy keys from the region's store, for at most 0.1 seconds, so that
// most requests for them need no call to the store. The limit still holds: see package bucket. If
// the prefetched tokens are not enough for a request, the request asks the store for all its
// buckets. This call also prefetches more tokens, unless another one already does. A request with
// several keys is paid from prefetched tokens of all of them, or of none.
//
// Prefetched tokens never pay for looks, refunds, settlements, shaped limits (their delay needs the exact
// level) or windows. busy_keys.go says when a key is busy.

// sameSpan is the largest computed difference between two prefetches that end together.
const sameSpan = heatSpan / 8

// prefetch has the prefetched tokens of one key.
type prefetch struct {
	reservedUntil atomic.Int64 // see Reserve

	mu        sync.Mutex
	left      quota.Tokens
	until     time.Duration  // when left expires
	bucket    bucket.Balance // from the store's last answer, less what was used since
	fetching  bool           // a request that prefetches is on its way
	notBefore time.Duration  // when to prefetch again after the store gave nothing
	requested requested
}

// requested is what requests have cost: cost in the heatSpan that began at from, and before in the
// heatSpan before.
type requested struct {
	from         time.Duration
	cost, before quota.Tokens
}

// add counts a request.
func (r *requested) add(now time.Duration, cost quota.Tokens) {
	switch age := now - r.from; {
	case age >= 2*heatSpan:
		*r = requested{from: now}
	case age >= heatSpan:
		*r = requested{from: r.from + heatSpan, before: r.cost}
	}
	r.cost = min(r.cost+cost, quota.MaxTokens)
}

// recent returns the cost in this heatSpan or in the last one, whichever is higher.
func (r *requested) recent() quota.Tokens { return max(r.cost, r.before) }

// spend pays for an ask and answers it. If it does not, the ask must go to the store. If more is not
// 0, the ask must also prefetch so many tokens there, and then fetched must be called.
func (pf *prefetch) spend(now time.Duration, a *bucket.Ask) (v bucket.Verdict, paidUntil time.Duration, more quota.Tokens) {
	pf.mu.Lock()
	defer pf.mu.Unlock()
	pf.requested.add(now, a.Cost)
	enough := pf.has(now, a.Cost)
	if !enough || pf.low(now, a.Cost) {
		// Other requests use the rest until then.
		more = pf.startFetch(now, a.Cost)
	}
	if !enough || more > 0 {
		return v, 0, more
	}
	return pf.pay(a), pf.until, 0
}

// TrySpend pays for an ask from copies that have paid before, and sets its verdict, if that needs no call to the store.
// Otherwise it reports false and changes nothing.
func (c *Handle) TrySpend(now time.Duration, a *bucket.Ask, v *bucket.Verdict) bool {
	pf := &c.entry.prefetch
	pf.mu.Lock()
	defer pf.mu.Unlock()
	before := pf.requested
	pf.requested.add(now, a.Cost)
	if c.entry.denial.Load().holds(now) || !pf.has(now, a.Cost) || pf.low(now, a.Cost) && !pf.fetching {
		pf.requested = before
		return false
	}
	*v = pf.pay(a)
	return true
}

// WouldPay returns the verdict on an ask if prefetched tokens would pay for it now. It changes nothing.
func (c *Handle) WouldPay(now time.Duration, a *bucket.Ask) (v bucket.Verdict, pays bool) {
	if !c.mayPay || a.Cost <= 0 || a.Settle || c.entry.denial.Load().holds(now) {
		return v, false
	}
	pf := &c.entry.prefetch
	pf.mu.Lock()
	trial := &prefetch{
		left: pf.left, until: pf.until, bucket: pf.bucket, fetching: pf.fetching, notBefore: pf.notBefore,
		requested: pf.requested,
	}
	pf.mu.Unlock()
	v, paidUntil, _ := trial.spend(now, a)
	return v, paidUntil > 0
}

// Reserve lets one caller at a time keep copies that have paid, for TrySpend. It reports whether this is the one, from now on for life.
func (c *Handle) Reserve(now, life time.Duration) bool {
	until := c.entry.prefetch.reservedUntil.Load()
	return int64(now) >= until && c.entry.prefetch.reservedUntil.CompareAndSwap(until, int64(now+life))
}

// has reports whether there are enough tokens.
func (pf *prefetch) has(now time.Duration, cost quota.Tokens) bool {
	return now < pf.until && pf.left >= cost
}

// low reports whether it is time to prefetch more after the cost is paid.
func (pf *prefetch) low(now time.Duration, cost quota.Tokens) bool {
	return pf.left-cost < pf.requested.recent()/32 && pf.until-now > heatSpan/10 && now >= pf.notBefore
}

// pay pays for an ask and answers it.
func (pf *prefetch) pay(a *bucket.Ask) bucket.Verdict {
	v := bucket.Judge(a, pf.bucket, true)
	pf.left -= a.Cost
	pf.bucket.Level -= a.Cost
	return v
}

// startFetch returns how many tokens a request should prefetch, 0 if another one already does.
// Unused tokens are lost. So the first prefetch is for half of a heatSpan. Later ones are for the
// time that is left, because the demand is known by then.
func (pf *prefetch) startFetch(now time.Duration, cost quota.Tokens) quota.Tokens {
	if pf.fetching {
		return 0
	}
	pf.fetching = true
	part := pf.requested.recent() / 2
	if now < pf.until {
		part = quota.Tokens(float64(pf.requested.recent()) * float64(pf.until-now) / float64(heatSpan))
	}
	return max(part, cost) // never 0, or nobody would call fetched
}

// giveBack undoes a payment with tokens that expire at until. If the key has other tokens by now,
// these are lost: tokens of one PrefetchSpan must not be used in the next.
func (pf *prefetch) giveBack(cost quota.Tokens, until time.Duration) {
	pf.mu.Lock()
	defer pf.mu.Unlock()
	if pf.until == until {
		pf.left, pf.bucket.Level = pf.left+cost, pf.bucket.Level+cost
	}
}

// fetched ends a prefetch. at is when its request began. v is the store's verdict on the request, nil
// if the store did not answer.
func (pf *prefetch) fetched(at time.Duration, v *bucket.Verdict) {
	pf.mu.Lock()
	defer pf.mu.Unlock()
	pf.fetching = false
	if v == nil || v.Prefetched.Tokens == 0 {
		pf.notBefore = at + heatSpan/4
		return
	}
	until := at + (v.Prefetched.Span - v.Prefetched.Span/ClockError - 1).Duration()
	if at >= pf.until || until-pf.until > sameSpan {
		pf.left = 0 // the old tokens have expired
	} else {
		until = min(until, pf.until)
	}
	pf.left, pf.until = pf.left+v.Prefetched.Tokens, until
	pf.bucket = BalanceOf(v)
}

// pay answers a query from prefetched tokens of all its buckets. If it does not, the store must be
// asked. That call also prefetches for the keys that have too few tokens.
func (q *Query) pay(verdicts []bucket.Verdict) (paid bool) {
	for i := range q.Asks {
		if a := &q.Asks[i]; !q.Handles[i].mayPay || a.Cost <= 0 || a.Settle {
			return false
		}
	}
	paid = true
	for i := range q.Asks {
		c, a := &q.Handles[i], &q.Asks[i]
		verdicts[i], c.paidUntil, a.Prefetch = c.entry.prefetch.spend(q.At, a)
		paid = paid && c.paidUntil > 0
	}
	for i := 0; !paid && i < len(q.Asks); i++ {
		if c := &q.Handles[i]; c.paidUntil > 0 {
			c.entry.prefetch.giveBack(q.Asks[i].Cost, c.paidUntil)
		}
	}
	return paid
}
