package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const withoutBudgets = "{domain: shop, descriptors: [{key: other}]}"

func (w *world) editAll(documents ...string) {
	for _, document := range documents {
		w.edit(document)
		finishEdit(w.t, w.books)
		w.reload()
	}
}

func TestARefundFindsItsChargeAfterARenameAndARemoval(t *testing.T) {
	for name, isRemovedAtRefund := range map[string]bool{"while it is removed": true, "when it is back": false} {
		t.Run(name, func(t *testing.T) {
			w := newestWorld(t, namedLimit("calls"))
			refund := usage.Entry{Key: "shop|user=ann#calls", Net: -tokens(39), Made: began + w.now}
			w.chargeNow(refund.Key, tokens(40))
			w.editAll(namedLimit("requests"), withoutBudgets, "domain: shop")
			if isRemovedAtRefund {
				w.hand(refund)
			}
			w.editAll(namedLimit("requests"))
			if !isRemovedAtRefund {
				w.hand(refund)
			}
			if net, unplaced := w.invoiced("shop|user=ann#requests"); net != tokens(1) || unplaced != 0 {
				t.Errorf("have invoiced %v of 1, and %v are unplaced", net, unplaced)
			}
		})
	}
}

func TestAClosedPeriodKeepsItsName(t *testing.T) {
	w := newestWorld(t, namedLimit("calls"))
	w.chargeNow("shop|user=ann#calls", tokens(70))
	w.skip(31 * day)
	w.editAll(namedLimit("requests"))
	w.chargeNow("shop|user=ann#requests", tokens(5))
	w.skip(31 * day)
	w.editAll(namedLimit("hits"))
	closed := w.books.Usage("shop|user=ann#hits").Customer.Closed
	if len(closed) != 2 || closed[0].ClosedAs != "shop|user=ann#calls" || closed[1].ClosedAs != "shop|user=ann#requests" {
		t.Errorf("have %+v", closed)
	}
}

func TestTheLastPeriodOfAFormerWindowDoesNotRefillARemovedBucket(t *testing.T) {
	bucket := limit(100, "month", "algorithm: token_bucket")
	w := newestWorld(t, limit(100, "day", "algorithm: fixed_window"))
	w.chargeNow("shop|user=ann", tokens(90))
	w.editAll(bucket, withoutBudgets)
	w.skip(day)
	w.pass(quota.Second)
	w.editAll(bucket)
	u := w.books.Usage("shop|user=ann")
	if u.Used < tokens(86) || len(u.Customer.Closed) != 1 || u.Customer.Closed[0].Charged != tokens(90) {
		t.Errorf("have %+v", u)
	}
}

// A region reports 5 under a former key while the budget is removed. The budget returns just before its month ends, and
// the shard of the present key rolls over first.
func TestAMergeThatCatchesUpLateBringsNoUsageIntoTheNextPeriod(t *testing.T) {
	const former, present = "shop|plan=free|user=ann", "shop|user=ann##counter+c"
	withCounter := planRules("algorithm: fixed_window, counter: c", "free=100")
	w := newestWorld(t, planRules("algorithm: fixed_window", "free=100"))
	w.editAll(withCounter)
	w.chargeNow(present, tokens(10))
	w.skip(w.books.Usage(present).Window.End - began - w.now - quota.Second)
	w.editAll("{domain: shop, descriptors: [{key: plan, value: free, descriptors: [{key: user}]}]}")
	w.chargeNow(former, tokens(5))
	w.edit(withCounter)
	w.now += 2 * quota.Second
	w.post(Command{Now: began + w.now, Turn: usage.Only(usage.ShardOf(present))})
	finishEdit(t, w.books)
	if u := w.books.Usage(present); u.Used != 0 || len(u.Customer.Closed) != 1 {
		t.Errorf("have %+v", u)
	}
}

// A region reports 5 under a former name while the budget is removed. The budget returns, and the customer's usage is
// reset before the two accounts are merged.
func TestAResetForgivesTheUsageThatAMergeHasYetToBring(t *testing.T) {
	const former, present = "shop|user=ann#calls", "shop|user=ann#requests"
	w := newestWorld(t, namedLimit("calls"))
	w.editAll(namedLimit("requests"))
	w.chargeNow(present, tokens(10))
	w.editAll(withoutBudgets)
	w.chargeNow(former, tokens(5))
	w.edit(namedLimit("requests"))
	w.post(Command{Now: began + w.now, Forgive: []quota.Key{present}})
	finishEdit(t, w.books)
	if have := w.books.Usage(present).Used; have != 0 {
		t.Errorf("%v are used after the reset", have)
	}
}
