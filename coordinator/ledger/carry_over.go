package ledger

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// When a cluster gets budgets, customers keep their counts. Of a window, the regions know all that was used, and report it. Of a token
// bucket they know only what their own buckets lack. Tokens that a region has spent before it gave a part of its burst back are missing
// in the pool. Pool and regions divide the burst between them (I1), so their two lacks add up to what a central bucket lacks.
//
// A region applies no assignment for such a key from when it has the new configuration until it has reported. So both sides count by the
// same leases, unless one is in flight. Then the larger burst counts as the region's, and the customer may be forgiven a part of the change.

// carryOver books what the pools of token buckets lack. The books must be new.
func carryOver(l *Ledger) {
	set, carried := l.current().Rules(), map[quota.Key]budget.Account{}
	for k, a := range l.accounts.byKey {
		key, chosen := set.BudgetAfter(k)
		if key == "" || a.split.algorithm != (bucketPool{}) {
			continue
		}
		// Overrides with several numbers become one budget.
		if lack := a.Pool().Burst - a.Level(l.clock); lack > 0 {
			sum := carried[key]
			carried[key] = budget.Account{Key: key, Used: min(sum.Used+lack, quota.MaxTokens), Chosen: max(sum.Chosen, chosen)}
		}
	}
	var post budget.Posting
	for _, a := range carried { // the accounts do not affect each other, so their order does not matter
		post.Accounts = append(post.Accounts, a)
	}
	_ = l.books.Post(post) // the amounts are in range
}
