package redisbucket

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// budgetCall is one call of budget_take.lua. It names each line, key and set of terms once. Its memory is used again.
type budgetCall struct {
	runs    []budgetRun
	asks    []callAsk // of all runs
	keys    []callKey
	byKey   map[quota.Key]int // in keys
	terms   []terms
	classes []string
	lines   budget.Set
	ofLine  [budget.Shards][]int // in keys
	words   []any
}

// budgetRun is equal requests. The script serves them in the time of one.
type budgetRun struct {
	budgetTake
	waiters []*waiter
}

// callAsk is an ask, as its places in keys and terms.
type callAsk struct{ key, terms int }

type callKey struct {
	key     quota.Key
	lastRun int // that asks for it
	number  int // in the script
}

// terms are what the script needs of an ask besides its key.
type terms struct {
	class                                    int
	cost, need, most, chosen, expires, limit int64
}

func newBudgetCall() *budgetCall { return &budgetCall{byKey: map[quota.Key]int{}} }

func (c *budgetCall) reset() {
	for shard := range c.lines.Each() {
		c.ofLine[shard] = c.ofLine[shard][:0]
	}
	clear(c.byKey)
	c.runs, c.asks, c.keys, c.terms, c.classes, c.lines = c.runs[:0], c.asks[:0], c.keys[:0], c.terms[:0], c.classes[:0], 0
}

// add adds a request, unless the call has others and no room for it.
func (c *budgetCall) add(w *waiter) bool {
	t := w.budgets
	if i, ok := c.byKey[t.asks[0].Key]; ok {
		if r := &c.runs[c.keys[i].lastRun]; r.repeatedBy(t) {
			r.waiters = append(r.waiters, w)
			return true
		}
	}
	if len(c.runs) > 0 && len(c.asks)+len(t.asks) > maxCallBuckets {
		return false
	}
	for i := range t.asks {
		c.asks = append(c.asks, callAsk{c.keyOf(t.asks[i].Key), c.termsOf(&t.asks[i])})
	}
	c.runs = slices.Grow(c.runs, 1)[:len(c.runs)+1]
	r := &c.runs[len(c.runs)-1]
	r.budgetTake, r.waiters = t, append(r.waiters[:0], w)
	return true
}

// repeatedBy reports whether a request can join the run. That is so if each of them just takes its cost from the room.
func (r *budgetRun) repeatedBy(t budgetTake) bool {
	if r.mode != charging || t.mode != charging || !slices.Equal(r.asks, t.asks) {
		return false
	}
	for i := 0; len(r.waiters) == 1 && i < len(t.asks); i++ {
		a := &t.asks[i]
		if a.Need <= 0 || a.Cost < 0 || a.Cost > a.Need || slices.ContainsFunc(t.asks[:i], func(o budget.Ask) bool { return o.Key == a.Key }) {
			return false
		}
	}
	return true
}

// keyOf returns the place of a key that the next run asks for.
func (c *budgetCall) keyOf(k quota.Key) int {
	i, ok := c.byKey[k]
	if !ok {
		shard := budget.ShardOf(k)
		i, c.keys = len(c.keys), append(c.keys, callKey{key: k})
		c.byKey[k], c.ofLine[shard], c.lines = i, append(c.ofLine[shard], i), c.lines|budget.Only(shard)
	}
	c.keys[i].lastRun = len(c.runs)
	return i
}

func (c *budgetCall) termsOf(a *budget.Ask) int {
	t := terms{placeOf(&c.classes, a.Class), signed(a.Cost), exact(a.Need), exact(a.Most), exact(a.Chosen), exact(a.Expires), exact(a.Limit)}
	return placeOf(&c.terms, t)
}

// placeOf returns the index of v in a list, to which it is added if need be.
func placeOf[T comparable](list *[]T, v T) int {
	if i := slices.Index(*list, v); i >= 0 {
		return i
	}
	*list = append(*list, v)
	return len(*list) - 1
}

// compose returns the words of the call. The script counts from 1.
func (c *budgetCall) compose(b *budgetStore) []any {
	w, lines := append(c.words[:0], "evalsha", b.s.scripts.budgetTake.sha, nil, nil), 0
	for shard := range c.lines.Each() {
		l := b.line(shard)
		w[3], lines = l.state, lines+1
		w = append(w, l.own[:]...)
		for _, i := range c.ofLine[shard] {
			w = append(w, l.hint(c.keys[i].key))
		}
	}
	w[2] = len(w) - 3
	w = append(w, len(c.classes))
	for _, class := range c.classes {
		w = append(w, defaultField(class))
	}
	w = append(w, len(c.terms))
	for i := range c.terms {
		t := &c.terms[i] // pointers need no allocation
		w = append(w, t.class+1, &t.cost, &t.need, &t.most, &t.chosen, &t.expires, &t.limit)
	}
	w = append(w, lines)
	number := 0
	for shard := range c.lines.Each() {
		w = append(w, len(c.ofLine[shard]))
		for _, i := range c.ofLine[shard] {
			number++
			w, c.keys[i].number = append(w, (*string)(&c.keys[i].key)), number
		}
	}
	asks := c.asks
	for i := range c.runs {
		r := &c.runs[i]
		requests := len(r.waiters)
		if r.mode == judging {
			requests = 0
		}
		w = append(w, requests, len(r.asks))
		for _, a := range asks[:len(r.asks)] {
			w = append(w, c.keys[a.key].number, a.terms+1)
		}
		asks = asks[len(r.asks):]
	}
	c.words = w
	return w
}

