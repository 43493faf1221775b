package redisbucket

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
)

// This file encodes a call of the script for plain checks. plain_call.lua describes its arguments.

// maxPlainChecks bounds the buckets and budgets of a plain group, because the script recurses once for each.
const maxPlainChecks = 16

// hasOnlyPlainChecks reports whether the script for plain checks may be able to serve a group.
func (g *group) hasOnlyPlainChecks() bool {
	if len(g.budgets) == 0 || g.busy || len(g.asks)+len(g.budgets) > maxPlainChecks {
		return false
	}
	for i := range g.budgets {
		if !g.budgets[i].MayLog {
			return false
		}
	}
	for i := range g.asks {
		if !justTakesTokens(&g.asks[i]) {
			return false
		}
	}
	return repeatable(g.budgets)
}

// justTakesTokens reports whether an ask is decided by a token bucket's level alone.
func justTakesTokens(a *bucket.Ask) bool {
	isTokenBucket := !a.Standing.Sliding && a.Standing.Lasts == 0 && a.Standing.Burst > 0
	needsNoSession := a.Mode == bucket.ModeStanding || a.Mode == bucket.ModeHold
	return isTokenBucket && needsNoSession && a.Cost > 0 && a.Debt == 0 && !a.Settle && a.Standing.Linger == 0
}

// The kinds of asks in a plan.
const (
	endOfSet byte = iota
	bucketAsk
	budgetCheck
)

// plainCall builds the arguments of a call. Its buffers are reused between calls. All indexes count from 1, as in Lua.
type plainCall struct {
	// bucketIndex and hintIndex give a key's index in KEYS, and viewIndex and lineIndex those of a line.
	bucketIndex, hintIndex map[quota.Key]int
	viewIndex, lineIndex   [usage.Shards]int
	// texts end ARGV. Each is sent once for a share, a class or a window.
	texts    []any
	suffixes []sharedText[bucket.Standing]
	fields   []sharedText[string]
	lives    []sharedText[quota.Micros]
	plan     word

	// unserved has the groups that the script has left untouched.
	unserved []unservedGroup
}

// sharedText is the index in ARGV of the text for a value.
type sharedText[T comparable] struct {
	value T
	index int
}

// indexOfText returns the index in ARGV of the text for a value, and adds the text if it is new.
func indexOfText[T comparable](p *plainCall, known *[]sharedText[T], value T, format func(T) string) int {
	const argumentsBefore = 5
	for i := range *known {
		if t := &(*known)[i]; t.value == value {
			return t.index
		}
	}
	p.texts = append(p.texts, format(value))
	index := argumentsBefore + len(p.texts)
	*known = append(*known, sharedText[T]{value, index})
	return index
}

func (p *plainCall) reset() {
	if p.bucketIndex == nil {
		p.bucketIndex = map[quota.Key]int{}
		p.hintIndex = map[quota.Key]int{}
	}
	clear(p.bucketIndex)
	clear(p.hintIndex)
	p.texts = p.texts[:0]
	p.suffixes = p.suffixes[:0]
	p.fields = p.fields[:0]
	p.lives = p.lives[:0]
}

// composePlain is compose for plain checks.
func (c *call) composePlain() {
	p := &c.plain
	p.reset()
	c.args = append(c.args[:0], "evalsha", &c.script().sha, nil, &c.to.state, &c.receipt)
	lastView := c.appendPlainKeys()
	c.args[2] = c.keyCount()

	p.plan = p.plan[:0].shorts(len(c.groups), lastView)
	for _, g := range c.groups {
		p.planSet(g, &c.to)
	}
	c.stamp.reset(c.number)
	c.args = append(c.args, &c.to.incarnation, &c.config, &p.plan, &c.stamp, receiptLife)
	c.args = append(c.args, p.texts...)
	if c.to.region != "" && c.buckets > 0 {
		c.args = append(c.args, &c.to.region)
	}
}

