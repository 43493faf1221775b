package redisbucket

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// call is one call of take.lua, for groups with the same incarnation and configuration. Its memory is
// used again, so that composing it allocates nothing.
type call struct {
	groups      []*group
	requests    int
	buckets     int
	incarnation string
	config      uint64
	to          target
	store       *Store

	shares []share
	words  []word // the keys of the buckets, then the sets, then the shares
	args   []any  // point into words
}

// target is where a call goes: the server, or a partition of a cluster.
type target struct {
	state       string // the key of the region's state
	bucket      keyName
	incarnation string
	// In a cluster: how far the partition's clock is ahead of the region's, at most, and the
	// region's incarnation.
	later  quota.Micros
	region string
}

// begin makes a call for g only.
func (c *call) begin(g *group) {
	clear(c.groups)
	c.groups = append(c.groups[:0], g)
	c.requests, c.buckets = len(g.waiters), len(g.asks)
	c.incarnation, c.config = g.incarnation, g.config
}

// add adds g to the call, if it fits.
func (c *call) add(g *group) bool {
	if c.config != g.config || c.incarnation != g.incarnation || c.buckets+len(g.asks) > maxCallBuckets {
		return false
	}
	c.groups = append(c.groups, g)
	c.requests += len(g.waiters)
	c.buckets += len(g.asks)
	return true
}

// word is an argument whose memory is used again. go-redis writes a *word without copying it first.
type word []byte

// MarshalBinary implements encoding.BinaryMarshaler.
func (w *word) MarshalBinary() ([]byte, error) { return *w, nil }

// number appends a space and n.
func (w word) number(n int64) word { return strconv.AppendInt(append(w, ' '), n, 10) }

// compose writes the arguments of the call.
func (c *call) compose(s *Store) {
	c.store, c.shares = s, c.shares[:0]
	most := 2*c.buckets + len(c.groups) // if each bucket has a share of its own
	c.words = slices.Grow(c.words[:0], most)[:most]
	keys, sets, shares := c.words[:c.buckets], c.words[c.buckets:][:len(c.groups)], c.words[c.buckets+len(c.groups):]

	c.args = append(c.args[:0], "evalsha", &s.scripts.take.sha, 1+len(keys), &c.to.state)
	for i, g := range c.groups {
		for j := range g.asks {
			keys[j] = c.to.bucket.append(keys[j][:0], g.asks[j].Key)
			c.args = append(c.args, &keys[j])
		}
		keys, sets[i] = keys[len(g.asks):], c.appendSet(sets[i][:0], g)
	}
	c.args = append(c.args, &c.to.incarnation, &c.config, len(c.shares))
	for i := range c.shares {
		shares[i] = c.shares[i].append(shares[i][:0], c.to.later)
		c.args = append(c.args, &shares[i])
	}
	for i := range sets {
		c.args = append(c.args, &sets[i])
	}
	if c.to.region != "" {
		c.args = append(c.args, &c.to.region)
	}
}

// appendSet appends a group as take.lua reads a set: "on 1 2; 3 cost 10 500; prefetch 80 0".
func (c *call) appendSet(w word, g *group) word {
	w = append(w, "on"...)
	for i := range g.asks {
		a := &g.asks[i]
		w = w.number(c.shareNumber(share{a.Standing, a.Mode, a.Debt, a.Settle}))
	}
	for from, to := 0, 0; from < len(g.waiters); from = to {
		to = g.run(from)
		w = append(append(w, ';').number(int64(to-from)), " cost"...)
		for i := range g.waiters[from].asks {
			w = w.number(int64(g.waiters[from].asks[i].Cost))
		}
	}
	if g.busy && c.to.region == "" {
		g.prefetches()
		w = append(w, "; prefetch"...)
		for _, want := range g.prefetch {
			w = w.number(int64(want))
		}
	}
	return w
}

// maxCompared is how many shares are compared before one is sent again.
const maxCompared = 8

// shareNumber returns the number of sh in the call, from 1.
func (c *call) shareNumber(sh share) int64 {
	for i := len(c.shares) - 1; i >= max(0, len(c.shares)-maxCompared); i-- {
		if c.shares[i] == sh {
			return int64(i) + 1
		}
	}
	c.shares = append(c.shares, sh)
	return int64(len(c.shares))
}

// run returns the end of the run that begins at from: consecutive waiters with the same costs.
func (g *group) run(from int) (to int) {
	to = from + 1
	for to < len(g.waiters) && sameCosts(g.waiters[from].asks, g.waiters[to].asks) {
		to++
	}
	return to
}

func sameCosts(a, b []bucket.Ask) bool {
	for i := range a {
		if a[i].Cost != b[i].Cost {
			return false
		}
	}
	return true
}

// fail answers all waiters with err.
func (c *call) fail(err error) {
	for _, g := range c.groups {
		for _, w := range g.waiters {
			w.answer = answer{err: err}
		}
	}
	c.notify()
}

func (c *call) notify() {
	for _, g := range c.groups {
		for _, w := range g.waiters {
			w.done <- struct{}{}
		}
	}
}
