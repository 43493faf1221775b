package redisbucket

import (
	"maps"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const billion = 1_000_000_000 * quota.Token

// lateCost is an unchecked cost of ann.
func lateCost(cost quota.Tokens) usage.Check {
	return usage.Check{Key: "ann", Class: "c", Cost: cost, Limit: billion, Treatment: usage.Uncapped, Made: 1}
}

// sumsOf adds up the sealed entries by their plan and their time of expiry, which are all that the keys have.
func sumsOf(t *testing.T, lines usage.Store) map[usage.Entry]quota.Tokens {
	t.Helper()
	sums := map[usage.Entry]quota.Tokens{}
	for _, b := range sealAll(t, lines) {
		for _, e := range b.Entries {
			if e.Key != "ann" || usage.IsOutside(-quota.MaxTokens, e.Net) || e.Net%quota.Token != 0 || e.Made != 1 {
				t.Errorf("have the entry %+v", e)
			}
			sums[usage.Entry{Chosen: e.Chosen, Until: e.Until}] += e.Net
		}
	}
	maps.DeleteFunc(sums, func(_ usage.Entry, sum quota.Tokens) bool { return sum == 0 })
	return sums
}

func TestABatchHasAllOfManyBillions(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(a *usage.Check, i int){
		"late costs":  func(*usage.Check, int) {},
		"a meter":     func(a *usage.Check, _ int) { a.Treatment = usage.Metered },
		"refunds":     func(a *usage.Check, _ int) { a.Cost = -a.Cost },
		"holds":       func(a *usage.Check, _ int) { a.Until = day },
		"a downgrade": func(a *usage.Check, i int) { a.Chosen = quota.Tokens(2 - i/5) },
		"releases": func(a *usage.Check, _ int) {
			a.Cost = -a.Cost
			a.Until = day
		},
		"a write ID": func(a *usage.Check, i int) { a.WriteID = usage.WriteID{Series: 7, Number: uint64(i + 1)} },
	} {
		t.Run(name, func(t *testing.T) {
			lines := openAt(t, shared.URL(), nil).Budgets()
			giveTables(t, lines, 10)
			want := map[usage.Entry]quota.Tokens{}
			for i := range 10 {
				a := lateCost(4 * billion)
				change(&a, i)
				if v := mustTake(t, lines, a)[0]; v.Uncharged != 0 {
					t.Errorf("cost %d: %v are not charged", i, v.Uncharged)
				}
				want[usage.Entry{Chosen: a.Chosen, Until: a.Until}] += a.Cost
			}
			if have := sumsOf(t, lines); !maps.Equal(have, want) {
				t.Errorf("have %v, want %v", have, want)
			}
		})
	}
}

func TestAFlushAddsBillionsToAFullEntry(t *testing.T) {
	t.Parallel()
	lines := openAt(t, shared.URL(), nil).Budgets()
	giveTables(t, lines, 10)
	a := lateCost(8 * billion)
	mustTake(t, lines, a)
	e := a.Entry(a.Cost)
	f := usage.Flush{
		WriteID: usage.WriteID{Series: 7, Number: 1}, Shard: usage.ShardOf(e.Key), Entries: []usage.Entry{e, e}, Position: 2,
	}
	if _, err := lines.Flush(t.Context(), []usage.Flush{f}); err != nil {
		t.Fatal(err)
	}
	if have := sumsOf(t, lines)[usage.Entry{}]; have != 24*billion {
		t.Errorf("the batch has %v, want 24 billion", have)
	}
}

func TestOnlyACapStopsALateCost(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	state(t, s)
	answerWithHint(t, s.budgets, 1, usage.Hint{Key: "ann", Used: quota.MaxTokens, Lasts: day, Next: day}, func() {})
	for isUncapped, want := range map[bool]quota.Tokens{true: 0, false: billion} {
		a := lateCost(billion)
		if !isUncapped {
			a.Treatment = usage.Capped
		}
		a.MaxUsed = quota.MaxTokens
		if v := mustTake(t, s.Budgets(), a)[0]; v.Uncharged != want {
			t.Errorf("uncapped %t: %v are not charged, want %v", isUncapped, v.Uncharged, want)
		}
	}
}

func TestARefundOfBillionsFreesNoAllowanceThatIsSpent(t *testing.T) {
	t.Parallel()
	lines := openAt(t, shared.URL(), nil).Budgets()
	giveTables(t, lines, billion)
	for _, cost := range []quota.Tokens{9 * billion, 9 * billion, -9 * billion} {
		mustTake(t, lines, lateCost(cost))
	}
	if v := mustTake(t, lines, spend("ann", 1))[0]; v.Fits {
		t.Errorf("with 9 billion used of 1 billion: have %+v", v)
	}
}

// A running total keeps a key's logged usage below its limit, unless Redis evicts it.
func TestAChargeLogHasAllOfManyBillions(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	a := spend("ann", billion)
	a.Limit = 4 * billion
	a.LocalFirst = true
	a.MayLog = true
	a.Made = 1
	a.Fallback.WindowEnd = day
	for i := range 20 {
		if i != 19 {
			r.do("DEL", r.annsLine().hint("ann"))
		}
		if v := mustTake(t, r.store.budgets, a)[0]; !v.Logged {
			t.Fatalf("cost %d: have %+v", i, v)
		}
	}
	mustTake(t, r.store.budgets, lateCost(8*billion)) // which takes the last two out of the log
	if have := sumsOf(t, r.store.budgets)[usage.Entry{}]; have != 28*billion {
		t.Errorf("the batch has %v, want 28 billion", have)
	}
}

func TestABudgetThatFailsClosedFitsNotEvenTheLargestAllowance(t *testing.T) {
	t.Parallel()
	lines := openAt(t, shared.URL(), nil).Budgets()
	giveTables(t, lines, quota.MaxTokens)
	a := spend("ann", 1)
	a.Need = quota.MaxTokens
	if v := mustTake(t, lines, a)[0]; v.Fits {
		t.Errorf("have %+v", v)
	}
}
