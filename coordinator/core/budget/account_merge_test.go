package budget

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// plansToMerge returns books in which ann has used a token of each of two plans, and the keys of her accounts.
func plansToMerge(t *testing.T) (*world, []quota.Key) {
	w := newestWorld(t, twoPlans("a", "", ""))
	plans := []quota.Key{"shop|plan=free|user=ann#a", "shop|plan=pro|user=ann#a"}
	for _, k := range plans {
		w.hand(usage.Entry{Key: k, Net: quota.Token, Made: began + w.now, Latest: began + w.now})
	}
	return w, plans
}

func TestAMergeAmidChargesAndRefundsChangesNoInvoice(t *testing.T) {
	const counter = quota.Key("shop|user=ann##counter+c")
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 61))
		w, plans := plansToMerge(t)
		want := tokens(len(plans))
		var entries []usage.Entry
		for range 1 + r.IntN(12) {
			k := plans[r.IntN(len(plans))]
			made := began + w.now + quota.Micros(r.Int64N(int64(3*quota.Second)))
			estimate := 10 + r.IntN(300)
			actual := r.IntN(10)
			entries = append(entries, usage.Entry{Key: k, Net: tokens(estimate), Made: made, Latest: made},
				usage.Entry{Key: k, Net: tokens(actual - estimate), Made: made})
			want += tokens(actual)
		}
		r.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		mergeAt := r.IntN(len(entries))
		for i, e := range entries {
			if i == mergeAt {
				w.edit(twoPlans("a", "counter: c", "counter: c"))
				finishEdit(t, w.books)
			}
			w.hand(e)
		}
		var have quota.Tokens
		for _, k := range slices.Concat(plans, []quota.Key{counter}) {
			net, _ := w.invoiced(k)
			have += net
		}
		if used := w.books.Usage(counter).Used; have != want || used != want {
			t.Errorf("seed %d: %v are invoiced and %v used, want %v; merged before entry %d of %v",
				seed, have, used, want, mergeAt, entries)
		}
	}
}

func TestALaterRenameLeavesThePeriodsOfAMergedAccount(t *testing.T) {
	const month = 31 * 24 * 3600 * quota.Second
	w, _ := plansToMerge(t)
	w.edit(twoPlans("a", "counter: c", "counter: c"))
	finishEdit(t, w.books)
	for range KeptPeriods + 2 {
		w.now += month
		post, _ := w.planner.clock.command(w.now, began+w.now, w.books)
		post.Turn = usage.All
		w.post(post)
	}
	w.edit(twoPlans("a", "counter: d", "counter: d"))
	finishEdit(t, w.books)
	if again, _ := w.invoiced("shop|user=ann##counter+d"); again != 0 {
		t.Errorf("%v of an earlier period are exported under the new counter", again)
	}
}
