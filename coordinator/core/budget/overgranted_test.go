package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const annsKey = quota.Key("shop|user=ann")

// silencePlanner drops all that the planner proposes, and postpones every recheck.
func (w *world) silencePlanner() {
	w.tamper = func(p *Command) {
		for i := range p.Bookings {
			p.Bookings[i].Wishes = usage.Table{}
			p.Bookings[i].StaysStale = true
		}
	}
}

// reload replaces the books with those of their snapshot.
func (w *world) reload() {
	w.t.Helper()
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil {
		w.t.Fatal(err)
	}
	if restored.Hash() != w.books.Hash() {
		w.t.Fatal("a snapshot changes the hash")
	}
	w.books = restored
}

// bookBatch books a region's next batch of a key's line, without a planner.
func (w *world) bookBatch(region string, k quota.Key, entries ...usage.Entry) {
	last := w.books.region(region).lines[usage.ShardOf(k)].last
	bk := Booking{Shard: usage.ShardOf(k), ID: last + 1, Prev: last, Entries: entries}
	w.post(Command{Region: region, Bookings: []Booking{bk}})
}

func (w *world) wantFitAfterOneRound(k quota.Key, left int) {
	w.t.Helper()
	for _, region := range w.cfg.Regions {
		w.bookBatch(region, k)
	}
	if all, sum := w.allowances(k); sum > left {
		w.t.Errorf("%s has %d left, and the allowances %v", k, left, all)
	}
}

func newMillionWorld(t *testing.T, version quota.ClusterVersion) *world {
	w := newWorldAt(t, version, 1, limit(1_000_000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	return w
}

func TestTheNextRoundCapsAnOvergrantedKeyWithoutThePlanner(t *testing.T) {
	cost := func(n int) usage.Entry { return usage.Entry{Key: annsKey, Net: tokens(n), Made: began} }
	for name, leave1000 := range map[string]func(w *world){
		"a custom limit": func(w *world) { w.mustAmend(Change{Key: annsKey, Limit: new(tokens(1000))}) },
		"a reversed top-up": func(w *world) {
			w.mustAmend(Change{Key: annsKey, Limit: new(tokens(0)), ID: "order", TopUp: tokens(500_000)})
			w.mustAmend(Change{Key: annsKey, ID: "chargeback", TopUp: -tokens(499_000)})
		},
		"a temporary limit": func(w *world) {
			w.limits = []quota.KeyLimit{{Key: annsKey, Requests: 1000, Per: 30 * day}}
			w.follow()
		},
		"an edit": func(w *world) {
			w.bookBatch("eu", annsKey, cost(499_000))
			w.edit(limit(500_000, "month", "algorithm: fixed_window"))
			finishEdit(w.t, w.books)
		},
		"a late cost": func(w *world) { w.bookBatch("eu", annsKey, cost(999_000)) },
		"a handover": func(w *world) {
			w.post(Command{
				Region: "eu", Handed: []Booking{{Shard: usage.ShardOf(annsKey), ID: 1, Entries: []usage.Entry{cost(999_000)}}},
			})
		},
		"a restored account": func(w *world) {
			w.post(Command{Accounts: []Account{{Key: annsKey, Used: tokens(999_000), At: began}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newMillionWorld(t, quota.NewestVersion)
			leave1000(w)
			w.reload()
			read := w.books.tableToRead(w.books.region("us"), usage.ShardOf(annsKey)).Exceptions
			if len(read) != 1 || read[0].Tokens > tokens(1000) {
				t.Errorf("an agent without its store reads %v", read)
			}
			w.wantFitAfterOneRound(annsKey, 1000)
		})
	}
}

func TestAnUpgradeFindsOvergrantedKeys(t *testing.T) {
	w := newMillionWorld(t, quota.TeamsVersion)
	w.mustAmend(Change{Key: annsKey, Limit: new(tokens(1000))})
	w.bookBatch("eu", annsKey)
	if all, sum := w.allowances(annsKey); sum != 99_999 {
		t.Fatalf("a log of version 11 has changed its meaning: %v", all)
	}
	w.upgradeTo(quota.NewestVersion)
	finishEdit(t, w.books)
	w.wantFitAfterOneRound(annsKey, 1000)
}

func TestMoreOvergrantedKeysThanALineListsAreCappedToo(t *testing.T) {
	w := newMillionWorld(t, quota.NewestVersion)
	w.silencePlanner()
	var all []quota.Key
	for i := 0; len(all) < maxOvergranted+10; i++ {
		if k := quota.Key(fmt.Sprint("shop|user=", i)); usage.ShardOf(k) == 0 {
			all = append(all, k)
			w.mustAmend(Change{Key: k, Limit: new(tokens(10))})
		}
	}
	w.reload()
	w.pass(20 * step)
	for _, k := range all {
		if _, sum := w.allowances(k); sum > 10 {
			t.Fatalf("%s has allowances of %d", k, sum)
		}
	}
}

func TestOvergrantedKeysAreInTheHashUntilTheyAreErased(t *testing.T) {
	w := newMillionWorld(t, quota.NewestVersion)
	w.mustAmend(Change{Key: annsKey, Limit: new(tokens(1000))})
	s := w.books.Snapshot()
	s.Lines[usage.ShardOf(annsKey)].Overgranted = nil
	if lacking, err := Restore(s, w.cfg); err != nil || lacking.Hash() == w.books.Hash() {
		t.Errorf("the hash does not show that a line lacks its list: %v", err)
	}
	w.post(Command{Erase: &Erase{Selector: Select("shop", customer("user=ann")), Shards: usage.All}})
	w.reload()
	if slices.ContainsFunc(w.books.Snapshot().Lines, func(l Line) bool { return len(l.Overgranted) > 0 }) {
		t.Error("a line still names the erased customer")
	}
}