// The places of a verdict in the reply, and its length.
const (
	verdictFits = iota
	verdictCrowded
	verdictLost
	verdictAllowance
	verdictRoom
	verdictUsed
	verdictUncharged
	verdictAge
	verdictLasts
	verdictNext
	verdictLength
)

// What the script could not read, at verdictLost.
const (
	entryLost = 1 + iota
	lineLost
)

// customerLength is how many numbers the end of a reply has for each budget with a customer's terms.
const customerLength = 6

// verdictsLength is how many numbers a reply has before these.
func (c *budgetCall) verdictsLength() int { return len(c.runs) + verdictLength*len(c.asks) }

func (c *budgetCall) fits(reply []int64) bool {
	rest := len(reply) - c.verdictsLength()
	return rest >= 0 && rest%customerLength == 0
}

// readCustomers reads the end of a reply, by the numbers of the budgets. It is nil if none has terms.
func readCustomers(words []int64) (customers map[int]budget.Terms) {
	for w := range slices.Chunk(words, customerLength) {
		if customers == nil {
			customers = make(map[int]budget.Terms, len(words)/customerLength)
		}
		customers[int(w[0])] = budget.Terms{
			Own: w[1] == 1, Limit: quota.Tokens(w[2]), Burst: quota.Tokens(w[3]), Balance: quota.Tokens(w[4]), Anchor: rules.Date(w[5]),
		}
	}
	return customers
}

// answer gives each waiter its verdicts.
func (c *budgetCall) answer(b *budgetStore, reply []int64) {
	customers, asks := readCustomers(reply[c.verdictsLength():]), c.asks
	for i := range c.runs {
		r := &c.runs[i]
		admitted, n := int(reply[0]), len(r.asks)
		all := make([]budget.Verdict, n*len(r.waiters))
		for j := range r.asks {
			a, words := &r.asks[j], reply[1+j*verdictLength:]
			all[j] = b.readVerdict(a.Key, words)
			all[j].Terms = customers[c.keys[asks[j].key].number]
			for place := 1; place < len(r.waiters); place++ {
				all[place*n+j] = repeated(all[j], a, place, admitted)
			}
		}
		for place, w := range r.waiters {
			w.verdicts = all[place*n : (place+1)*n : (place+1)*n]
		}
		reply, asks = reply[1+n*verdictLength:], asks[n:]
		r.end()
	}
}

func (b *budgetStore) readVerdict(key quota.Key, words []int64) budget.Verdict {
	switch words[verdictLost] {
	case lineLost:
		b.noteLostLine(budget.ShardOf(key))
	case entryLost:
		b.noteLostEntry(key, budget.ShardOf(key))
	}
	return budget.Verdict{
		Fits: words[verdictFits] == 1, Crowded: words[verdictCrowded] == 1,
		Allowance: quota.Tokens(words[verdictAllowance]), Room: quota.Tokens(words[verdictRoom]),
		Used: quota.Tokens(words[verdictUsed]), Uncharged: quota.Tokens(words[verdictUncharged]),
		Age: quota.Micros(words[verdictAge]), Lasts: quota.Micros(words[verdictLasts]), Next: quota.Micros(words[verdictNext]),
	}
}

// repeated returns the verdict of the request at some place in a run, from that of the first one.
func repeated(v budget.Verdict, a *budget.Ask, place, admitted int) budget.Verdict {
	if admitted > 0 {
		more := a.Cost * quota.Tokens(min(place, admitted-1))
		v.Room, v.Used = v.Room-more, min(v.Used+more, quota.MaxTokens)
		v.Fits = place < admitted || a.Need <= v.Room
	}
	return v
}

func (c *budgetCall) fail(err error) {
	for i := range c.runs {
		for _, w := range c.runs[i].waiters {
			w.err = err
		}
		c.runs[i].end()
	}
}

// end wakes the waiters, whose asks must not be read any more.
func (r *budgetRun) end() {
	for _, w := range r.waiters {
		w.budgets = budgetTake{}
		w.done <- struct{}{}
	}
	clear(r.waiters)
	r.asks = nil
}
