package redisbucket

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// call is one call of the take script, for groups with the same incarnation and configuration. Its
// args point into the other slices, because each number in an interface would be an allocation.
type call struct {
	groups      []*group
	requests    int
	buckets     int
	incarnation string
	config      uint64
	to          target
	store       *Store

	params []bucketParams
	keys   []string
	table  []int64 // params, as the script reads them
	nums   []int64 // the groups
	args   []any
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

// bucketParams holds what the script needs to know of a bucket, except its key. All buckets of a
// rule have the same, so a call sends it once.
type bucketParams struct {
	mode     bucket.Mode
	standing bucket.Standing
	debt     quota.Tokens
	settle   bool
}

// words returns the parameters in the order in which share in region.lua names them. later is added to
// times.
func (p *bucketParams) words(later quota.Micros) [13]int64 {
	st, debt := &p.standing, int64(p.debt)
	if p.settle {
		debt = -1 - debt
	}
	return [...]int64{
		int64(p.mode), int64(st.Rate.Tokens), int64(st.Rate.Per), int64(st.Burst), int64(st.Base),
		int64(st.Since + later), int64(st.Began() + later), debt, int64(st.Lasts), flag(st.Sliding),
		int64(st.Earlier.Tokens), int64(st.Earlier.Per), int64(st.Start + later),
	}
}

// flag encodes a bool for the scripts.
func flag(yes bool) int64 {
	if yes {
		return 1
	}
	return 0
}

// appendShare appends a standing share to the arguments of a script other than take.
func appendShare(argv []any, mode bucket.Mode, st bucket.Standing) []any {
	p := bucketParams{mode: mode, standing: st}
	for _, word := range p.words(0) {
		argv = append(argv, word)
	}
	return argv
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

// compose writes the arguments of the call.
func (c *call) compose(s *Store) {
	c.store = s
	c.params, c.keys, c.nums = c.params[:0], c.keys[:0], c.nums[:0]
	for _, g := range c.groups {
		c.nums = append(c.nums, int64(len(g.asks)), 0, 0)
		runs := len(c.nums) - 2
		if g.busy && c.to.region == "" {
			g.prefetches()
			c.nums[runs+1] = 1
		}
		for i := range g.asks {
			a := &g.asks[i]
			c.keys = append(c.keys, c.to.bucket.of(a.Key))
			c.nums = append(c.nums, c.paramsNumber(bucketParams{a.Mode, a.Standing, a.Debt, a.Settle}))
		}
		for _, want := range g.prefetch {
			c.nums = append(c.nums, int64(want))
		}
		for from := 0; from < len(g.waiters); {
			to := g.run(from)
			c.nums[runs]++
			c.nums = append(c.nums, int64(to-from))
			for i := range g.waiters[from].asks {
				c.nums = append(c.nums, int64(g.waiters[from].asks[i].Cost))
			}
			from = to
		}
	}
	c.table = append(c.table[:0], int64(len(c.params)))
	for i := range c.params {
		words := c.params[i].words(c.to.later)
		c.table = append(c.table, words[:]...)
	}

	c.args = append(c.args[:0], "evalsha", &s.scripts.take.sha, len(c.keys)+1, &c.to.state)
	for i := range c.keys {
		c.args = append(c.args, &c.keys[i])
	}
	c.args = append(c.args, &c.to.incarnation, &c.config)
	for i := range c.table {
		c.args = append(c.args, &c.table[i])
	}
	for i := range c.nums {
		c.args = append(c.args, &c.nums[i])
	}
	if c.to.region != "" {
		c.args = append(c.args, &c.to.region)
	}
}

// maxCompared is how many bucketParams are compared before one is sent again.
const maxCompared = 8

// paramsNumber returns the number of p in the call, from 1.
func (c *call) paramsNumber(p bucketParams) int64 {
	for i := len(c.params) - 1; i >= max(0, len(c.params)-maxCompared); i-- {
		if c.params[i] == p {
			return int64(i) + 1
		}
	}
	c.params = append(c.params, p)
	return int64(len(c.params))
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

// answer reads the reply of the script and answers all waiters. If the reply does not fit, it
// answers nobody and returns false.
func (c *call) answer(reply []int64) bool {
	if len(reply) < 2 || reply[0] != 1 {
		return false
	}
	now, reply := quota.Micros(reply[1]), reply[2:]
	for _, g := range c.groups {
		left := make([]bucket.Balance, len(g.asks))
		var ok, sliding bool
		for i := range left {
			if left[i], reply, ok = balance(reply, &g.asks[i].Standing); !ok {
				return false
			}
			if left[i].Holding == unreadable {
				left[i].Holding = bucket.OnNothing
				c.store.noteUnreadable(g.asks[i].Key)
			}
			sliding = sliding || left[i].Fresh > 0
		}
		for from := 0; from < len(g.waiters); {
			if len(reply) == 0 {
				return false
			}
			to, n := g.run(from), int(reply[0])
			reply = reply[1:]
			if sliding {
				if reply, ok = waits(reply, left); !ok {
					return false
				}
			}
			for i, w := range g.waiters[from:to] {
				w.answer = answer{now: now, start: left, place: i, n: n}
			}
			if to < len(g.waiters) {
				left = charged(left, g.waiters[from].asks, n)
			}
			from = to
		}
		if len(g.prefetch) > 0 {
			if reply, ok = g.prefetched(reply); !ok {
				return false
			}
		}
	}
	if len(reply) != 0 {
		return false
	}
	c.notify()
	return true
}

// charged returns the buckets after n requests with the costs of asks.
func charged(buckets []bucket.Balance, asks []bucket.Ask, n int) []bucket.Balance {
	r := bucket.Run{Count: n, Costs: make([]quota.Tokens, len(asks))}
	for i := range asks {
		r.Costs[i] = asks[i].Cost
	}
	after := append([]bucket.Balance(nil), buckets...)
	r.Charge(asks, after, n)
	return after
}

// unreadable is the holding of a bucket whose record cannot be read. It does not leave this package.
const unreadable bucket.Holding = 32

// Flags that a reply adds to the holding.
const (
	prefetched = 8  // tokens are prefetched, or spent of a fixed window
	asleep     = 16 // the standing share sleeps, and less than it is in force
)

// balance reads one bucket of the reply.
func balance(reply []int64, st *bucket.Standing) (b bucket.Balance, rest []int64, ok bool) {
	if len(reply) < 3 {
		return b, nil, false
	}
	holding := max(reply[0], -reply[0])
	b = bucket.Balance{
		Holding: bucket.Holding(holding &^ (prefetched | asleep)), Missing: reply[0] < 0,
		Level: quota.Tokens(reply[1]), Unspent: quota.Micros(reply[2]), Capacity: st.Capacity,
	}
	reply = reply[3:]
	if holding&prefetched != 0 {
		if len(reply) == 0 || reply[0] <= 0 {
			return b, nil, false
		}
		if b.Held = quota.Tokens(reply[0]); st.Lasts > 0 {
			b.Held, b.Spent = 0, b.Held
		}
		reply = reply[1:]
	}
	if holding&asleep != 0 {
		if len(reply) < 2 {
			return b, nil, false
		}
		b.Capacity.Rate.Tokens, b.Capacity.Burst, reply = quota.Tokens(reply[0]), quota.Tokens(reply[1]), reply[2:]
	}
	if b.Holding == bucket.OnNothing {
		b.Capacity.Rate.Tokens, b.Capacity.Burst = 0, 0
	}
	if b.Holding == bucket.OnLease || b.Holding == bucket.OnHold {
		if len(reply) < 4 {
			return b, nil, false
		}
		b.Capacity = quota.Capacity{
			Rate: quota.Rate{Tokens: quota.Tokens(reply[0]), Per: quota.Micros(reply[1])}, Burst: quota.Tokens(reply[2]),
		}
		b.Epoch = quota.Epoch(reply[3])
		reply = reply[4:]
	}
	if !st.Sliding {
		return b, reply, true
	}
	if len(reply) < 2 || reply[1] <= 0 {
		return b, nil, false
	}
	b.Reset, b.Fresh = quota.Micros(reply[0]), quota.Micros(reply[1])
	return b, reply[2:], true
}

// waits reads, for each sliding window, how long the denied requests of a run have to wait.
func waits(reply []int64, buckets []bucket.Balance) (rest []int64, ok bool) {
	for i := range buckets {
		if b := &buckets[i]; b.Fresh > 0 {
			if len(reply) == 0 {
				return nil, false
			}
			b.Wait, reply = quota.Micros(reply[0]), reply[1:]
		}
	}
	return reply, true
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
