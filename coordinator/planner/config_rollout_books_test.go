package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestRulesAreOfferedWhenAllAccountsHaveCaughtUp(t *testing.T) {
	monthly := func(n int) []quota.Source {
		const text = "{domain: api, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: %d}}]}"
		return []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(text, n)}}
	}
	d := newDesk(t, monthly(1000), "eu")
	accounts := []budget.Account{{Key: "api|user=ann", Used: quota.Token, At: 1}}
	d.commit(ledger.Upgrade{Version: quota.ScaleVersion}, ledger.Post{Posting: budget.Posting{Now: 1, Accounts: accounts}})
	d.round()
	d.sync("eu")
	d.round()

	d.commit(ledger.SetRules{Sources: monthly(500)})
	lowered := d.l.Current().Version
	d.wait(time.Second)
	if d.l.Region("eu").Offered == lowered {
		t.Fatal("eu is offered the rules while an account is behind")
	}
	d.commit(ledger.Post{Posting: budget.Posting{Turn: d.l.Books().Behind()}})
	d.wait(2 * lookAtBooksEvery.Duration())
	if d.l.Region("eu").Offered != lowered {
		t.Error("eu is not offered the rules after the last turn")
	}
}
