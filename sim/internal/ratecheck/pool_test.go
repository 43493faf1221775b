package ratecheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Under 60 a minute, a region admits the whole burst at second 10. At second 30, a payment of 5 commits.
func TestALatePaymentCountsAtTheTimeOfItsEntry(t *testing.T) {
	for second, want := range map[quota.Micros]string{5: "", 6: "Bound", 14: "Bound", 15: ""} {
		s := newFakeWorld(t, 60)
		s.now = 10 * quota.Second
		s.admit(0, 60)
		s.now = 30 * quota.Second
		s.Spend(ann, 5*quota.Token, second*quota.Second)
		if s.broken != want {
			t.Errorf("an entry of second %d: have %q broken, want %q", second, s.broken, want)
		}
	}
}

// Under 60 a minute, a region admits 5 on debt at second 10. At second 12 it owes 3, and a payment commits.
func TestALatePaymentIsJudgedWithTheDebtOfItsTime(t *testing.T) {
	for tokens, want := range map[uint64]string{20: "", 21: "Bound"} {
		s := newFakeWorld(t, 60)
		s.now = 10 * quota.Second
		s.owes[0] = 5 * quota.Token
		s.admit(0, 45)
		s.now = 12 * quota.Second
		s.owes[0] = 3 * quota.Token
		s.Spend(ann, quota.Whole(tokens), 10*quota.Second)
		if s.broken != want {
			t.Errorf("%d tokens: have %q broken, want %q", tokens, s.broken, want)
		}
	}
}

func TestAPoolIsHeldToALowerLimitBeforeAnyRegion(t *testing.T) {
	for tokens, want := range map[uint64]string{10: "", 11: "Bound"} {
		s := newFakeWorld(t, 60)
		s.behind = [2]bool{true, true}
		s.edit(10)
		s.Spend(ann, quota.Whole(tokens), 0)
		if s.broken != want {
			t.Errorf("%d tokens: have %q broken, want %q", tokens, s.broken, want)
		}
	}
}

// Under 60 a minute, an outage leaves a region with a debt of 5 at second 10. It is repaid when a payment commits.
func TestALatePaymentIsJudgedWithADebtThatIsRepaidSince(t *testing.T) {
	for tokens, want := range map[uint64]string{6: "", 7: "Bound"} {
		s := newFakeWorld(t, 60)
		s.now = 10 * quota.Second
		s.owes[0] = 5 * quota.Token
		s.Charged(0, ann, 59*quota.Token)
		s.now = 15 * quota.Second
		s.owes[0] = 0
		s.Spend(ann, quota.Whole(tokens), 10*quota.Second)
		if s.broken != want {
			t.Errorf("%d tokens: have %q broken, want %q", tokens, s.broken, want)
		}
	}
}
