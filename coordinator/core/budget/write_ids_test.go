package budget

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// writeIDWorld returns a world in which ann has used 500 of a monthly 1,000,000.
func writeIDWorld(t *testing.T) (*world, *site) {
	w := newWorldAt(t, quota.NewestVersion, 1, limit(1_000_000, "month", "algorithm: fixed_window"), "eu", "us")
	w.pass(quota.Second)
	eu := w.site("eu")
	eu.decide(w.check(500, user("ann")))
	w.pass(2 * quota.Second)
	return w, eu
}

// decide takes a check through the reporter and the store, as an agent's decision does.
func (s *site) decide(a usage.Check) allowance.Outcome {
	checks := []usage.Check{a}
	s.reporter.Prepare(s.w.now, checks)
	verdicts := s.lines.Take(s.w.now, checks)
	return s.reporter.Follow(s.w.now, checks, verdicts, verdicts[0].Fits)[0]
}

// reservation returns the checks of a call that reserves 4,000, and costs 100.
func (w *world) reservation() (reserve, refund usage.Check) {
	reserve = w.check(4000, user("ann"))
	reserve.Purpose = usage.Reservation
	refund = w.check(-3900, user("ann"))
	refund.Purpose = usage.Settlement
	return reserve, refund
}

// abandon gives up on a call whose outcome nobody can tell. run has the store execute it.
func (s *site) abandon(a usage.Check) (run func()) {
	checks := []usage.Check{a}
	s.reporter.Prepare(s.w.now, checks)
	unknown := func(context.Context) ([]quota.Tokens, error) { return nil, allowance.ErrUnknown }
	s.reporter.Undo(s.w.now, allowance.Stray{Checks: checks, Charged: unknown})
	s.reporter.GiveUp(checks)
	return func() { s.lines.Take(s.w.now, checks) }
}

// restartAgent stops the region's agent gracefully, and starts another one.
func (s *site) restartAgent() {
	for range 2 {
		s.reporter.Nudge(usage.All)
		s.lastRound(true)
	}
	s.reporter = allowance.NewReporter(s.reporter.Config)
	s.round = nil
}

// restartLeader goes on with a new leader, whose books come from a snapshot.
func (w *world) restartLeader() {
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil || restored.Hash() != w.books.Hash() {
		w.t.Fatalf("the snapshot differs: %v", err)
	}
	w.books = restored
	w.elect()
}

func (w *world) wantBilled(want int) {
	w.t.Helper()
	w.pass(6 * quota.Second)
	if have := w.books.Usage(w.check(1, user("ann")).Key).Used; have != tokens(want) {
		w.t.Errorf("ann is billed %v, want %d", have, want)
	}
	if held := w.site("eu").reporter.Unconfirmed(); len(held) > 0 {
		w.t.Errorf("the agent still holds %v", held)
	}
}

func TestReservationsAreExactThroughAnyFailovers(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w, eu := writeIDWorld(t)
			for range seed {
				w.rand.Uint64()
			}
			eu.lose = 0.2
			replica := eu.lines.Clone()
			want := 500
			var refunds []usage.Check
			for range 80 {
				switch reserve, refund := w.reservation(); w.rand.IntN(10) {
				case 0:
					replica = eu.lines.Clone()
				case 1:
					eu.lines, replica = replica, eu.lines // the old primary can return
				case 2:
					eu.restartAgent()
				case 3:
					w.restartLeader()
				case 4, 5, 6:
					if eu.decide(reserve).Fits {
						want += 4000
						refunds = append(refunds, refund)
					}
				default:
					if len(refunds) > 0 && eu.decide(refunds[0]).Uncharged == 0 {
						want -= 3900
						refunds = refunds[1:]
					}
				}
				w.pass(quota.Micros(w.rand.IntN(3)) * 40 * millisecond)
			}
			eu.lose = 0
			w.wantBilled(want)
		})
	}
}

func TestAnAbandonedReservationCostsNothing(t *testing.T) {
	for _, runs := range []string{"never", "before the stop", "long after the stop"} {
		t.Run(runs, func(t *testing.T) {
			w, eu := writeIDWorld(t)
			reserve, _ := w.reservation()
			run := eu.abandon(reserve)
			if runs == "before the stop" { // and another agent reports it
				run()
				stopping := eu.reporter
				eu.reporter = allowance.NewReporter(stopping.Config)
				w.pass(quota.Second)
				eu.reporter = stopping
			}
			eu.storeDown = true
			eu.restartAgent()
			eu.storeDown = false
			for range 3 {
				eu.reporter.Nudge(usage.All)
				w.pass(quota.Second)
			}
			w.restartLeader()
			if runs == "long after the stop" {
				run()
			}
			w.wantBilled(500)
		})
	}
}

// delayedFlush is a store that does not answer a Flush, and executes it when run is called.
type delayedFlush struct {
	*site
	run func()
}

func (s *delayedFlush) Flush(_ context.Context, flushes []usage.Flush) ([]uint64, error) {
	s.run = func() { s.lines.Flush(s.w.now, flushes) }
	return nil, errStoreDown
}

func TestAFlushWithoutAnAnswerIsBilledOnce(t *testing.T) {
	for _, delay := range []quota.Micros{0, 4 * step, 8 * step, 30 * step, 5 * quota.Second} {
		t.Run(delay.Duration().String(), func(t *testing.T) {
			w, eu := outageOfEU(t)
			store := &delayedFlush{site: eu}
			eu.reporter.Config.Store = store
			eu.storeDown = false
			for store.run == nil {
				w.pass(step)
			}
			if eu.decide(w.check(50, user("ann"))).Fits {
				t.Error("the allowance is spent again while the flush is in doubt")
			}
			w.pass(delay)
			store.run()
			w.wantBilled(50)
			if eu.reporter.UnackedUsage.Lines != 0 {
				t.Error("the flush still counts against the agent")
			}
		})
	}
}

