package decider

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// A shaped limit admits the same requests as a token bucket. It tells each admitted request to wait
// until the earlier ones have left at the limit's rate, like nginx's limit_req without nodelay.
// With the rate r and the burst b that the region has in force,
//
//	delay = (b - level before the charge) / r, at most B/R
//
// where R and B are the rate and the burst of the whole limit. The store's verdict has all that is
// needed, so shaping costs the store nothing.
//
// How much leaves, if each request leaves exactly when its delay is over by the store's clock, and
// no other shaped limit delays it longer:
//
//   - If r and b do not change, and b/r <= B/R as in every standing share, request i of cost c
//     leaves at F(i) = max(arrival(i), F(i-1) + c(i-1)/r), rounded up to a microsecond. So the
//     requests leave one after the other, in the order of arrival. In a window of length W, at most
//     r*(W + 1 us) + c leave, where c is the cost of the last one.
//   - If b/r > B/R, the end of a long queue may leave together, because the delay is cut to B/R.
//     The order stays. In a window, at most b + r*(W + 1 us) leave: at most b - level wait when it
//     begins, and at most level + r*W are admitted in it.
//   - Over all regions, whatever happens to leases, messages and regions, a request that leaves in
//     a window was admitted in it or at most B/R before it. So at most B + R*(W + B/R) = 2*B + R*W
//     leave. What is admitted stays within B + R*W.
//
// A request with several shaped limits gets the longest of their delays. So it may leave another
// limit later than computed here, and together with other requests. Then only the last bound holds,
// with the largest burst/rate of its shaped limits in place of B/R.
//
// The largest delay B/R is the longest delay that one central bucket would give. The last bound
// needs it. It is also the delay if the region has tokens but almost no rate. Without a delay, a
// whole burst would leave at once. Without a largest delay, requests that are already charged would
// wait for ever.

// longestDelay returns the largest delay of a limit.
func longestDelay(l *rules.Limit) quota.Micros {
	if full, ok := l.TimeTo(0, l.Burst); ok {
		return full
	}
	return bucket.Forever
}

// delay returns the delay of a request that the bucket admits. charged says that the level
// is the one after the charge. There is no delay for what a policy admits, because it is in no
// bucket, nor for what is settled, because it has already left.
func (q *question) delay(v *bucket.Verdict, charged bool) time.Duration {
	if !q.limit.Shape || q.ask.Cost <= 0 || q.ask.Settle || v.Holding == bucket.Allowed {
		return 0
	}
	level := v.Level
	if charged {
		level += q.ask.Cost
	}
	longest := longestDelay(q.limit)
	leak, ok := v.Capacity.TimeTo(level, v.Capacity.Burst)
	if !ok {
		return longest.Duration()
	}
	return min(longest, max(0, leak-v.Unspent)).Duration()
}

// delayOf returns the delay of an admitted request for a count that admits it.
func delayOf(c *count) (longest time.Duration) {
	for i := range c.items {
		longest = max(longest, c.items[i].delay(&c.items[i].v, c.charged))
	}
	return longest
}

// denyIfLate denies an item whose delay would be longer than most. This includes a cost for which
// there are too few tokens: it would leave when the present bucket is full, however long it waits
// to be admitted.
func denyIfLate(it *item, most time.Duration) {
	if d := it.delay(&it.v, false); most > 0 && d > most && it.v.Retry != bucket.Forever {
		it.state, it.lateBy, it.v.Admitted = tooLate, max(d-most, it.v.Retry.Duration()), false
	}
}

// denyLate looks at the shaped buckets whose delays can be longer than the request's MaxDelay,
// before anything is charged. It denies the counts that would wait too long, so that the store is
// not asked for them.
func (t *task) denyLate(ctx context.Context) error {
	most := t.req.MaxDelay
	if most <= 0 {
		return nil
	}
	var s step
	for _, it := range t.enforced.items {
		if it.limit.Shape && it.count.open() && it.count.cost > 0 && longestDelay(it.limit) > quota.MicrosOf(most) {
			s.addProbe(it)
		}
	}
	if len(s.items) == 0 {
		return nil
	}
	t.path = slowPath
	res, err := t.send(ctx, &s)
	if err != nil {
		return err
	}
	t.e.outage.End(t.now)
	t.snap.saw(res.Now)
	basis := t.e.basisAt(res.Now)
	for i, it := range s.items {
		it.recordProbe(&res.Verdicts[i], res.Now, basis)
		if denyIfLate(it, most); it.over() {
			t.setProspect(it, false, false)
		}
	}
	if t.over() {
		t.probeOtherWaits(ctx)
	}
	return nil
}
