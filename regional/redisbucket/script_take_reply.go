package redisbucket

import (
	"context"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// This file decodes the reply of take.lua, and hands each waiting request its result. One call serves several groups
// (sets, in Lua) of requests for the same keys. Within a group, a run is consecutive requests with equal costs. To keep
// the reply small, it has only each bucket's balance before the group, and how many requests of each run were admitted.
// The balances in between are recomputed in Go.

// takeReply is a cursor over a reply of take.lua. A malformed reply sets misfit, which is checked at the end.
type takeReply struct {
	numbers []int64
	misfit  bool // it was too short, or had something that the script never says
	// Only a reply with budgets has these: a text for each ask, and the time on the server's clock.
	hints []string
	clock quota.Micros
}

// hint reads the text of one hint.
func (r *takeReply) hint() string {
	if len(r.hints) == 0 {
		r.misfit = true
		return ""
	}
	text := r.hints[0]
	r.hints = r.hints[1:]
	return text
}

// next reads one number, 0 if there is none.
func (r *takeReply) next() int64 {
	if len(r.numbers) == 0 {
		r.misfit = true
		return 0
	}
	n := r.numbers[0]
	r.numbers = r.numbers[1:]
	return n
}

func (r *takeReply) tokens() quota.Tokens { return quota.Tokens(r.next()) }
func (r *takeReply) micros() quota.Micros { return quota.Micros(r.next()) }

func (r *takeReply) capacity() quota.Capacity {
	return quota.Capacity{Rate: quota.Rate{Tokens: r.tokens(), Per: r.micros()}, Burst: r.tokens()}
}

// expect marks the reply as malformed unless ok.
func (r *takeReply) expect(ok bool) { r.misfit = r.misfit || !ok }

// The encodings of a bucket's balance. The fast path of take.lua uses all but formGeneral, and they are shorter.
const (
	formOnShare = 1 + iota
	formOnLease
	formGeneral
	formMissing
)

// unreadable is the holding of a bucket whose record cannot be read. It does not leave this package.
const unreadable bucket.Holding = 32

// balance reads one bucket. The short encodings have Missing only for a refund, which alone needs it.
func (r *takeReply) balance(st *bucket.Standing) bucket.Balance {
	form := r.next()
	b := bucket.Balance{Level: r.tokens(), Unspent: r.micros()}
	switch form {
	case formOnShare, formMissing:
		b.Holding, b.Capacity = bucket.OnStanding, st.Capacity
		b.Missing = form == formMissing
	case formOnLease:
		b.Holding, b.Capacity, b.Epoch = bucket.OnLease, r.capacity(), quota.Epoch(r.next())
	case formGeneral:
		b.Capacity, b.Epoch = r.capacity(), quota.Epoch(r.next())
		b.Holding, b.Missing = bucket.Holding(r.next()), r.next() == 0
		switch {
		case st.Sliding:
			b.Reset, b.Fresh = r.micros(), r.micros()
			r.expect(b.Fresh > 0)
		case st.Lasts > 0:
			b.Spent = r.tokens()
		default:
			b.Held = r.tokens()
		}
	default:
		r.misfit = true
	}
	return b
}

// command returns the call as a command. Only a reply with budgets has texts, and one without them is cheaper to read.
func (c *call) command(ctx context.Context) redis.Cmder {
	if c.budgetAsks > 0 {
		return newValues(ctx, c.args)
	}
	return newInts(ctx, c.args)
}

// read returns the numbers in the reply to the call's command. It keeps the texts for answer.
func (c *call) read(cmd redis.Cmder) ([]int64, error) {
	if c.budgetAsks == 0 {
		return cmd.(ints).Result()
	}
	words, err := cmd.(values).Result()
	c.numbers = c.numbers[:0]
	c.texts = c.texts[:0]
	for _, w := range words {
		switch w := w.(type) {
		case int64:
			c.numbers = append(c.numbers, w)
		case string:
			c.texts = append(c.texts, w)
		}
	}
	return c.numbers, err
}

// answer decodes the reply and wakes all waiting requests. If the reply is malformed, it wakes none and returns false.
func (c *call) answer(numbers []int64) bool {
	if c.isPlain() {
		return c.answerPlain(numbers)
	}
	r := takeReply{numbers: numbers}
	if last := len(numbers) - 1; c.budgetAsks > 0 && last >= 0 {
		r = takeReply{numbers: numbers[:last], hints: c.texts, clock: quota.Micros(numbers[last])}
	}
	r.expect(r.next() == 1)
	now := r.micros()
	balances := make([]bucket.Balance, c.buckets) // the waiters keep them
	for _, g := range c.groups {
		c.answerSet(&r, g, now, balances[:len(g.asks)])
		balances = balances[len(g.asks):]
	}
	if r.misfit || len(r.numbers)+len(r.hints) > 0 {
		return false
	}
	c.notify()
	return true
}

// answerSet reads the buckets of a group into left, and gives each of its waiters an answer.
func (c *call) answerSet(r *takeReply, g *group, now quota.Micros, left []bucket.Balance) {
	for i := range left {
		if left[i] = r.balance(&g.asks[i].Standing); left[i].Holding == unreadable {
			left[i].Holding = bucket.OnNothing
			c.store.noteUnreadable(g.asks[i].Key)
		}
	}
	for from, to := 0, 0; from < len(g.waiters) && !r.misfit; from = to {
		to = g.run(from)
		admitted := int(r.next())
		for i := range left {
			if g.asks[i].Standing.Sliding {
				left[i].Wait = r.micros()
			}
		}
		for i, w := range g.waiters[from:to] {
			w.answer = answer{now: now, start: left, place: i, n: admitted}
		}
		if len(g.budgets) > 0 { // then this is its only run
			verdicts := g.newVerdicts()
			for i := range g.budgets {
				verdicts[i] = c.readVerdict(r, &g.budgets[i])
			}
			g.answerBudgets(verdicts, admitted)
		}
		if g.isMarked() {
			g.waiters[0].marked = r.hint()
		}
		if to < len(g.waiters) {
			left = charged(left, g.waiters[from].asks, admitted)
		}
	}
	g.prefetched(r)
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
