package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestRulesAreOfferedWhenAllAccountsHaveCaughtUp(t *testing.T) {
	monthly := func(n int) []quota.Source {
		const text = "{domain: api, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: %d}}]}"
		return []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(text, n)}}
	}
	d := newDesk(t, monthly(1000), "eu")
	accounts := []budget.Account{{Key: "api|user=ann", Used: quota.Token, At: 1}}
	d.commit(ledger.Post{Command: budget.Command{Now: 1, Accounts: accounts}})
	d.round()
	d.sync("eu")
	d.round()

	d.commit(ledger.SetRules{Sources: monthly(500)})
	lowered := d.l.Current().Version
	d.wait(time.Second)
	if d.l.Region("eu").Offered == lowered {
		t.Fatal("eu is offered the rules while an account is behind")
	}
	d.commit(ledger.Post{Command: budget.Command{Turn: d.l.Books().Behind()}})
	d.wait(2 * lookAtBooksEvery.Duration())
	if d.l.Region("eu").Offered != lowered {
		t.Error("eu is not offered the rules after the last turn")
	}
}

func TestWithManyAccountsAnOfferWaitsForTheAllowancesOfANewBudget(t *testing.T) {
	const second = ", {key: org, rate_limit: {unit: day, requests_per_unit: 1000}}"
	rulesWith := func(more string) []quota.Source {
		text := "{domain: api, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 1000}}" + more + "]}"
		return []quota.Source{{Name: "api.yaml", Text: text}}
	}
	for _, reportsUsage := range []bool{true, false} {
		d := newDesk(t, rulesWith(""), "eu")
		post := budget.Command{Now: 1}
		for n := range 21_000 {
			post.Accounts = append(post.Accounts, budget.Account{Key: quota.Key(fmt.Sprint("api|user=", n)), At: 1})
		}
		d.commit(ledger.Post{Command: post})
		d.commit(ledger.SetRules{Sources: rulesWith(second)})
		offered := d.l.Region("eu").Offered
		keeper := NewBookkeeper()
		seconds := 0
		for ; d.l.Region("eu").Offered == offered && seconds < 100; seconds++ {
			d.sync("eu", func(r *quota.SyncRequest) { r.Config = offered })
			if reportsUsage && seconds >= 5 {
				bookAllLines(d, keeper, uint64(seconds))
			}
			d.wait(time.Second)
		}
		if want := map[bool]int{true: 7, false: 61}[reportsUsage]; seconds != want {
			t.Errorf("the region books: %v; it is offered the rules after %d s, want %d", reportsUsage, seconds, want)
		}
	}
}

// bookAllLines runs a round with an empty batch for each line of eu.
func bookAllLines(d *desk, keeper Bookkeeper, id uint64) {
	b := d.l.Books()
	req := &usage.Request{}
	for _, line := range keeper.Planner.Answer(d.at(), b, "eu", &usage.Request{Read: usage.All}).Tables {
		req.Batches = append(req.Batches, usage.Batch{Shard: line.Shard, ID: id, Prev: line.Last})
	}
	d.commit(ledger.Post{Command: keeper.Receive(d.at(), 1, b, "eu", req)})
	keeper.Planner.Answer(d.at(), b, "eu", req)
}
