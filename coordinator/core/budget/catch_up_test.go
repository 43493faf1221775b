package budget

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// plans are edits of one another that lower, rename and remove a budget, and change how it refills. They have one
// counter: if two accounts have the same successor, the order of rollovers decides which one keeps its periods.
var plans = []string{
	limit(1000, "month", "algorithm: fixed_window"),
	limit(300, "month", "algorithm: fixed_window"),
	limit(300, "month", "algorithm: fixed_window, counter: plan, starts: 17"),
	limit(900, "month", "algorithm: fixed_window, counter: plan"),
	limit(500, "month", "algorithm: token_bucket"),
	limit(800, "month", "algorithm: token_bucket"),
	limit(700, "month", "algorithm: sliding_window_log, counter: plan"),
	"{domain: shop, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 5}}]}",
}

// withCalendars adds rules that keep the windows of all plans named. An account without a period takes one only then.
func withCalendars(plan string) string {
	const other = ", {key: %s, rate_limit: {unit: month, requests_per_unit: 1, quota: {algorithm: fixed_window%s}}}"
	return strings.TrimSuffix(plan, "]}") + fmt.Sprintf(other, "a", "") + fmt.Sprintf(other, "b", ", starts: 17") + "]}"
}

// twins are books that get the same commands. The eager ones follow an edit in one step, and the others catch up.
type twins struct {
	t           *testing.T
	rand        *rand.Rand
	eager, lazy *world
	handovers   uint64
	edits       []string
}

const twinCustomers = 40

func (tw *twins) both(do func(*world)) {
	do(tw.eager)
	do(tw.lazy)
}

func (tw *twins) pass(d quota.Micros) {
	tw.both(func(w *world) {
		w.now += d
		w.post(Command{Now: began + w.now, Windows: windowsAt(w.books, began+w.now, nil)})
	})
}

// keyOf returns the key of a customer's budget by some rules, "" if they have none.
func keyOf(set *rules.Set, customer int) quota.Key {
	entries := []rules.Entry{user(fmt.Sprint(customer))}
	rule := set.Match("shop", entries)
	if !rule.Limits[0].IsBudget() {
		return ""
	}
	return quota.Key(rule.AppendBudgetKey(nil, "shop", entries, 0))
}

// charge books a cost as a region reports it that decides by some rules.
func (tw *twins) charge(set *rules.Set) {
	k := keyOf(set, tw.rand.IntN(twinCustomers))
	if k == "" {
		return
	}
	tw.handovers++
	bk := Booking{
		Shard: usage.ShardOf(k), ID: tw.handovers, Entries: []usage.Entry{{Key: k, Net: tokens(1 + tw.rand.IntN(200))}},
	}
	tw.both(func(w *world) { w.post(Command{Region: "eu", Handed: []Booking{bk}}) })
}

func (tw *twins) topUp() {
	k := keyOf(tw.lazy.cfg.Rules, tw.rand.IntN(twinCustomers))
	if k == "" {
		return
	}
	change := Change{Key: k, ID: fmt.Sprint(tw.rand.Uint64()), TopUp: tokens(50)}
	tw.both(func(w *world) { w.post(Command{Amendment: &Amendment{Changes: []Change{change}}}) })
}

// restart replaces the lazy books by those of their snapshot.
func (tw *twins) restart() {
	w := tw.lazy
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil || restored.Hash() != w.books.Hash() {
		tw.t.Fatalf("the restored books differ: %v", err)
	}
	w.books = restored
}

// edit makes an edit, and lets the lazy books catch up while time passes, among charges, restarts and top-ups.
func (tw *twins) edit(document string) {
	old := tw.lazy.cfg.Rules
	tw.edits = append(tw.edits, document)
	tw.both(func(w *world) { w.edit(document) })
	for tw.lazy.books.Behind() != 0 {
		switch n := tw.rand.IntN(100); {
		case n < 30:
			tw.charge(old)
		case n < 40:
			tw.charge(tw.lazy.cfg.Rules)
		case n < 42:
			tw.pass(quota.Micros(tw.rand.Int64N(int64(longJump))))
		case n < 45:
			tw.restart()
		case n < 50:
			tw.topUp()
		default:
			tw.lazy.post(Command{Turn: usage.Set(tw.rand.Uint64() & tw.rand.Uint64() & tw.rand.Uint64())})
		}
	}
}

func (tw *twins) compare(k quota.Key) {
	have, want := tw.lazy.books.Usage(k), tw.eager.books.Usage(k)
	for _, u := range []*Usage{&have, &want} {
		u.Counted = nil // Limit has its number
		u.Changed = 0
	}
	if !reflect.DeepEqual(have, want) {
		tw.t.Fatalf("after %q:\nhave %+v\nwant %+v", tw.edits, have, want)
	}
}

