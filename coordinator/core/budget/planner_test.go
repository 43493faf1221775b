package budget

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// A customer spends 90 % of a budget at an even pace, in regions that are 150 ms from the leader. Only a customer who
// moves has to wait, and only if fewer requests are left than there are regions.
func TestASteadyCustomerIsNotDenied(t *testing.T) {
	for _, algorithm := range []string{"fixed_window", "sliding_window_log", "token_bucket"} {
		for _, requests := range []int{10, 60} {
			for _, stays := range []int{1, 7, 1000} { // requests before the customer moves on
				w := newWorld(t, 1, limit(requests, "day", "algorithm: "+algorithm), "ap", "eu", "us")
				w.oneWay = 75 * millisecond
				w.pass(2 * quota.Second)
				n := requests * 9 / 10
				for i := range n + n/4 {
					if o, waited := w.sites[i/stays%3].await(w.check(1, user("ann")), 500*millisecond); !o.Fits ||
						waited > 0 && (requests > 30 || stays > n && i < n) {
						t.Errorf("%s of %d, %d in a row: request %d waits %v: %+v", algorithm, requests, stays, i+1, waited.Duration(), o)
						break
					}
					w.pass(700 * millisecond)
					w.skip(day / quota.Micros(n))
				}
			}
		}
	}
}

// 500 requests a second use up 90 % of a budget in half a minute.
func TestAFastCustomerIsNotDenied(t *testing.T) {
	for _, algorithm := range []string{"fixed_window", "token_bucket"} {
		w := newWorld(t, 1, limit(15_000, "month", "algorithm: "+algorithm), "ap", "eu", "us")
		w.oneWay = 75 * millisecond
		w.pass(2 * quota.Second)
		for i := range 13_500 / 5 {
			if o, waited := w.sites[i/400%3].await(w.check(5, user("ann")), 500*millisecond); !o.Fits {
				t.Fatalf("%s: request %d is denied after %v: %+v", algorithm, i+1, waited.Duration(), o)
			}
			w.pass(10 * millisecond)
		}
	}
}

func TestMostCustomersNeedNoPerKeyAllowance(t *testing.T) {
	w := newWorld(t, 1, limit(10_000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	for i := range 3000 {
		w.sites[i%3].take(w.check(1+i%20, user(fmt.Sprint(i%1000))))
		w.pass(step * quota.Micros(i%2))
	}
	w.pass(2 * quota.Second)
	for _, l := range w.books.Snapshot().Lines {
		if len(l.Now.Exceptions) > 0 {
			t.Fatalf("line %d of %s has per-key allowances: %v", l.Shard, l.Region, l.Now.Exceptions)
		}
	}
	if w.skip(31 * day); w.books.Len() != 1000 {
		t.Errorf("have %d accounts, want 1000", w.books.Len())
	}
	for range KeptPeriods {
		if w.pass(2 * quota.Second); w.books.Len() != 1000 {
			t.Errorf("only %d accounts keep their closed period", w.books.Len())
		}
		w.skip(31 * day)
	}
	if w.pass(2 * quota.Second); w.books.Len() != 0 {
		t.Errorf("%d accounts outlive their closed periods", w.books.Len())
	}
}

// inShard returns n users whose keys are in the shard of another one.
func inShard(w *world, of string, n int) (all []string) {
	shard := usage.ShardOf(w.check(0, user(of)).Key)
	for i := 0; len(all) < n; i++ {
		if name := fmt.Sprint(i); usage.ShardOf(quota.Key("shop|user="+name)) == shard {
			all = append(all, name)
		}
	}
	return all
}

func TestAFloodOfNewKeysPushesOutNoCustomer(t *testing.T) {
	w := newWorld(t, 1, limit(10_000, "month", "algorithm: fixed_window"), "us")
	w.pass(quota.Second)
	us, ann := w.sites[0], w.check(2, user("ann"))
	us.take(ann)
	w.pass(quota.Second)
	flood := inShard(w, "ann", 2*usage.MaxOpen)

	us.cut = true
	w.pass(quota.Second)
	for i, name := range flood[:usage.MaxOpen+1] {
		if o := us.take(w.check(1, user(name))); o.Fits != (i < usage.MaxOpen) || o.Crowded == o.Fits {
			t.Fatalf("key %d of a region that is cut off: %+v", i+1, o)
		}
	}
	if o := us.take(ann); !o.Fits {
		t.Errorf("a known customer finds no place: %+v", o)
	}

	us.cut = false
	w.pass(quota.Second)
	for _, name := range flood[usage.MaxOpen:] {
		us.take(w.check(1, user(name)))
	}
	w.pass(3 * quota.Second)
	if have := w.books.Len(); have != MaxAccounts/usage.Shards || w.planner.Forgotten() != len(flood)+1-have {
		t.Errorf("the shard has %d accounts and has forgotten %d, want %d and the rest", have, w.planner.Forgotten(),
			MaxAccounts/usage.Shards)
	}
	w.pass(5 * quota.Second)
	hints := 0
	for _, h := range us.lines.Lines[usage.ShardOf(ann.Key)].Hints {
		hints += int(min(h.Used, 1))
	}
	if hints != w.books.Len() {
		t.Errorf("the region has %d hints for %d accounts", hints, w.books.Len())
	}
	if have := w.books.Usage(ann.Key).Used; have != tokens(4) {
		t.Errorf("ann has used %v, want 4", have)
	}
}

func TestADrainedRegionGivesUpAllWhenItsAgentsStop(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "day", "algorithm: fixed_window"), "eu", "us")
	w.weigh("eu", 0)
	w.pass(quota.Second)
	eu := w.site("eu")
	if eu.spend(10, 1, user("ann")); !w.books.Holds("eu") {
		t.Fatal("a drained region gets nothing for its requests")
	}
	w.pass(quota.Second)
	eu.reporter.Nudge(usage.All)
	for i := 0; i < 10 && !eu.reporter.Settled(); i++ {
		round, _ := eu.reporter.Begin(t.Context(), w.now)
		round.Leaving = true
		w.post(w.planner.Receive(w.now, began+w.now, w.books, "eu", &round.Request))
		resp := w.planner.Answer(w.now, w.books, "eu", &round.Request)
		_ = eu.reporter.End(t.Context(), w.now, &round, &resp)
	}
	if w.books.Holds("eu") {
		t.Error("the region holds an allowance after its last round")
	}
}

