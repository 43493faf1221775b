package redisbucket

import (
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestAShardKeepsItsLatestMarksInBoundedMemory(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	mark := func(name, value string) string {
		first, err := s.Mark(t.Context(), []enforce.Mark{{Name: name, Value: value, Partition: enforce.SharedMark}})
		if err != nil {
			t.Fatal(err)
		}
		return first[0]
	}
	var names []string
	for i := 0; len(names) <= 3*once.PerShard; i++ {
		name := strconv.Itoa(i)
		if once.ShardOf(name) != 9 {
			continue
		}
		if names = append(names, name); mark(name, "first") != "first" || mark(names[max(0, len(names)-1-once.PerShard)], "again") != "first" {
			t.Fatalf("mark %d or the one %d before it is not there", len(names), once.PerShard)
		}
	}
	_, keys := s.placeOf(enforce.Mark{Name: names[0], Partition: enforce.SharedMark})
	for _, key := range keys {
		for command, most := range map[string]int{"HLEN": once.PerShard + 1, "TTL": int(once.Life.Seconds())} {
			reply, err := shared.Do(command, key)
			if n, _ := strconv.Atoi(reply); err != nil || n <= 0 || n > most {
				t.Errorf("%s %s: have %s, %v, want at most %d", command, key, reply, err, most)
			}
		}
	}
	if have := mark(names[0], "anew"); have != "anew" {
		t.Errorf("the oldest mark is still %q", have)
	}
}

// settlementOf returns a take with a mark. It charges 3 to a rate limit, to a budget or to both.
func settlementOf(st bucket.State, m enforce.Mark, hasRate, hasBudget bool) enforce.Take {
	t := of(st)
	t.Mark = m
	if hasRate {
		rate := ask("ann", 3, tenADay)
		rate.Settle = true
		t.Asks = []bucket.Ask{rate}
	}
	if hasBudget {
		t.Budgets = []usage.Check{{Key: "ann", Class: "c", Cost: 3, MaxUsed: 1000, Purpose: usage.Adjustment}}
	}
	return t
}

func TestATakeWithAMarkChargesOnceInOneCall(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 100)
	before := executed(t, r)["evalsha"]
	for i, has := range [][2]bool{{true, false}, {false, true}, {true, true}} {
		m := enforce.Mark{Name: strconv.Itoa(i), Value: "first", Partition: enforce.SharedMark}
		first := take(t, s, settlementOf(st, m, has[0], has[1]))
		m.Value = "second"
		second := take(t, s, settlementOf(st, m, has[0], has[1]))
		if !first.Admitted || first.Marked != "" || second.Admitted || second.Marked != "first" {
			t.Errorf("rate limit and budget %v: have %+v, and then %+v", has, first, second)
		}
	}
	if calls := executed(t, r)["evalsha"] - before; calls != 6 {
		t.Errorf("6 takes have made %d calls", calls)
	}
	left := take(t, s, both(st, ask("ann", 0, tenADay), spend("ann", 0)))
	if left.Verdicts[0].Level != quota.Whole(4) || left.Budgets[0].Used != 6 {
		t.Errorf("have %+v, want 6 of each used", left)
	}

	st.Incarnation = "another"
	stale := settlementOf(st, enforce.Mark{Name: "new", Value: "first", Partition: enforce.SharedMark}, false, true)
	if res, err := s.Take(t.Context(), stale); !errors.Is(err, enforce.ErrStale) {
		t.Errorf("for another incarnation: have %+v, %v", res, err)
	}
}

func TestTakesWithMarksShareACall(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 100)
	before := executed(t, r)["evalsha"]
	if err := r.Pause(); err != nil {
		t.Fatal(err)
	}
	var waiters []*waiter
	for i := range 20 {
		m := enforce.Mark{Name: strconv.Itoa(i / 2), Value: strconv.Itoa(i), Partition: enforce.SharedMark}
		w, err := s.join(new(settlementOf(st, m, false, true)))
		if err != nil {
			t.Fatal(err)
		}
		waiters = append(waiters, w)
	}
	if err := r.Resume(); err != nil {
		t.Fatal(err)
	}
	for i, w := range waiters {
		a := s.await(t.Context(), w, patient, 0)
		isFirst := i%2 == 0
		if a.err != nil || a.admitted() != isFirst || !isFirst && a.marked != strconv.Itoa(i-1) {
			t.Errorf("take %d: have %+v", i, a)
		}
	}
	if calls := executed(t, r)["evalsha"] - before; calls > 2 {
		t.Errorf("they have made %d calls", calls)
	}
}

// A line without a table refuses a refund. The receipt must still say that the mark is written, or the final cost
// beside it would be reversed, and no retry could charge it again.
func TestTheReceiptSaysWhetherAMarkIsWritten(t *testing.T) {
	t.Parallel()
	p := newProxy(t, redistest.Run(t).Addr())
	s := openAt(t, p.url(), nil)
	request := of(connected(t, s), ask("ann", 0, tenADay)) // the proxy swallows only calls on buckets
	request.Mark = enforce.Mark{Name: "call", Value: "first", Partition: enforce.SharedMark}
	request.Budgets = []usage.Check{{Key: "ann", Class: "c", Cost: -3, MaxUsed: 1000, Made: 1, Purpose: usage.Adjustment}}
	for _, want := range [][]quota.Tokens{{-3}, nil} {
		p.swallow.Store(true)
		res, err := s.Take(t.Context(), request)
		if !errors.Is(err, enforce.ErrStoreDown) || len(res.Strays) == 0 {
			t.Fatalf("want %v, have %+v, %v", want, res, err)
		}
		if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, want) || !res.Strays[0].IsMarked {
			t.Errorf("have %v, %v; want %v", net, err, want)
		}
	}
}

// A replica that takes over has the mark of a call together with its receipt. If the call were in doubt, the books
// would reverse it, and the mark would stop every retry.
func TestTheReceiptOfAMarkOutlastsItsIncarnation(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	p := newProxy(t, r.Addr())
	s := openAt(t, p.url(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 100)
	m := enforce.Mark{Name: "call", Value: "first", Partition: enforce.SharedMark}
	p.swallow.Store(true)
	res, err := s.Take(t.Context(), settlementOf(st, m, true, true))
	if !errors.Is(err, enforce.ErrStoreDown) {
		t.Fatalf("have %+v, %v", res, err)
	}
	added, err := s.client.Load().Do(t.Context(), "HSET", s.budgets.line(0).state, "inc", "another").Int()
	if err != nil || added != 0 {
		t.Fatalf("replacing the incarnation: have %v, %v", added, err)
	}
	if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
		t.Errorf("the call has charged %v, %v; want 3", net, err)
	}
}
