package enforce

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

// delay returns the delay of a request that the item's bucket admits. charged says that the level
// is the one after the charge. There is no delay for what a policy admits, because it is in no
// bucket, nor for what is settled, because it has already left.
func (it *item) delay(charged bool) time.Duration {
	if !it.limit.Shape || it.ask.Cost <= 0 || it.ask.Settle || it.v.Holding == bucket.Allowed {
		return 0
	}
	level := it.v.Level
	if charged {
		level += it.ask.Cost
	}
	longest := longestDelay(it.limit)
	leak, ok := it.v.Capacity.TimeTo(level, it.v.Capacity.Burst)
	if !ok {
		return longest.Duration()
	}
	return min(longest, max(0, leak-it.v.Unspent)).Duration()
}

// delays sets the delays of an admitted request's statuses, and returns the longest.
func (p *plan) delays(statuses []Status) (longest time.Duration) {
	for i := range statuses {
		d := &p.descriptors[i]
		if d.count < 0 {
			continue
		}
		c := &p.counts[d.count]
		if c.rule.Shadow || c.over {
			continue
		}
		for j := c.first; j < c.first+c.n; j++ {
			statuses[i].Delay = max(statuses[i].Delay, p.items[j].delay(c.charged))
		}
		longest = max(longest, statuses[i].Delay)
	}
	return longest
}

// tooLate denies an item whose delay would be longer than most. This includes a cost for which
// there are too few tokens: it would leave when the present bucket is full, however long it waits
// to be admitted.
func (it *item) tooLate(most time.Duration) bool {
	if most <= 0 || it.v.Retry == bucket.Forever {
		return false
	}
	d := it.delay(false)
	if d <= most {
		return false
	}
	it.lateBy = max(d-most, it.v.Retry.Duration())
	it.v.Admitted, it.over = false, true
	return true
}

// denyLate looks at the shaped buckets whose delays can be longer than the request's MaxDelay,
// before anything is charged. It denies the counts that would wait too long, so that the store is
// not asked for them.
func (e *Enforcer) denyLate(ctx context.Context, now time.Duration, s *snapshot, p *plan) error {
	most := quota.MicrosOf(p.maxDelay)
	var asks []bucket.Ask
	var counts []*count // for each ask
	var items []*item
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow || c.over || c.charged || c.cost <= 0 {
			continue
		}
		for j := c.first; j < c.first+c.n; j++ {
			if it := &p.items[j]; it.limit.Shape && longestDelay(it.limit) > most {
				look := it.ask
				look.Cost = 0
				asks, counts, items = append(asks, look), append(counts, c), append(items, it)
			}
		}
	}
	if len(asks) == 0 {
		return nil
	}
	p.late = true
	res, err := e.askRates(ctx, Take{Incarnation: s.Incarnation, Config: s.Version, Asks: asks})
	if err != nil {
		return err
	}
	e.local.up()
	s.saw(res.Now)
	connected := e.connected(res.Now)
	for i, it := range items {
		it.looked(res.Verdicts[i], res.Now, connected)
		if it.tooLate(p.maxDelay) {
			e.cold.noteDenial(now, it, false, false)
			counts[i].over = true
		}
	}
	return nil
}
