package redisbucket

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// callBudgets is the part of a call that budget_take.lua reads. It names each line, key and set of terms once.
// Its memory is used again.
type callBudgets struct {
	asks    []callAsk // of all groups, in their order
	keys    []callKey
	byKey   map[quota.Key]int // the place in keys
	terms   []terms
	classes []string
	lines   budget.Set
	ofLine  [budget.Shards][]int // the places in keys, for each line in lines
	hints   []word               // the names of the hints, in the order of the script
}

// callAsk is an ask, as its places in keys and terms.
type callAsk struct{ key, terms int }

type callKey struct {
	key    quota.Key
	number int // in the script, from 1
}

// terms are what the script needs of an ask besides its key.
type terms struct {
	class                                           int
	cost, need, most, chosen, expires, limit, aside int64
}

// collect lists the budgets of some groups.
func (c *callBudgets) collect(groups []*group) {
	for shard := range c.lines.Each() {
		c.ofLine[shard] = c.ofLine[shard][:0]
	}
	if c.byKey == nil {
		c.byKey = map[quota.Key]int{}
	}
	clear(c.byKey)
	c.lines = 0
	c.asks = c.asks[:0]
	c.keys = c.keys[:0]
	c.terms = c.terms[:0]
	c.classes = c.classes[:0]
	for _, g := range groups {
		for i := range g.budgets {
			a := &g.budgets[i]
			c.asks = append(c.asks, callAsk{c.keyOf(a.Key), c.termsOf(a)})
		}
	}
}

func (c *callBudgets) keyOf(k quota.Key) int {
	if i, ok := c.byKey[k]; ok {
		return i
	}
	i := len(c.keys)
	shard := budget.ShardOf(k)
	c.keys = append(c.keys, callKey{key: k})
	c.byKey[k] = i
	c.ofLine[shard] = append(c.ofLine[shard], i)
	c.lines |= budget.Only(shard)
	return i
}

func (c *callBudgets) termsOf(a *budget.Ask) int {
	need := exact(a.Need)
	if a.Meter {
		need = -1
	}
	return placeOf(&c.terms, terms{
		class: placeOf(&c.classes, a.Class), cost: signed(a.Cost), need: need, most: exact(a.Most),
		chosen: exact(a.Chosen), expires: exact(a.Expires), limit: exact(a.Limit), aside: exact(a.Aside),
	})
}

// placeOf returns the index of v in a list, to which it is added if need be.
func placeOf[T comparable](list *[]T, v T) int {
	if i := slices.Index(*list, v); i >= 0 {
		return i
	}
	*list = append(*list, v)
	return len(*list) - 1
}

// appendKeys appends the lines and hints to the KEYS of a call, and numbers the keys in that order.
func (c *callBudgets) appendKeys(args []any, n *names) []any {
	c.hints = slices.Grow(c.hints[:0], len(c.keys))[:len(c.keys)]
	number := 0
	for shard := range c.lines.Each() {
		line := &n.lines[shard]
		args = append(args, line.own[:]...)
		for _, i := range c.ofLine[shard] {
			hint := &c.hints[number]
			*hint = line.hints.append((*hint)[:0], c.keys[i].key)
			args = append(args, hint)
			number++
			c.keys[i].number = number
		}
	}
	return args
}

// appendLists appends the defaults, the terms, the lines and the asks of each group to the ARGV of a call.
// Pointers need no allocation.
func (c *callBudgets) appendLists(args []any, groups []*group) []any {
	args = append(args, len(c.classes))
	for _, class := range c.classes {
		args = append(args, defaultField(class))
	}
	args = append(args, len(c.terms))
	for i := range c.terms {
		t := &c.terms[i]
		args = append(args, t.class+1, &t.cost, &t.need, &t.most, &t.chosen, &t.expires, &t.limit, &t.aside)
	}
	args = append(args, c.lines.Len())
	for shard := range c.lines.Each() {
		args = append(args, len(c.ofLine[shard]))
		for _, i := range c.ofLine[shard] {
			args = append(args, (*string)(&c.keys[i].key))
		}
	}
	asks := c.asks
	for _, g := range groups {
		args = append(args, len(g.budgets))
		for _, a := range asks[:len(g.budgets)] {
			args = append(args, c.keys[a.key].number, a.terms+1)
		}
		asks = asks[len(g.budgets):]
	}
	return args
}

// repeatable reports whether several requests with these asks can be served as one run. That is so if each of them just
// takes its cost from the room.
func repeatable(asks []budget.Ask) bool {
	for i, a := range asks {
		if a.Need <= 0 || a.Cost < 0 || a.Cost > a.Need {
			return false
		}
		if slices.ContainsFunc(asks[:i], func(o budget.Ask) bool { return o.Key == a.Key }) {
			return false
		}
	}
	return true
}

// The flags of a verdict in the reply.
const (
	verdictFits = 1 << iota
	verdictCrowded
	verdictUnready
	verdictEntryLost
	verdictLineLost
	verdictHasTerms
)

// answerBudgets reads the verdicts on the budgets of a group, of whose requests so many were admitted.
func (c *call) answerBudgets(r *takeReply, g *group, admitted int) {
	n := len(g.budgets)
	all := make([]budget.Verdict, n*len(g.waiters)) // the waiters keep them
	for i := range g.budgets {
		a := &g.budgets[i]
		all[i] = c.readVerdict(r, a.Key)
		for place := 1; place < len(g.waiters); place++ {
			all[place*n+i] = repeated(all[i], a, place, admitted)
		}
	}
	for place, w := range g.waiters {
		w.verdicts = all[place*n : (place+1)*n : (place+1)*n]
	}
}

func (c *call) readVerdict(r *takeReply, key quota.Key) budget.Verdict {
	flags := r.next()
	v := budget.Verdict{
		Fits: flags&verdictFits != 0, Crowded: flags&verdictCrowded != 0, Unready: flags&verdictUnready != 0,
		Allowance: r.tokens(), Room: r.tokens(), Used: r.tokens(), Uncharged: r.tokens(),
		Age: r.micros(), Lasts: r.micros(), Next: r.micros(),
	}
	if flags&verdictHasTerms != 0 {
		v.Terms = budget.Terms{
			Own: r.next() == 1, Limit: r.tokens(), Burst: r.tokens(), Balance: r.tokens(), Anchor: rules.Date(r.next()),
			Period: rules.Window{Start: r.micros(), End: r.micros()},
		}
	}
	switch {
	case flags&verdictLineLost != 0:
		c.store.budgets.noteLostLine(budget.ShardOf(key))
	case flags&verdictEntryLost != 0:
		c.store.budgets.noteLostEntry(key, budget.ShardOf(key))
	}
	return v
}

// repeated returns the verdict of the request at some place in a run, from that of the first one.
func repeated(v budget.Verdict, a *budget.Ask, place, admitted int) budget.Verdict {
	if admitted > 0 {
		more := a.Cost * quota.Tokens(min(place, admitted-1))
		v.Room -= more
		v.Used = min(v.Used+more, quota.MaxTokens)
		v.Fits = place < admitted || a.Need <= v.Room
	}
	return v
}
