package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// refusal says that a need cannot be met for now.
type refusal struct {
	need  quota.Tokens
	until quota.Micros
	used  quota.Tokens // by the last hint; with less, as after a reset, it is over
	// total is what the customer could use when the need arose. A request with more, as after a raise, asks anew.
	total quota.Tokens
	// withheld says that an unreachable region holds what is needed.
	withheld bool
}

// totals has, for each key that requests wait for, the largest Terms.Total among them.
type totals map[quota.Key]quota.Tokens

// wantRoom has the next round ask for what an ask needs, and reports whether that round can take the want.
func (c *Clerk) wantRoom(a *Ask, v *Verdict) bool {
	w := a.want()
	w.Least = a.Need
	w.Total = max(a.Need, a.Cost)
	if !c.want(atOnce, w) {
		return false
	}
	c.totals[a.Key] = max(c.totals[a.Key], v.Terms.Total(a.Limit))
	return true
}

// refused reports whether a recent refusal also answers an ask.
func (c *Clerk) refused(now quota.Micros, a *Ask, v *Verdict) bool {
	r, ok := c.refusals[a.Key]
	return ok && now < r.until && a.Need >= r.need && v.Terms.Total(a.Limit) <= r.total
}

// remember notes which wants were refused.
func (c *Clerk) remember(now quota.Micros, round *Round, resp *Response) {
	maps.DeleteFunc(c.refusals, func(_ quota.Key, r refusal) bool { return now >= r.until })
	for _, k := range resp.Refused {
		i, ok := slices.BinarySearchFunc(round.Wants, k, func(w Want, k quota.Key) int { return cmp.Compare(w.Key, k) })
		if ok && len(c.refusals) < maxWants {
			c.refusals[k] = refusal{need: round.Wants[i].Least, until: now + refusedFor, total: round.totals[k]}
		}
	}
	for _, k := range resp.Withheld {
		if r, ok := c.refusals[k]; ok {
			r.withheld = true
			c.refusals[k] = r
		}
	}
}

// reconsider drops the refusals of keys that have used less than they had.
func (c *Clerk) reconsider(answers []Answer) {
	for i := 0; i < len(answers) && len(c.refusals) > 0; i++ {
		for _, h := range answers[i].Hints {
			r, ok := c.refusals[h.Key]
			switch {
			case !ok:
			case h.Used < r.used:
				delete(c.refusals, h.Key)
			default:
				r.used = h.Used
				c.refusals[h.Key] = r
			}
		}
	}
}
