package budget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

const orgsAndKeys = `{domain: shop, descriptors: [{key: org, descriptors: [{key: user, rate_limit:
  {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, notify_at: [1%]}}}]}]}`

func eraseLeaver() Command {
	return Command{Erase: &Erase{Selector: Select("shop", []rules.Entry{pair("org", "leaver")}), Shards: usage.All}}
}

// withTwoOrgs returns a world in which two organisations have a record, use in both regions, and events.
func withTwoOrgs(t *testing.T, cluster quota.ClusterVersion, seed uint64) *world {
	w := newWorldAt(t, cluster, seed, orgsAndKeys, "eu", "us")
	w.pass(quota.Second)
	for _, org := range []string{"leaver", "leaver2"} {
		if err := w.amend(Change{Key: quota.Key("shop|org=" + org + "|user=ann"), Limit: new(tokens(5000))}); err != nil {
			t.Fatal(err)
		}
		for _, s := range w.sites {
			s.spend(60, 20, pair("org", org), user("ann"))
		}
	}
	w.pass(2 * quota.Second)
	return w
}

// traces returns where the books and the stores have a text. A hint that is over is not in Redis.
func (w *world) traces(text string) (places []string) {
	s := w.books.Snapshot()
	if strings.Contains(fmt.Sprint(s), text) {
		places = append(places, "books")
	}
	for _, site := range w.sites {
		for i := range site.lines.Lines {
			l := &site.lines.Lines[i]
			stored := fmt.Sprint(l.PerKey, l.Open.Keys, l.Sealed.Keys)
			for k, h := range l.Hints {
				if !h.IsOver(w.now) {
					stored += string(k)
				}
			}
			if strings.Contains(stored, text) {
				return append(places, site.name)
			}
		}
	}
	return places
}

func TestAnUnavailableRegionBringsNoErasedNameBack(t *testing.T) {
	eraseDuringAPartition(t, quota.NewestVersion)
}

func eraseDuringAPartition(t *testing.T, cluster quota.ClusterVersion) {
	for seed := range uint64(8) {
		w := withTwoOrgs(t, cluster, seed)
		us := w.site("us")
		us.cut = true
		for _, name := range []string{"ann", "new"} {
			for _, org := range []string{"leaver", "leaver2"} {
				us.take(w.check(1, pair("org", org), user(name)))
			}
			w.pass(2 * quota.Second) // the first requests are sealed, and the others open
		}
		w.post(eraseLeaver())
		w.pass(5 * quota.Second)
		if have := fmt.Sprint(w.traces("=leaver|"), w.books.Erasing()); have != "[books us] [us]" {
			t.Fatalf("seed %d: while us is unavailable, the name is in and the books wait for %s", seed, have)
		}
		if have := fmt.Sprint(w.backup()); strings.Contains(have, "=leaver|") {
			t.Fatalf("seed %d: a backup has the name: %s", seed, have)
		}

		twin, err := Restore(w.books.Snapshot(), w.cfg)
		if err != nil || twin.Hash() != w.books.Hash() {
			t.Fatalf("seed %d: a snapshot gives other books: %v", seed, err)
		}
		w.books = twin
		w.elect()
		us.cut = false
		us.lose = 0.1 * float64(seed%4)
		w.pass(30 * quota.Second)
		if places := w.traces("=leaver|"); len(places)+len(w.books.Erasing()) > 0 {
			t.Errorf("seed %d: the name is still in %v, and the books wait for %v", seed, places, w.books.Erasing())
		}
		for key, want := range map[quota.Key]int{"shop|org=leaver2|user=ann": 121, "shop|org=leaver2|user=new": 1} {
			if have := w.books.Usage(key).Used; have != tokens(want) {
				t.Errorf("seed %d: %s has used %s, want %d", seed, key, have, want)
			}
		}
	}
}

