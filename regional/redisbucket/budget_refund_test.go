package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// answerWithHint has a round in which the line of a local-first key hears what is booked.
func answerWithHint(t *testing.T, s usage.Store, id uint64, hint usage.Hint, meanwhile func()) {
	t.Helper()
	shard := usage.ShardOf(hint.Key)
	if _, _, err := s.Seal(t.Context(), usage.Only(shard), usage.Only(shard), id); err != nil {
		t.Fatal(err)
	}
	meanwhile()
	answer := usage.Answer{Shard: shard, To: id, Last: id, Hints: []usage.Hint{hint}}
	answer.Mark.Classes = append(answer.Mark.Classes, usage.ClassID("plan"))
	if err := s.Apply(t.Context(), []usage.Answer{answer}); err != nil {
		t.Fatal(err)
	}
}

func TestARefundFreesNoMoreThanIsKnownToBeUsed(t *testing.T) {
	s, err := New(Config{URL: redistest.Run(t).URL(), Timeout: patient, DialTimeout: patient, Budget: patient})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	state(t, s)
	var id uint64
	// used is booked when the refund comes, and usedLater when the customer asks again.
	for key, tc := range map[quota.Key]struct{ limit, balance, used, refund, usedLater, left quota.Tokens }{
		"a part is refunded":     {limit: 1000, used: 1000, refund: 600, usedLater: 1000, left: 600},
		"too much is refunded":   {limit: 1000, used: 1000, refund: 2000, usedLater: 1300, left: 700},
		"the usage has fallen":   {limit: 1000, used: 1000, refund: 600, usedLater: 100, left: 1000},
		"a balance has paid":     {balance: 5, refund: 1000, left: 5},
		"a larger plan has paid": {limit: 1000, balance: 70, used: 3000, refund: 500, usedLater: 3000, left: 70},
	} {
		take := func(cost quota.Tokens) bool {
			verdicts, err := s.budgets.Take(t.Context(), []usage.Check{{
				Key: key, Class: "plan", LocalFirst: true, Limit: tc.limit, Made: 1, Purpose: usage.Settlement,
				Cost: cost, Need: max(0, cost),
			}})
			if err != nil {
				t.Fatal(err)
			}
			return verdicts[0].Fits
		}
		hint := usage.Hint{Key: key, Used: tc.used, Lasts: day, Next: day, Terms: usage.Terms{Balance: tc.balance}}
		answerWithHint(t, s.budgets, id+1, hint, func() {})
		hint.Used = tc.usedLater
		answerWithHint(t, s.budgets, id+2, hint, func() { take(-tc.refund) })
		id += 2
		if take(tc.left+1) || !take(tc.left) {
			t.Errorf("%s: the customer cannot spend exactly %d", key, tc.left)
		}
	}
}

// A customer with a balance of 2,000 reserves 1,300, and all of it is refunded.
func TestADenialShowsAnUnbookedRefundToABalance(t *testing.T) {
	s, err := New(Config{URL: redistest.Run(t).URL(), Timeout: patient, DialTimeout: patient, Budget: patient})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	state(t, s)
	var id uint64
	for _, charge := range []quota.Key{"sealed", "booked"} {
		take := func(cost quota.Tokens) usage.Verdict {
			ask := usage.Check{Key: charge, Class: "plan", LocalFirst: true, Made: 1, Cost: cost, Need: max(0, cost)}
			verdicts, err := s.budgets.Take(t.Context(), []usage.Check{ask})
			if err != nil {
				t.Fatal(err)
			}
			return verdicts[0]
		}
		round := func(balance quota.Tokens, meanwhile func()) {
			id++
			answerWithHint(t, s.budgets, id, usage.Hint{Key: charge, Terms: usage.Terms{Balance: balance}}, meanwhile)
		}
		round(2000, func() {})
		take(1300)
		if charge == "booked" {
			round(700, func() {})
		}
		round(700, func() { take(-1300) })
		if v := take(1300); v.Fits || v.Refunded != 1300 {
			t.Errorf("after the refund of a %s charge, have %+v", charge, v)
		}
		round(2000, func() {})
		if v := take(1300); !v.Fits || v.Refunded != 0 {
			t.Errorf("after its booking, have %+v", v)
		}
	}
}

func TestTheRefundOfAnExpiredChargeFreesNothing(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	var reference allowance.Lines
	shard := usage.ShardOf("ann")
	seal := func(id uint64) {
		reference.Seal(usage.Only(shard), 0, id)
		repeat(t, func() error {
			_, _, err := s.budgets.Seal(t.Context(), usage.Only(shard), 0, id)
			return err
		})
	}
	seal(1)
	table := []usage.Answer{{Shard: shard, To: 1, Last: 1, Mark: usage.Mark{Classes: []uint32{usage.ClassID("c")}}}}
	reference.Apply(0, table)
	succeed(t, s.budgets.Apply(t.Context(), table))

	a := usage.Check{Key: "ann", Class: "c", Cost: 100, Need: 100, Limit: 100, Made: 1, LocalFirst: true}
	reference.Take(0, []usage.Check{a})
	mustTake(t, s.budgets, a)
	seal(2)
	a.Cost, a.Need = -90, 0
	reference.Take(0, []usage.Check{a})
	mustTake(t, s.budgets, a)

	a.Cost, a.Need = 101, 101
	a.Expires = 1
	if v := reference.Take(1, []usage.Check{a})[0]; v.Fits || v.Used != 0 {
		t.Errorf("the reference has %+v, want a denial and no usage", v)
	}
	if v := mustTake(t, s.budgets, a)[0]; v.Fits || v.Used != 0 {
		t.Errorf("Redis has %+v, want a denial and no usage", v)
	}
}
