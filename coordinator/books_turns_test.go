package coordinator

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestBillingFindsEveryCustomerWhileARenameMovesThem(t *testing.T) {
	t.Parallel()
	const customers, part = 21_000, 3000 // more than one turn moves
	c := budgetCluster(t, 1)
	node := c.leader().node
	for first := 0; first < customers; first += part {
		var post budget.Command
		for n := first; n < first+part; n++ {
			bought := &budget.Customer{Balance: quota.Whole(7)}
			post.Accounts = append(post.Accounts, budget.Account{Key: quota.Key(fmt.Sprint("api|user=", n)), Customer: bought})
		}
		eventually(t, "accounts are opened", func() bool {
			errs, err := node.Propose(t.Context(), ledger.Post{Command: post})
			return err == nil && errs[0] == nil
		})
	}
	term, err := node.servedTerm()
	if err != nil {
		t.Fatal(err)
	}
	client := quoratev1.NewCustomersClient(dial(t, c.leader()))
	balance := func(n int) float64 {
		who := &quoratev1.GetCustomerRequest{Domain: "api", Keys: map[string]string{"user": fmt.Sprint(n)}}
		var answer *quoratev1.GetCustomerResponse
		eventually(t, "the customer is read", func() bool {
			answer, err = client.GetCustomer(t.Context(), who)
			return err == nil
		})
		return answer.GetCustomer().GetBalance()
	}

	renamed := strings.Replace(monthly, "unit: month", "name: plan, unit: month", 1)
	rename := ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: renamed}}}
	if _, err := term.commit(t.Context(), []ledger.Op{rename}); err != nil { // which, unlike an edit, waits for no turn
		t.Fatal(err)
	}
	if have := balance(0); have != 7 || term.behind() != 0 {
		t.Errorf("have a balance of %v while the shards %b are behind, want 7 after the last turn", have, term.behind())
	}
}
