package allowance

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// refusal caches that the leader has refused a larger allowance of a key. Without it, each request of an exhausted
// customer would start a round, and wait for it. After a refusal of 50, checks that need 50 or more are denied at once
// for refusedFor, while one that needs 10 still goes to the leader.
type refusal struct {
	need  quota.Tokens
	until quota.Micros
	used  quota.Tokens // the booked usage in the last hint
	// total is the customer's limit plus balance at the time. A request with more, as after a top-up, bypasses the
	// refusal.
	total quota.Tokens
	// withheld says that an unreachable region holds what is needed.
	withheld bool
}

// totals has, for each key that requests wait for, the largest Terms.Total among them.
type totals map[quota.Key]quota.Tokens

// wantAllowance queues an urgent request for the allowance that a check needs. It returns false if the queue is full.
func (c *Reporter) wantAllowance(a *usage.Check, v *usage.Verdict) bool {
	w := a.Want()
	w.Least = a.AllowanceNeeded()
	w.Total = max(a.Need, a.Cost)
	if !c.want(atOnce, w) {
		return false
	}
	if !needsRefunds(a, v) { // otherwise its refusal must not deny it once they are booked
		c.totals[a.Key] = max(c.totals[a.Key], v.Terms.Total(a.Limit))
	}
	return true
}

// needsRefunds reports whether a check fits the limit only once the region's refunds and releases are booked. It waits
// for the next round, whatever the leader has refused: a want can travel with a batch that was sealed before them.
func needsRefunds(a *usage.Check, v *usage.Verdict) bool {
	left := v.Terms.Total(a.Limit) - v.Used
	return !a.CanNeverFit() && left < a.Need && a.Need <= left+v.Refunded
}

// refused reports whether a recent refusal also answers a check.
func (c *Reporter) refused(now quota.Micros, a *usage.Check, v *usage.Verdict) bool {
	r, ok := c.Refusals[a.Key]
	return ok && now < r.until && a.AllowanceNeeded() >= r.need && v.Terms.Total(a.Limit) <= r.total
}

// cacheRefusals caches the refusals in a response, and drops expired ones.
func (c *Reporter) cacheRefusals(now quota.Micros, round *Round, resp *usage.Response) {
	maps.DeleteFunc(c.Refusals, func(_ quota.Key, r refusal) bool { return now >= r.until })
	for _, k := range resp.Refused {
		i, ok := slices.BinarySearchFunc(round.Wants, k, func(w usage.Want, k quota.Key) int { return cmp.Compare(w.Key, k) })
		if ok && len(c.Refusals) < maxWants {
			c.Refusals[k] = refusal{need: round.Wants[i].Least, until: now + refusedFor, total: round.totals[k]}
		}
	}
	for _, k := range resp.Withheld {
		if r, ok := c.Refusals[k]; ok {
			r.withheld = true
			c.Refusals[k] = r
		}
	}
}

// invalidateRefusals drops the refusals of keys whose booked usage has fallen, as after a reset or a refund.
func (c *Reporter) invalidateRefusals(answers []usage.Answer) {
	for i := 0; i < len(answers) && len(c.Refusals) > 0; i++ {
		for _, h := range answers[i].Hints {
			r, ok := c.Refusals[h.Key]
			switch {
			case !ok:
			case h.Used < r.used:
				delete(c.Refusals, h.Key)
			default:
				r.used = h.Used
				c.Refusals[h.Key] = r
			}
		}
	}
}

// Withholds returns the Outcome.Withheld that a check would get if it did not fit v. It is for dry runs, whose probes
// always fit, and for quorate's own use.
func (c *Reporter) Withholds(now quota.Micros, a usage.Check, v usage.Verdict) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.refused(now, &a, &v) && c.Refusals[a.Key].withheld
}
