package redisbucket

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// call is one call of a script for takes, for groups with the same destination. Its memory is
// used again, so that composing it allocates next to nothing.
type call struct {
	destination
	groups []*group
	// requests, buckets and budgetAsks are sums over the groups.
	requests, buckets, budgetAsks int
	to                            target
	store                         *Store

	// Only a call with budgets has these: see abandoned_call.go.
	number  uint64
	receipt word
	stamp   stamp
	budgets callBudgets
	plain   plainCall

	shares []share
	words  []word // the keys of the buckets, then the sets, then the shares
	args   []any  // point into words

	// The words of a reply with budgets, by their type.
	numbers []int64
	texts   []string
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

// aim returns the target of a destination. In a cluster it fails for an incarnation that is over.
func (s *Store) aim(to destination) (target, error) {
	c := s.cluster
	if c == nil {
		n := s.names()
		return target{state: n.state, bucket: n.bucket, incarnation: to.incarnation}, nil
	}
	part := &c.parts[to.partition]
	aim := target{state: part.stateKey, bucket: keyName{head: part.bucket}}
	v, err := c.current(to.incarnation)
	if err != nil {
		return aim, err
	}
	aim.incarnation = v.parts[to.partition].incarnation
	aim.later = v.parts[to.partition].high
	aim.region = v.incarnation
	return aim, nil
}

// aim sets the target of the call. Budgets alone need no incarnation, unless they have marks.
func (c *call) aim(s *Store) (err error) {
	c.store = s
	c.to, err = s.aim(c.destination)
	if c.groups[0].onlyBudgets() && !c.isMarked() {
		return nil
	}
	return err
}

// begin makes a call for g only.
func (c *call) begin(g *group) {
	clear(c.groups)
	c.groups = append(c.groups[:0], g)
	c.destination = g.destination
	c.requests = len(g.waiters)
	c.buckets = len(g.asks)
	c.budgetAsks = g.budgetAsks()
}

// add adds g to the call, if it fits.
func (c *call) add(g *group) bool {
	keys := c.buckets + c.budgetAsks + len(g.asks) + g.budgetAsks()
	if c.destination != g.destination || keys > maxCallBuckets {
		return false
	}
	c.groups = append(c.groups, g)
	c.requests += len(g.waiters)
	c.buckets += len(g.asks)
	c.budgetAsks += g.budgetAsks()
	return true
}

// word is an argument whose memory is used again. go-redis writes a *word without copying it first.
type word []byte

// MarshalBinary implements encoding.BinaryMarshaler.
func (w *word) MarshalBinary() ([]byte, error) { return *w, nil }

// number appends a space and n.
func (w word) number(n int64) word { return strconv.AppendInt(append(w, ' '), n, 10) }

// quoted appends n as a JSON string, for a script that only passes its digits on.
func (w word) quoted(n int64) word {
	w = append(w, '"')
	w = strconv.AppendInt(w, n, 10)
	return append(w, '"')
}

// script returns the script that the call needs.
func (c *call) script() *script {
	switch sc := &c.store.scripts; {
	case c.budgetAsks == 0:
		return sc.take
	case c.isMarked() && c.buckets == 0:
		return sc.takeMarkedBudgets
	case c.isMarked():
		return sc.takeMarked
	case c.isPlain() && c.buckets == 0:
		return sc.takePlainBudgets
	case c.isPlain():
		return sc.takePlain
	case c.buckets == 0:
		return sc.takeBudgets
	default:
		return sc.takeBoth
	}
}

func (c *call) isPlain() bool { return c.groups[0].isPlain }

func (c *call) isMarked() bool { return c.groups[0].isMarked() }

// keyCount returns the length of KEYS, while the arguments end with it.
func (c *call) keyCount() int {
	const beforeKeys = 3 // the command, the script, the number of keys
	return len(c.args) - beforeKeys
}

// compose writes the arguments of the call.
func (c *call) compose(s *Store) {
	c.store = s
	if c.isPlain() {
		c.composePlain()
		return
	}
	most := 2*c.buckets + len(c.groups) // if each bucket has a share of its own
	c.words = slices.Grow(c.words[:0], most)[:most]

	c.args = append(c.args[:0], "evalsha", &c.script().sha, nil, &c.to.state)
	c.appendBucketKeys()
	receiptIndex := c.keyCount() + 1
	if c.budgetAsks > 0 {
		c.budgets.collect(c.groups)
		c.args = c.budgets.appendKeys(append(c.args, &c.receipt), s.names())
	}
	if c.isMarked() {
		c.appendMarkKeys()
	}
	c.args[2] = c.keyCount()

	beforeArgv := len(c.args)
	if c.groups[0].onlyBudgets() {
		for _, g := range c.groups {
			c.args = append(c.args, len(g.waiters))
		}
	} else {
		c.appendSets()
	}
	if c.budgetAsks > 0 {
		lastSet := len(c.args) - beforeArgv
		c.stamp.reset(c.number)
		c.args = append(c.args, &c.stamp, receiptLife)
		c.args = c.budgets.appendNames(c.args)
		if c.isMarked() {
			c.appendMarks()
		}
		c.args = append(c.args, c.budgets.writePlan(lastSet, receiptIndex, c.groups))
	}
	if c.to.region != "" && !c.groups[0].onlyBudgets() {
		c.args = append(c.args, &c.to.region)
	}
}

func (c *call) appendBucketKeys() {
	keys := c.words[:c.buckets]
	for _, g := range c.groups {
		for j := range g.asks {
			keys[j] = c.to.bucket.append(keys[j][:0], g.asks[j].Key)
			c.args = append(c.args, &keys[j])
		}
		keys = keys[len(g.asks):]
	}
}

// appendSets appends the ARGV of take.lua.
func (c *call) appendSets() {
	sets, shares := c.words[c.buckets:][:len(c.groups)], c.words[c.buckets+len(c.groups):]
	c.shares = c.shares[:0]
	for i, g := range c.groups {
		sets[i] = c.appendSet(sets[i][:0], g)
	}
	c.args = append(c.args, &c.to.incarnation, &c.config, len(c.shares))
	for i := range c.shares {
		shares[i] = c.shares[i].append(shares[i][:0], c.to.later)
		c.args = append(c.args, &shares[i])
	}
	for i := range sets {
		c.args = append(c.args, &sets[i])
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

// fail answers all waiters with err. r is nil unless the call may have charged budgets.
func (c *call) fail(err error, r *receipt) {
	set := 0
	for _, g := range c.groups {
		for place, w := range g.waiters {
			w.answer = answer{err: err, receipt: r, set: set, place: place}
		}
		if len(g.budgets) > 0 {
			set++
		}
	}
	c.notify()
}

// notify wakes the waiters. Those whose callers have given up get their rates back.
func (c *call) notify() {
	c.store.budgets.lastCharges.note(c)
	for _, g := range c.groups {
		for _, w := range g.waiters {
			if left := w.over.Swap(true); left {
				c.store.refund(c.destination, w.asks, &w.answer)
			}
			w.done <- struct{}{}
		}
	}
}