func TestAnErasedCustomerWhoComesBackIsNoticed(t *testing.T) {
	w := withTwoOrgs(t, quota.NewestVersion, 1)
	var dropped, reopened int
	w.tamper = func(p *Command) {
		d, r := w.books.ErasedIn(p)
		dropped += d
		reopened += r
	}
	request := w.check(1, pair("org", "leaver"), user("ann"))
	w.site("eu").take(request)
	w.post(eraseLeaver())
	w.pass(2 * quota.Second)
	if dropped != 1 || reopened != 0 {
		t.Errorf("before the erasure: %d entries are dropped and %d reopen, want 1 and 0", dropped, reopened)
	}
	w.site("eu").take(request)
	w.pass(3 * quota.Second)
	if u := w.books.Usage(request.Key); reopened != 1 || u.Used != tokens(1) || u.Customer.Record != nil {
		t.Errorf("after the erasure: %d entries reopen, and the account is %+v", reopened, u)
	}
	w.skip(KeepErasures)
	w.pass(2 * quota.Second)
	if kept := w.books.Snapshot().Erasures; len(kept) > 0 {
		t.Errorf("after a day the books remember %v", kept)
	}
}

func TestOnlyALaterRequestThatWaitsBringsAnErasedKeyBack(t *testing.T) {
	w := newestWorld(t, orgsAndKeys)
	large := func() usage.Check { return w.check(900, pair("org", "leaver"), user("ann")) }
	earlier := large()
	erasure := eraseLeaver()
	erasure.Erase.At = began + w.now
	w.post(erasure)
	w.pass(2 * quota.Second)
	w.site("eu").take(earlier)
	w.pass(2 * quota.Second)
	if places := w.traces("=leaver|"); len(places) > 0 {
		t.Errorf("the name is back in %v", places)
	}
	if o, _ := w.site("eu").await(large(), quota.Second); !o.Fits {
		t.Errorf("a later request is denied: %+v", o)
	}
}

func TestAnErasureKeepsThePlacesOfEvents(t *testing.T) {
	w := withTwoOrgs(t, quota.NewestVersion, 1)
	before := w.books.Queue()
	w.post(eraseLeaver())
	after := w.books.Snapshot().Queue
	if len(before.Events) != 2 || len(after.Events) != 2 {
		t.Fatalf("the events %v have become %v", before.Events, after.Events)
	}
	if before.IsErased(before.Events[0]) || after.Events[0] != (Event{ID: before.Events[0].ID}) {
		t.Errorf("a reader has %v, and the books have %v", before.Events[0], after.Events[0])
	}
	if after.Events[1] != before.Events[1] {
		t.Errorf("the neighbour's event has become %v", after.Events[1])
	}
	twin, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range []*Books{w.books, twin} {
		if err := b.Post(Command{Now: b.Now() + KeepEvents + day}); err != nil || len(b.Queue().Events) > 0 {
			t.Fatalf("a week later: %v, %v", b.Queue().Events, err)
		}
	}
	if twin.Hash() != w.books.Hash() {
		t.Error("once the events are gone, books from a snapshot have another hash")
	}
}

func BenchmarkAnErasureBesideAMillionEvents(b *testing.B) {
	var s State
	for i := range MaxEvents {
		s.Accounts = append(s.Accounts, Account{Key: apiKey(i), Used: 1})
		s.Queue.Events = append(s.Queue.Events, Event{ID: uint64(i + 1), Key: apiKey(i)})
	}
	books, err := Restore(s, Config{Rules: &rules.Set{}, Cluster: quota.NewestVersion})
	if err != nil {
		b.Fatal(err)
	}
	for org := 0; b.Loop(); org++ {
		selector := Select("api", []rules.Entry{pair("org", fmt.Sprint("o", 100_000+org))})
		if err := books.Post(Command{Erase: &Erase{Selector: selector, Shards: usage.All}}); err != nil {
			b.Fatal(err)
		}
	}
}
