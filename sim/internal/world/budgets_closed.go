package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// closing returns the accounts that an entry would delete if they are idle, before it is applied.
func (w *World) closing(b ledger.Batch) map[quota.Key]budget.Usage {
	all := map[quota.Key]budget.Usage{}
	for _, op := range b.Ops {
		post, _ := op.(ledger.Post)
		for _, k := range post.Close {
			all[k] = w.truth.Books().Usage(k)
		}
	}
	return all
}

// wasDeleted reports whether the entry deleted an account that closing returned. The workload's postings can close and
// reopen an account at once, which is visible only as a lost plan.
func (w *World) wasDeleted(before budget.Usage) bool {
	books := w.truth.Books()
	if !hasAccount(books, before.Key) {
		return true
	}
	return before.Used == 0 && books.Usage(before.Key).Limit != before.Limit
}

func hasAccount(books *budget.Books, key quota.Key) bool {
	for u := range books.Usages(budget.ShardOf(key)) {
		if u.Key == key {
			return true
		}
	}
	return false
}
