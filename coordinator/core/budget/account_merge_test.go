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

// A region reports 30 under a former name while the budget is removed. They are merged when it returns.
func TestWhatAPeriodIncludesAfterAMerge(t *testing.T) {
	const former, present = "shop|user=ann#calls", "shop|user=ann#requests"
	type use struct{ limit, cost int }
	for name, tc := range map[string]struct {
		cluster  quota.ClusterVersion
		before   []use
		after    use
		included int
	}{
		"a higher limit adds to a lower one":  {quota.NewestVersion, []use{{300, 80}}, use{100, 90}, 150},
		"it adds nothing in version 15":       {quota.DefaultsVersion, []use{{300, 80}}, use{100, 90}, 80},
		"displaced usage stays included":      {quota.NewestVersion, []use{{100, 80}}, use{100, 10}, 80},
		"displaced usage uses up a raise":     {quota.NewestVersion, []use{{100, 80}}, use{200, 150}, 170},
		"only the lower limit is out of room": {quota.NewestVersion, []use{{100, 80}, {300, 10}}, use{150, 100}, 130},
		"a raise has included the excess":     {quota.NewestVersion, []use{{100, 120}, {130, 0}}, use{130, 5}, 120},
	} {
		w := newShop(t, tc.cluster, namedLimit("calls"))
		w.editAll(namedLimit("requests"))
		play := func(u use) {
			w.postChanges(Change{Key: present, Limit: new(tokens(u.limit))})
			w.now += quota.Second
			w.chargeNow(present, tokens(u.cost))
		}
		for _, u := range tc.before {
			play(u)
		}
		w.editAll(withoutBudgets)
		w.chargeNow(former, tokens(30))
		w.editAll(namedLimit("requests"))
		play(tc.after)
		if have := w.books.Usage(present).Period(); have.Included != tokens(tc.included) {
			t.Errorf("%s: have %+v, want %d included", name, have, tc.included)
		}
	}
}