// changedLimits counts the accounts that do not have the limits from before.
func changedLimits(b *Books, before map[quota.Key]*rules.Limit) (n int) {
	for k, l := range before {
		if a := b.account(k); a == nil || a.limit != l {
			n++
		}
	}
	return n
}

func TestNoEntryOfAnEditVisitsManyAccounts(t *testing.T) {
	const records = 2*sweepAccounts + 1000
	w := withRecords(t, records, 1)
	for _, document := range []string{plans[1], plans[3]} {
		before := limitsOf(w.books)
		w.edit(document)
		if n := changedLimits(w.books, before); n > 0 {
			t.Fatalf("the edit has visited %d accounts", n)
		}
		overtaken := Change{Key: quota.Key(fmt.Sprintf("shop|user=%025d", 7)), ID: document, TopUp: 1}
		w.post(Command{Amendment: &Amendment{Changes: []Change{overtaken}}})
		if n := changedLimits(w.books, before); n != 1 {
			t.Fatalf("a top-up has visited %d accounts", n)
		}
		rollovers := 0
		for w.books.Behind() != 0 {
			behind := w.books.Behind()
			w.post(Command{Turn: w.books.NextTurn(behind)})
			rollovers++
		}
		if n := changedLimits(w.books, before); rollovers < 3 || n != records {
			t.Errorf("%d turns have visited %d of %d accounts", rollovers, n, records)
		}
	}
}

func TestARestoredNodeFallsBehindLikeTheOthers(t *testing.T) {
	const other = ", {key: ip, rate_limit: {unit: day, requests_per_unit: %d}}]}"
	document := func(n int) string { return strings.TrimSuffix(plans[0], "]}") + fmt.Sprintf(other, n) }
	w := withRecords(t, 10, 1)
	w.edit(document(9))
	gone := w.check(1, rules.Entry{Key: "ip", Value: "a"}).Key
	w.post(Command{Accounts: []Account{{Key: gone}}, Close: []quota.Key{gone}}) // which leaves its cell
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil {
		t.Fatal(err)
	}
	w.edit(document(5))
	restored.Follow(w.cfg)
	if restored.Hash() != w.books.Hash() {
		t.Errorf("the shards %b are behind, and %b in the restored books", w.books.Behind(), restored.Behind())
	}
}

func TestAnOverrideIsCountedAgainWhenItsRuleAllowsIt(t *testing.T) {
	const forbidding = "{domain: shop, descriptors: [{key: user, allow_override: false, rate_limit: %s}]}"
	const rate = "{unit: minute, requests_per_unit: 5}"
	allowing := strings.Replace(fmt.Sprintf(forbidding, rate), "false", "true", 1)
	w := newWorld(t, 1, allowing, "eu")
	w.pass(quota.Second)
	const key = "shop|user=ann##budget+86400"
	w.post(Command{Accounts: []Account{{Key: key, Chosen: tokens(9), Used: tokens(1), At: w.books.now}}})
	for i, document := range []string{fmt.Sprintf(forbidding, rate), allowing} {
		w.edit(document)
		w.post(Command{Turn: usage.All})
		if counted := w.books.Usage(key).Counted != nil; counted != (i == 1) {
			t.Fatalf("after edit %d, the account is counted: %v", i+1, counted)
		}
	}
}

func TestTheCalendarsOfAccountsThatAreBehindStayNamed(t *testing.T) {
	w := withRecords(t, 10, 5)
	want := w.books.Calendars()
	w.edit(plans[1])
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range []*Books{w.books, restored} {
		if have := b.Calendars(); !slices.Equal(have, want) || len(have) < 5 {
			t.Errorf("the leader would name %v, want %v", have, want)
		}
	}
}

func TestEveryLineGetsItsTurnToVisit(t *testing.T) {
	var v visits
	var served usage.Set
	for range usage.Shards {
		visited := 0
		for shard := range usage.Shards {
			if v.allow(shard, 2*sweepAccounts) {
				served |= usage.Only(shard)
				visited++
			}
		}
		v.endRound()
		if visited != 1 {
			t.Fatalf("a round has visited %d large shards", visited)
		}
	}
	if served != usage.All {
		t.Errorf("only the shards %b had their turn", served)
	}
}

func TestASpentKeyGetsNoDefaultWhenItsOwnRuleGoes(t *testing.T) {
	const own = ", {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 5}}]}"
	w := newWorld(t, 1, strings.TrimSuffix(plans[4], "]}")+own, "ap", "eu", "us")
	w.tamper = func(p *Command) { // as for a region whose share of 5 is nothing
		for i := range p.Bookings {
			proposals := &p.Bookings[i].Wishes
			proposals.Defaults = slices.DeleteFunc(proposals.Defaults,
				func(a usage.Allowance) bool { return a.Tokens < tokens(5) })
		}
	}
	w.pass(quota.Second)
	w.site("us").spend(5, 1, user("ann"))
	w.pass(2 * quota.Second)
	w.edit(limit(5, "month", "algorithm: token_bucket"))
	if o := w.site("eu").take(w.check(1, user("ann"))); o.Fits {
		t.Error("ann has spent 5 of 5, and gets the default of the others")
	}
}

