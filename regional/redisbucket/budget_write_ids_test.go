package redisbucket

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/sony/gobreaker/v2"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func withWriteID(a usage.Check, number uint64) usage.Check {
	a.WriteID = usage.WriteID{Series: 42, Number: number}
	return a
}

func TestTheFirstHoldOrPlanLocksOlderAgentsOut(t *testing.T) {
	for name, change := range map[string]func(*usage.Check){
		"hold": func(a *usage.Check) { a.Until = 99 },
		"plan": func(a *usage.Check) { a.Plan = 7 },
	} {
		s := openAt(t, shared.URL(), nil)
		giveTables(t, s.Budgets(), 100)
		a := spend("ann", 1)
		a.Made = 9
		change(&a)
		mustTake(t, s.Budgets(), a)
		if have := do(t, s, "HGET", s.names().state, "layout"); have != "4" {
			t.Errorf("%s: have layout %v, want 4", name, have)
		}
	}
}

func TestACorruptBatchWithWriteIDsIsDiscardedWhole(t *testing.T) {
	for _, field := range []string{"#t42", "#2", "ann#day"} {
		t.Run(field, func(t *testing.T) {
			s := openAt(t, shared.URL(), nil)
			giveTables(t, s.Budgets(), 100)
			mustTake(t, s.Budgets(), withWriteID(spend("ann#day", 5), 1))
			mustTake(t, s.Budgets(), withWriteID(spend("ann#month", 5), 2))
			do(t, s, "HSET", s.budgets.line(usage.ShardOf("ann")).head+":0", field, "damaged")
			if b := sealAll(t, s.Budgets())[0]; len(b.Entries)+len(b.WriteIDs) > 0 {
				t.Errorf("have %+v, want an empty batch", b)
			}
		})
	}
}

func TestAServerThatReturnsFromASnapshotIsNotTrusted(t *testing.T) {
	for _, durable := range []bool{false, true} {
		t.Run(fmt.Sprint("durable ", durable), func(t *testing.T) {
			t.Parallel()
			r := redistest.Run(t)
			p := newProxy(t, r.Addr())
			s := openAt(t, p.url(), func(c *Config) { c.Durable = durable })
			st := connected(t, s)
			giveTables(t, s.Budgets(), 100)
			if err := r.Save(); err != nil {
				t.Fatal(err)
			}
			p.swallow.Store(true)
			lost, _ := s.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", 3)))
			if err := errors.Join(r.Kill(), r.Restart(true)); err != nil {
				t.Fatal(err)
			}
			state(t, s)
			net, err := lost.Strays[0].Charged(t.Context())
			if !errors.Is(err, allowance.ErrUnknown) && !errors.Is(err, allowance.ErrPending) {
				t.Errorf("a call whose receipt is lost has charged %v, %v; want a doubt", net, err)
			}

			if have := len(sealAll(t, s.Budgets())); have != usage.Shards {
				t.Errorf("%d idle lines report, want all", have)
			}

			refund := usage.Check{Key: "ann", Class: "c", Cost: -7, Made: 1}
			// Only a durable server keeps its table. Any other decides like an empty one until it is answered.
			if v := mustTake(t, s.Budgets(), refund)[0]; v.Uncharged != 7 || (v.Allowance == 100) != durable {
				t.Errorf("without a ticket: have %+v, want the old line to refuse the refund", v)
			}
			if v := mustTake(t, s.Budgets(), withWriteID(refund, 1))[0]; (v.Uncharged == 0) != durable || v.Unready == durable {
				t.Errorf("with a ticket: have %+v", v)
			}
			book(t, s.Budgets())
			if v := mustTake(t, s.Budgets(), refund)[0]; v.Uncharged != 0 {
				t.Errorf("after an answer: have %+v", v)
			}
		})
	}
}

func TestAReceiptClaimsNoRefundThatWasRefused(t *testing.T) {
	t.Parallel()
	p := newProxy(t, redistest.Run(t).Addr())
	s := openAt(t, p.url(), nil)
	st := connected(t, s)
	p.swallow.Store(true)
	lost, _ := s.Take(t.Context(), both(st, ask("all", 0, tenADay), usage.Check{Key: "ann", Cost: -7, Made: 1}))
	if net, err := chargedBy(t, lost); !errors.Is(err, allowance.ErrUnknown) {
		t.Errorf("a line without a table has refunded %v, %v; want a doubt", net, err)
	}
}

func TestUsageIsHandedOverIfItsFlushWasNeverSent(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	killDuringARound(t, openAt(t, r.URL(), nil), r)
}

func TestUsageIsHandedOverIfItsFlushToAClusterWasNeverSent(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 1, false)
	killDuringARound(t, openAt(t, c.URL(), nil), c.Nodes[0])
}

