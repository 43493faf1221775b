package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

const (
	manyRegions = 30
	usualRates  = 2000
	// adoptionsPerEntry is how many regions confirm an edit within one commit.
	adoptionsPerEntry = 3
)

// measureEdit measures the rollout of a one-line edit, and then rounds of budgets while a region has missed an edit.
func measureEdit(_ context.Context, o options) ([]figure, error) {
	size := o.ruleSize(usualRates)
	small := newCore(3, size.sources(0))
	inFew := small.editMillis(size, small.regions)
	if small.err != nil {
		return nil, small.err
	}
	c := newCore(manyRegions, size.sources(0))
	inMany := c.editMillis(size, c.regions)

	var keys []quota.Key
	for i := range 1000 {
		keys = append(keys, quota.Key(fmt.Sprintf("team0|feature=v0|user=c%d", i)))
	}
	usualEmpty := c.roundMillis(nil)
	usualFull := c.roundMillis(keys)
	if _, limit := c.ledger.Current().Rules().BudgetOf(keys[0]); limit == nil || c.ledger.Books().Len() != len(keys) {
		c.fail(errors.New("the customers were not booked under a budget"))
	}
	down := c.ledger.Region(c.regions[manyRegions-1])
	c.commit(ledger.EndSession{Region: down.Name, Session: down.Session.ID})
	c.editMillis(size, c.regions[:manyRegions-1])
	laterEmpty := c.roundMillis(nil)
	laterFull := c.roundMillis(keys)
	return []figure{
		{"rollout in 3 regions, CPU ms", inFew},
		{"rollout in 30 regions, CPU ms", inMany},
		{"30 regions, times 3 regions", inMany / inFew},
		{"empty round, CPU ms", usualEmpty},
		{"empty round after an edit that a region misses, times the usual", laterEmpty / usualEmpty},
		{"round of 1,000 customers, CPU ms", usualFull},
		{"that round after an edit that a region misses, times the usual", laterFull / usualFull},
	}, c.err
}

// measureTenfoldEdit compares the rollout with that among ten times as many rules.
func measureTenfoldEdit(_ context.Context, o options) ([]figure, error) {
	var millis []float64
	for _, size := range []ruleSize{o.ruleSize(usualRates), o.ruleSize(10 * usualRates)} {
		c := newCore(manyRegions, size.sources(0))
		var edits []float64
		for range 5 {
			edits = append(edits, c.editMillis(size, c.regions))
		}
		if c.err != nil {
			return nil, c.err
		}
		millis = append(millis, median(edits))
	}
	return []figure{
		{"rollout among ten times the rules, CPU ms", millis[1]},
		{"ten times the rules, times the usual", millis[1] / millis[0]},
	}, nil
}

// editMillis raises one rate limit by 1, and has some regions adopt that.
func (c *core) editMillis(size ruleSize, regions []string) float64 {
	before := c.ledger.Current().RulesVersion
	sources := size.sources(int(before))
	millis := cpuMillis(func() {
		c.commit(ledger.SetRules{Sources: sources})
		c.rollOut(regions, adoptionsPerEntry)
	})
	if c.ledger.Current().RulesVersion == before {
		c.fail(errors.New("the edit has changed nothing"))
	}
	return millis
}

// roundMillis returns the median CPU time of some rounds.
func (c *core) roundMillis(keys []quota.Key) float64 {
	var millis []float64
	for range 7 {
		millis = append(millis, cpuMillis(func() { c.round(c.regions[0], keys) }))
	}
	return median(millis)
}
