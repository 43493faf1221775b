package usage

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestWithABalanceOnlyAnExactHintIsSkipped(t *testing.T) {
	for _, tc := range []struct {
		balance, used quota.Tokens
		isSkipped     bool
	}{
		{balance: 0, used: 200_001, isSkipped: true},
		{balance: 5000, used: 10_001, isSkipped: true},
		{balance: 5000, used: 200_001},
	} {
		terms := Terms{Balance: tc.balance}
		predictions := Predictions{"ann": {Used: 10_001, Lasts: day, Limit: 50_000_000, Terms: terms}}
		answer := Answer{Hints: []Hint{{Key: "ann", Used: tc.used, Lasts: day, Next: day, Terms: terms}}}
		if needed := predictions.NeededHints(&answer); (len(needed) == 0) != tc.isSkipped {
			t.Errorf("%+v: the store gets %v", tc, needed)
		}
	}
}