// killDuringARound checks that an agent hands over what it admits between the death of Redis and the end of a round.
// A copy would be billed only when Redis is back.
func killDuringARound(t *testing.T, s *Store, server *redistest.Server) {
	t.Helper()
	connected(t, s)
	giveTables(t, s.Budgets(), 100)
	reporter := allowance.NewReporter(allowance.ReporterConfig{
		Store: s.Budgets(), Agents: func() int { return 1 }, Rand: rand.Uint64, Wake: func() {},
	})
	round, err := reporter.Begin(t.Context(), 0)
	if err := errors.Join(err, server.Kill()); err != nil {
		t.Fatal(err)
	}
	awaitRefusedConnection(t, s)
	a := spend("ann", 7)
	a.Limit = 100
	a.Fallback = usage.Fallback{LocalFirst: true, Standing: 100}
	if o := reporter.TakeInMemory(0, []usage.Check{a}, true)[0]; !o.Fits {
		t.Fatalf("the fallback denies: %+v", o)
	}
	_ = reporter.End(t.Context(), 0, &round, nil)

	last, _ := reporter.Begin(t.Context(), 0)
	reporter.HandOver(0, &last)
	if len(last.Copies) > 0 || len(last.Handed) != 1 || last.Handed[0].Entries[0].Net != 7 {
		t.Errorf("have the handover %+v and the copies %+v, want 7 and no copy", last.Handed, last.Copies)
	}
}

// awaitRefusedConnection waits until the store has no connection left to its dead server.
func awaitRefusedConnection(t *testing.T, s *Store) {
	t.Helper()
	repeat(t, func() error {
		_, err := s.Budgets().Take(t.Context(), []usage.Check{spend("ann", 1)})
		if unreachable(err) || errors.Is(err, gobreaker.ErrOpenState) {
			return nil
		}
		return err
	})
}

func TestAFlushWithoutAnAnswerIsNotTakenForRefused(t *testing.T) {
	t.Parallel()
	p := newProxy(t, redistest.Run(t).Addr())
	s := openAt(t, p.url(), nil)
	giveTables(t, s.Budgets(), 100)
	flush := func(number uint64) ([]uint64, error) {
		f := usage.Flush{WriteID: usage.WriteID{Series: 42, Number: number}, Shard: usage.ShardOf("ann"), Position: 2,
			Entries: []usage.Entry{{Key: "ann", Net: 7}}}
		return s.budgets.Flush(t.Context(), []usage.Flush{f})
	}
	if positions, err := flush(1); err != nil || positions[0] != 2 {
		t.Fatalf("have %v, %v; want the position 2", positions, err)
	}
	p.cut.Store(1)
	if positions, err := flush(2); err == nil {
		t.Errorf("have %v, want an error, because Redis has added the flush", positions)
	}
	if have := book(t, s.Budgets())["ann"]; have != 14 {
		t.Errorf("Redis has %d, want 14", have)
	}
}

func FuzzParseWriteIDs(f *testing.F) {
	f.Add("#t42", "7 8 10 8")
	f.Add("#t0", "18446744073709551615")
	f.Fuzz(func(t *testing.T, field, text string) {
		set, ok := parseWriteIDs(field, text)
		if !ok {
			return
		}
		// The books refuse any other set, and its line would never be booked again.
		isStrict := len(slices.Compact(slices.Clone(set.Bounds))) == len(set.Bounds)
		if set.Series == 0 || set.Bounds[0] == 0 || len(set.Bounds)%2 != 0 || !slices.IsSorted(set.Bounds) || !isStrict {
			t.Errorf("have %v", set)
		}
	})
}

func TestWriteIDsAreChunked(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	reporter := allowance.NewReporter(allowance.ReporterConfig{
		Store: r.store.budgets, Rand: func() uint64 { return 42 },
	})
	var stored []uint64
	var series uint64
	for range 150 {
		reserve := usage.Check{Key: "ann#day", Cost: 1, MaxUsed: 1000, Made: 1, Purpose: usage.Reservation}
		asks := []usage.Check{reserve, reserve} // the second one leaves a gap, like a denied request
		reporter.Prepare(0, asks)
		mustTake(t, r.store.budgets, asks[0])
		series = asks[0].WriteID.Series
		stored = append(stored, asks[0].WriteID.Number)
	}
	rewritten := do(t, r.store, "HGET", r.annsLine().head+":1", string(appendWriteIDsField(nil, series))).(string)
	if len(rewritten) >= 300 {
		t.Errorf("each ticket rewrites %d bytes", len(rewritten))
	}
	want := []usage.WriteIDSet{usage.NewWriteIDSet(series, stored...)}
	if b := r.sealAnnsLine(); !reflect.DeepEqual(b.WriteIDs, want) || b.Entries[0].Net != 150 {
		t.Errorf("have %+v, want 150 and the tickets %v", b, want)
	}
}