// BenchmarkBooking books batches of 300 keys among a million accounts, with the planner. An operation is one key.
func BenchmarkBooking(b *testing.B) {
	const accounts, batch = 1_000_000, 300
	w := newWorld(b, 1, limit(1_000_000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for i := range accounts {
		k := quota.Key(fmt.Sprintf("shop|user=%030d", i))
		w.books.open(k).charge(&w.books.accountContext, usage.Entry{Key: k, Net: quota.Token}, never)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	var entries [usage.Shards][]usage.Entry
	for i := range accounts {
		k := quota.Key(fmt.Sprintf("shop|user=%030d", i))
		entries[usage.ShardOf(k)] = append(entries[usage.ShardOf(k)], usage.Entry{Key: k, Net: quota.Token})
	}
	b.ResetTimer()
	for i := 0; i < b.N; i += batch {
		r, shard := w.books.regions[i/batch%3], i/batch%usage.Shards
		from := w.rand.IntN(len(entries[shard]) - batch)
		req := &usage.Request{Batches: []usage.Batch{{
			Shard: shard, ID: uint64(i + 1), Prev: r.lines[shard].last, Entries: entries[shard][from : from+batch],
		}}}
		w.post(w.planner.Receive(w.now, began+w.now, w.books, r.name, req))
		w.planner.Answer(w.now, w.books, r.name, req)
	}
	b.ReportMetric(float64(after.HeapAlloc-before.HeapAlloc)/accounts, "B/account")
}

// The account of a customer who comes back in a later window is idle. The other regions yield to their request all the
// same.
func TestAnIdleCustomerCanSpendAllAtOnce(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "eu", "us")
	w.pass(quota.Second)
	w.site("eu").spend(1, 1, user("ann"))
	w.pass(quota.Second)
	w.skip(day)
	if o, waited := w.site("us").await(w.check(100, user("ann")), 4*quota.Second); !o.Fits {
		t.Errorf("denied after %v", waited.Duration())
	}
}

// The books cut the allowances that an edit has left no headroom for, whatever the planner proposes.
func TestALoweredLimitNeedsNoPlanner(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "day", "algorithm: fixed_window"), "eu", "us")
	w.pass(quota.Second)
	w.site("eu").spend(200, 200, user("ann"))
	w.pass(5 * quota.Second)
	w.tamper = func(p *Command) {
		for i := range p.Bookings {
			p.Bookings[i].Wishes = usage.Table{}
		}
	}
	w.edit(limit(200, "day", "algorithm: fixed_window"))
	finishEdit(t, w.books)
	w.pass(quota.Second)
	if w.site("us").take(w.check(1, user("ann"))).Fits {
		t.Error("admitted, although the new limit is used up")
	}
}