// appendPlainKeys appends each of the call's Redis keys once, and returns the index of the last view.
func (c *call) appendPlainKeys() (lastView int) {
	p := &c.plain
	c.words = slices.Grow(c.words[:0], c.buckets+c.budgetAsks)
	add := func(indexes map[quota.Key]int, name keyName, k quota.Key) {
		if indexes[k] != 0 {
			return
		}
		c.words = c.words[:len(c.words)+1]
		w := &c.words[len(c.words)-1]
		*w = name.append((*w)[:0], k)
		c.args = append(c.args, w)
		indexes[k] = c.keyCount()
	}
	var lines usage.Set
	for _, g := range c.groups {
		for i := range g.asks {
			add(p.bucketIndex, c.to.bucket, g.asks[i].Key)
		}
		for i := range g.budgets {
			shard := usage.ShardOf(g.budgets[i].Key)
			add(p.hintIndex, c.store.budgets.line(shard).hints, g.budgets[i].Key)
			lines |= usage.Only(shard)
		}
	}

	const view = keysPerLine - 1 // among the keys of a line
	for shard := range lines.Each() {
		c.args = append(c.args, c.store.budgets.line(shard).own[view])
		p.viewIndex[shard] = c.keyCount()
	}
	lastView = c.keyCount()
	for shard := range lines.Each() {
		p.lineIndex[shard] = c.keyCount() + 1
		c.args = append(c.args, c.store.budgets.line(shard).own[:view]...)
	}
	return lastView
}

// planSet appends a group to the plan. Its budgets are in reverse order, because the script charges the last ask first.
func (p *plainCall) planSet(g *group, to *target) {
	kindOf := func(ask int) byte {
		switch {
		case ask < len(g.asks):
			return bucketAsk
		case ask < len(g.asks)+len(g.budgets):
			return budgetCheck
		}
		return endOfSet
	}
	begin := len(p.plan)
	p.plan = p.plan.shorts(len(g.waiters))
	sizeAt := len(p.plan)
	p.plan = append(p.plan.long(0), kindOf(0))
	for i := range g.asks {
		p.planBucket(&g.asks[i], to, kindOf(i+1))
	}
	for i := range g.budgets {
		p.planBudget(&g.budgets[len(g.budgets)-1-i], kindOf(len(g.asks)+i+1))
	}
	binary.LittleEndian.PutUint32(p.plan[sizeAt:], uint32(len(p.plan)-begin))
}

// planBucket appends an ask as plain_bucket.lua reads it.
func (p *plainCall) planBucket(a *bucket.Ask, to *target, nextKind byte) {
	st := &a.Standing
	p.plan = p.plan.shorts(p.bucketIndex[a.Key], indexOfText(p, &p.suffixes, *st, to.recordSuffix))
	p.plan = p.plan.doubles(int64(a.Cost), int64(st.Rate.Tokens), int64(st.Rate.Per), int64(st.Burst))
	p.plan = p.plan.doubles(int64(st.Base), int64(st.Since+to.later), int64(st.Began()+to.later))
	p.plan = append(p.plan, nextKind)
}

// recordSuffix returns what follows "level at" in the record of a bucket that has only a standing share.
func (to *target) recordSuffix(st bucket.Standing) string {
	if !st.Whole {
		return to.incarnation
	}
	return fmt.Sprintf("%s|limit=%d %d %d", to.incarnation, int64(st.Rate.Tokens), int64(st.Rate.Per), int64(st.Burst))
}

// planBudget appends an ask as plain_budget.lua reads it.
func (p *plainCall) planBudget(a *usage.Check, nextKind byte) {
	shard := usage.ShardOf(a.Key)
	field := indexOfText(p, &p.fields, a.Class, func(class string) string { return defaultPrefix + class })
	life := indexOfText(p, &p.lives, a.Expires, totalLife)
	p.plan = p.plan.shorts(p.hintIndex[a.Key], p.viewIndex[shard], p.lineIndex[shard], field, life)
	p.plan = p.plan.long(usage.ClassID(a.Class))
	p.plan = append(p.plan, byte(flag(!a.LocalFirst)))
	p.plan = p.plan.doubles(exact(a.Cost), exact(a.Need), exact(a.Limit), exact(a.Chosen), exactPlan(a.Plan))
	p.plan = p.plan.doubles(exact(a.Made), exact(a.Expires), exact(a.Unflushed), exact(a.Fallback.WindowEnd-a.Made))
	p.plan = append(p.plan, nextKind)

	const twoLongs = 8
	nextAsk := len(p.plan) + twoLongs + len(a.Key) + 1
	p.plan = p.plan.long(uint32(nextAsk)).long(uint32(len(a.Key)))
	p.plan = append(p.plan, a.Key...)
}

// totalLife returns the TTL of a running total in milliseconds. Its usage counts for as long as an entry's would.
func totalLife(expires quota.Micros) string {
	return strconv.FormatInt(exact(expires+hintMargin)/1000, 10)
}
