package budget

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// withRecords returns a world whose customers have a limit and one of some anchors.
func withRecords(t testing.TB, records, anchors int) *world {
	return withRecordsAt(t, quota.NewestVersion, records, anchors)
}

func withRecordsAt(t testing.TB, cluster quota.ClusterVersion, records, anchors int) *world {
	w := newWorldAt(t, cluster, 1, limit(1000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	m := new(Amendment)
	for i := range records {
		key := quota.Key(fmt.Sprintf("shop|user=%025d", i))
		m.Changes = append(m.Changes, Change{Key: key, Limit: new(tokens(5000)),
			Anchor: new(rules.Date(20260101 + i%anchors))})
	}
	w.post(w.planner.Amend(w.now, began+w.now, w.books, m))
	return w
}

// limitsOf returns the pointers that the accounts have to their limits. An edit that visits them gives them others.
func limitsOf(b *Books) map[quota.Key]*rules.Limit {
	all := map[quota.Key]*rules.Limit{}
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			all[k] = a.limit
		}
	}
	return all
}

func TestAnEditThatLowersNothingVisitsNoAccount(t *testing.T) { checkVisits(t, quota.NewestVersion) }

func checkVisits(t *testing.T, cluster quota.ClusterVersion) {
	const plan = "{key: user, rate_limit: {unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window%s}}}"
	for descriptors, visits := range map[string]bool{
		fmt.Sprintf(plan, 1000, "") + ", {key: ip, rate_limit: {unit: day, requests_per_unit: 5}}": false,
		fmt.Sprintf(plan, 2000, ""):                        false,
		fmt.Sprintf(plan, 1000, ", starts: 17"):            false,
		fmt.Sprintf(plan, 1000, ", time_zone: Asia/Tokyo"): false,
		fmt.Sprintf(plan, 500, ""):                         true,
	} {
		w := withRecordsAt(t, cluster, 200, 28)
		w.site("eu").spend(30, 8, user("ann"))
		w.pass(quota.Second)
		twin, err := Restore(w.books.Snapshot(), w.cfg)
		if err != nil {
			t.Fatal(err)
		}
		twin.totals.overrides++ // so the twin visits all accounts
		before := limitsOf(w.books)
		w.edit("{domain: shop, descriptors: [" + descriptors + "]}")
		twin.Follow(w.cfg)
		finishEdit(t, w.books)
		finishEdit(t, twin)
		for k, l := range limitsOf(w.books) {
			if (l != before[k]) != visits {
				t.Fatalf("%s: the account %s is visited: %v", descriptors, k, !visits)
			}
		}
		w.tamper = func(p *Command) { _ = twin.Post(*p) } // the hashes say if it has refused one
		w.pass(2 * quota.Second)
		if twin.Hash() != w.books.Hash() {
			t.Errorf("%s: the books differ from those that have visited all accounts", descriptors)
		}
	}
}

func TestPeriodsCloseShardByShard(t *testing.T) {
	const records = 2*sweepAccounts + 1000
	w := withRecords(t, records, 1)
	w.now += 21 * day
	ticks := 0
	for ; w.books.events.queue.len() < records && ticks < 10; ticks++ {
		before := w.books.events.queue.len()
		post := Command{Now: began + w.now, Windows: windowsAt(w.books, began+w.now, nil)}
		post.Turn = w.planner.sweeper.dueRollovers(w.books, post.Now)
		w.post(post)
		if closed := w.books.events.queue.len() - before; closed > sweepAccounts {
			t.Fatalf("one posting has closed %d periods", closed)
		}
		if u := w.books.Usage(quota.Key(fmt.Sprintf("shop|user=%025d", ticks))); len(u.Customer.Closed) != 1 {
			t.Fatalf("a reader sees the closed periods %v", u.Customer.Closed)
		}
	}
	if ticks != 3 {
		t.Errorf("it took %d ticks to close %d periods", ticks, w.books.events.queue.len())
	}
}

func TestACopyInStepsHasTheStateOfItsBegin(t *testing.T) {
	w := withRecords(t, 500, 28)
	want := w.books.Snapshot()
	c := w.books.BeginCopy()
	for step := 0; c.Step(); step++ {
		change := Change{Key: quota.Key(fmt.Sprintf("shop|user=%025d", w.rand.IntN(600))), ID: fmt.Sprint(step), TopUp: 1}
		if err := w.amend(change); err != nil {
			t.Fatal(err)
		}
		switch step {
		case 20:
			w.skip(20 * day)
		case 40:
			w.edit(limit(1000, "month", "algorithm: fixed_window, counter: moved"))
		}
	}
	c.End()
	have := c.State()
	for _, s := range []*State{&have, &want} {
		slices.SortFunc(s.Accounts, func(x, y Account) int { return cmp.Compare(x.Key, y.Key) })
	}
	if !reflect.DeepEqual(have.Accounts, want.Accounts) || have.Now != want.Now || len(w.books.copies) > 0 {
		t.Errorf("the copy has %d accounts of %d, or other ones", len(have.Accounts), len(want.Accounts))
	}
}