// A customer who stays in one region never has to wait for the tokens that the others hold.
func TestASmallLimitIsThereForACallerWhoCannotWait(t *testing.T) {
	for _, algorithm := range []string{"fixed_window", "sliding_window_log", "token_bucket"} {
		for _, requests := range []int{3, 4, 5, 10} {
			for _, apart := range []quota.Micros{1, 4, 70, 3000} {
				w := newWorld(t, 1, limit(requests, "month", "algorithm: "+algorithm), "ap", "eu", "us")
				w.oneWay = 75 * millisecond
				w.pass(2 * quota.Second)
				for i := range requests {
					if o := w.site("eu").take(w.check(1, user("ann"))); !o.Fits {
						t.Errorf("%s of %d, %d s apart: request %d has %+v", algorithm, requests, apart, i+1, o)
						break
					}
					w.pass(min(apart, 4) * quota.Second)
					w.skip(max(0, apart-4) * quota.Second)
					w.pass(min(apart-1, 3) * quota.Second)
				}
			}
		}
	}
}

func TestARegionHasItsShareOfARecordBeforeTheFirstRequest(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	ann := w.check(1, user("ann"))
	if err := w.amend(Change{Key: ann.Key, Limit: new(tokens(1_000_000))}); err != nil {
		t.Fatal(err)
	}
	for _, idle := range []quota.Micros{0, hour} {
		w.skip(idle)
		w.pass(3 * quota.Second)
		for _, s := range w.sites {
			if have, _ := w.books.Allowance(s.name, ann.Key); have != tokens(33_333) {
				t.Errorf("after %v, %s may spend %v, want 33,333", idle.Duration(), s.name, have)
			}
		}
	}
}

// 150 requests a second from many customers in three regions, each far from their limit.
func TestSmallChargesShareRounds(t *testing.T) {
	const seconds = 10
	w := newWorld(t, 1, limit(100_000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(2 * quota.Second)
	entries := 0
	w.tamper = func(*Command) { entries++ }
	for i := range 150 * seconds {
		w.sites[i%3].take(w.check(1, user(fmt.Sprint(i%1000))))
		w.pass(step * quota.Micros(1+i%3/2))
	}
	if entries > 5*seconds {
		t.Errorf("have %d log entries in %d seconds, want at most 5 a second", entries, seconds)
	}
	w.pass(allowance.SweepWithin + 50*millisecond)
	if used := w.books.Usage(w.check(1, user("499")).Key).Used; used != tokens(2) {
		t.Errorf("%v is booked after a sweep, want 2", used)
	}
}

func TestOtherRegionsKnowWhatIsLeftWithinAPercent(t *testing.T) {
	const total = 20_000
	for _, algorithm := range []string{"fixed_window", "token_bucket"} {
		w := newWorld(t, 1, limit(total, "day", "algorithm: "+algorithm), "ap", "eu", "us")
		w.pass(2 * quota.Second)
		look := w.check(0, user("ann"))
		for i := range 1500 {
			w.sites[i%2].take(w.check(13, user("ann")))
			w.pass(4 * step)
			if i%50 > 0 {
				continue
			}
			if w.pass(2 * quota.Second); algorithm == "token_bucket" && i > 700 && i < 1000 {
				w.skip(day / total * 13 * 50) // for a while, she uses what is refilled
			}
			used := w.books.Usage(look.Key).Used
			lag := used - w.site("us").lines.Take(w.now, []usage.Check{look})[0].Used
			if lag > tokens(total/100) || lag > quota.Token && used > tokens(total/10*9) {
				t.Fatalf("%s: with %v used, another region lags by %v", algorithm, used, lag)
			}
		}
	}
}