func TestARolloverMovesAPartOfALargeShard(t *testing.T) {
	w := newWorld(t, 1, plans[0], "eu")
	w.pass(quota.Second)
	var accounts []Account
	for i := 0; len(accounts) < maxMoves+10; i++ {
		if k := quota.Key(fmt.Sprint("shop|user=", i)); usage.ShardOf(k) == 0 {
			accounts = append(accounts, Account{Key: k, Used: tokens(1), At: w.books.now})
		}
	}
	w.post(Command{Accounts: accounts})
	before := limitsOf(w.books)
	w.edit(plans[3])
	w.post(Command{Turn: usage.All})
	if n := changedLimits(w.books, before); n != maxMoves || w.books.Behind() != usage.Only(0) {
		t.Fatalf("the first turn has moved %d accounts, and left the shards %b behind", n, w.books.Behind())
	}
	w.post(Command{Turn: usage.All})
	if n := changedLimits(w.books, before); n != len(accounts) || w.books.Behind() != 0 {
		t.Errorf("two turns have moved %d accounts, and left the shards %b behind", n, w.books.Behind())
	}
}

func TestARoundVisitsFewShardsAsAWhole(t *testing.T) {
	w := withRecords(t, 3*sweepAccounts, 1)
	w.edit(limit(6000, "month", "algorithm: fixed_window")) // which lets all defaults grow
	for _, r := range w.books.regions {
		for shard := range usage.Shards / 2 {
			r.lines[shard].stale = true
		}
	}
	w.tamper = func(p *Command) {
		visits := 0
		for _, bk := range p.Bookings {
			line := &w.books.region(p.Region).lines[bk.Shard]
			if bk.Prev != line.last && bk.ID != line.last {
				t.Fatalf("the batch of line %d is left out", bk.Shard)
			}
			if line.stale && !bk.StaysStale || len(bk.Wishes.Defaults) > 0 {
				visits += w.books.shards[bk.Shard].accounts.len()
			}
		}
		if visits > sweepAccounts {
			t.Fatalf("one entry visits %d accounts", visits)
		}
	}
	w.pass(quota.Second)
	for _, line := range w.books.region("us").lines {
		if line.stale {
			t.Fatal("a line has stayed stale")
		}
	}
	for customer := range 500 {
		if now, _ := w.books.Allowance("us", keyOf(w.cfg.Rules, customer)); now != tokens(200) {
			t.Fatalf("a new customer has an allowance of %s, want 200", now)
		}
	}
}

func TestNoDefaultGrowsWhileAccountsMayMove(t *testing.T) { renameASpentBudget(t, quota.NewestVersion) }

func renameASpentBudget(t *testing.T, cluster quota.ClusterVersion) {
	w := withRecordsAt(t, cluster, 100, 1)
	w.site("eu").spend(1000, 100, user("ann"))
	w.pass(quota.Second)
	w.cfg.Older = []*rules.Set{w.cfg.Rules}
	w.edit(limit(1000, "month", "algorithm: fixed_window, counter: plan"))
	w.tamper = func(p *Command) { p.Turn = 0 }
	w.pass(2 * quota.Second)
	if n, _ := w.books.Allowance("us", w.check(1, user("ann")).Key); n > 0 {
		t.Errorf("ann has spent her plan, and has an allowance of %s under its new name", n)
	}
	w.tamper = nil
	w.pass(2 * quota.Second)
	ann := w.site("us").spend(10, 1, user("ann"))
	bob := w.site("us").spend(10, 1, user("bob"))
	if ann != 0 || bob != 10 {
		t.Errorf("after the move, ann gets %d and bob %d, want 0 and 10", ann, bob)
	}
}

func TestACopyHasTheAccountsThatWereBehindAtItsBegin(t *testing.T) {
	w := withRecords(t, 500, 28)
	w.edit(plans[1])
	w.post(Command{Turn: usage.Only(3) | usage.Only(60)})
	want := w.books.Hash()
	cfg := w.cfg
	c := w.books.BeginCopy()
	for step := 0; c.Step(); step++ {
		w.post(Command{Turn: usage.Only(usage.Shards - 1 - step)})
		if step == 20 {
			w.edit(plans[3])
		}
	}
	c.End()
	restored, err := Restore(c.State(), cfg)
	if err != nil || restored.Hash() != want {
		t.Fatalf("the restored books differ: %v", err)
	}
	for shard := range usage.Shards {
		for k, a := range restored.shards[shard].accounts.all {
			if hasOldLimit := a.limit.Burst == tokens(1000); hasOldLimit != restored.Behind().Has(shard) {
				t.Fatalf("%s of shard %d has the limit %s", k, shard, a.limit.Burst)
			}
		}
	}
}