func TestALargeOutageIsFlushedInParts(t *testing.T) {
	w, eu := writeIDWorld(t)
	var keys []quota.Key
	for i := 0; len(keys) < 2*allowance.FlushSlots+1; i++ {
		if a := w.check(1, user(fmt.Sprint(i))); usage.ShardOf(a.Key) == 0 {
			a.Need = 0
			eu.reporter.TakeInMemory(w.now, []usage.Check{a}, true)
			keys = append(keys, a.Key)
		}
	}
	w.pass(quota.Second)
	for _, k := range keys {
		if have := w.books.Usage(k).Used; have != tokens(1) {
			t.Fatalf("%s is billed %v, want 1", k, have)
		}
	}
}

func TestCopiesStayBoundedInAPartition(t *testing.T) {
	w, eu := writeIDWorld(t)
	unprotected := 0
	eu.reporter.Config.Unprotected = func() { unprotected++ }
	eu.cut = true
	reserve, refund := w.reservation()
	refund.Cost = tokens(-3999)
	for range allowance.MaxCopiesPerLine {
		eu.decide(reserve)
		eu.decide(refund)
	}
	if held := len(eu.reporter.Unconfirmed()); held > allowance.MaxCopiesPerLine ||
		held+unprotected != 2*allowance.MaxCopiesPerLine {
		t.Errorf("of %d writes, %d have a copy and %d are counted without", 2*allowance.MaxCopiesPerLine, held, unprotected)
	}
	refund.Cost = tokens(-7)
	eu.reporter.TakeInMemory(w.now, []usage.Check{refund}, true)
	w.pass(quota.Second)
	if owed, _ := eu.reporter.Owed(); len(owed) > 0 {
		t.Errorf("%v stays in memory", owed)
	}
	w.skip(5 * hour)
	eu.cut = false
	w.wantBilled(500 + allowance.MaxCopiesPerLine - 7)
}

// parkLostRefund has a reservation booked, and its refund lost with a store that stays down.
func parkLostRefund(w *world, eu *site) {
	reserve, refund := w.reservation()
	eu.decide(reserve)
	w.pass(2 * quota.Second)
	eu.decide(refund)
	eu.storeDown = true
	eu.lines = new(allowance.Lines)
	w.pass(allowance.SendCopyAfter + quota.Second)
}

func TestARegionThatIsRemovedByForceLeavesNoRefundParked(t *testing.T) {
	w, eu := writeIDWorld(t)
	parkLostRefund(w, eu)
	w.books.AwaitReturn("eu")
	w.weigh("eu", -1)
	w.wantBilled(600)
}

func TestAnErasureReachesParkedCopies(t *testing.T) {
	w, eu := writeIDWorld(t)
	parkLostRefund(w, eu)
	reg := &w.books.region("eu").writeIDs
	if reg.parkedBytes == 0 {
		t.Fatal("nothing is parked")
	}
	ann := Selector{Domain: "shop", Terms: []Term{{Key: "user", Value: "ann"}}}
	w.post(Command{Erase: &Erase{Selector: ann, Shards: usage.All, At: began + w.now}})
	if reg.parkedBytes != 0 {
		t.Errorf("still parked: %v", slices.Concat(reg.parked[:]...))
	}
}

func TestACopyIsIgnoredIfTheBooksMayHaveForgottenItsWriteID(t *testing.T) {
	for name, forget := range map[string]func(*world){
		"restore": func(w *world) { w.restore(w.backup()) },
		"restore of version 9": func(w *world) {
			w.cfg.Cluster = quota.ResilienceVersion
			w.restore(w.backup())
		},
		"removal": func(w *world) {
			w.weigh("eu", -1)
			w.weigh("eu", 1)
		},
		"many agents and days": func(w *world) {
			w.skip(keepSeries)
			others := Command{Region: "eu", Now: began + w.now}
			for series := range uint64(pruneSeriesEvery) {
				others.Released = append(others.Released, usage.WriteID{Series: series + 1, Number: 1})
			}
			w.post(others)
			if have := len(w.books.region("eu").writeIDs.seen); have != pruneSeriesEvery {
				t.Errorf("the books have %d series, want only the %d new ones", have, pruneSeriesEvery)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu := writeIDWorld(t)
			reserve, _ := w.reservation()
			eu.decide(reserve)
			eu.cut = true
			eu.lastRound(false)
			w.pass(2 * quota.Second)
			forget(w)
			eu.cut = false
			w.wantBilled(4500)
		})
	}
}

func TestWriteIDSetsEqualPlainSets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		numbers := rapid.SliceOf(rapid.Uint64Range(1, 30))
		first, second := numbers.Draw(t, "first"), numbers.Draw(t, "second")
		all := slices.Concat(first, second)
		have := usage.NewWriteIDSet(7, first...).Union(usage.NewWriteIDSet(7, second...))
		if want := usage.NewWriteIDSet(7, all...); have.Invalid() || !reflect.DeepEqual(have, want) {
			t.Fatalf("have %v, want %v", have, want)
		}
		for n := range uint64(32) {
			if have.Has(usage.WriteID{Series: 7, Number: n}) != slices.Contains(all, n) ||
				have.Has(usage.WriteID{Series: 8, Number: n}) {
				t.Fatalf("%v is wrong about %d", have, n)
			}
		}
	})
}

func TestTheCostThatASettlementAddsSurvivesALossOfData(t *testing.T) {
	w, eu := writeIDWorld(t)
	extra := w.check(300, user("ann"))
	extra.Purpose = usage.Settlement
	eu.decide(extra)
	eu.lines = new(allowance.Lines)
	w.wantBilled(800)
}
