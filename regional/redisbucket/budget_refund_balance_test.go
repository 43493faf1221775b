package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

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
		take := func(cost quota.Tokens) budget.Verdict {
			ask := budget.Ask{Key: charge, Class: "plan", LocalFirst: true, Made: 1, Cost: cost, Need: max(0, cost)}
			verdicts, err := s.budgets.Take(t.Context(), []budget.Ask{ask})
			if err != nil {
				t.Fatal(err)
			}
			return verdicts[0]
		}
		round := func(balance quota.Tokens, meanwhile func()) {
			id++
			answerWithHint(t, s.budgets, id, budget.Hint{Key: charge, Terms: budget.Terms{Balance: balance}}, meanwhile)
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
