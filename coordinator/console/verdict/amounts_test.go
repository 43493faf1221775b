package verdict

import (
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestOnlyWhatRefillsIsRounded(t *testing.T) {
	type usage = quoratev1.BudgetUsage
	for name, tt := range map[string]struct {
		b    *usage
		want string
	}{
		"a bucket": {
			&usage{UsedMicrotokens: 499_200_000, LeftMicrotokens: 800_000}, "500, 0",
		},
		"a bucket and a balance": {
			&usage{UsedMicrotokens: 7_600_000, LeftMicrotokens: 3_300_000, BalanceMicrotokens: 900_000}, "8, 2.9",
		},
		"a fixed window": {
			&usage{UsedMicrotokens: 499_200_000, LeftMicrotokens: 800_000, WindowEndUs: 1}, "499.2, 0.8",
		},
		"prepaid": {
			&usage{Prepaid: true, LeftMicrotokens: 900_000, BalanceMicrotokens: 900_000}, "0, 0.9",
		},
		"a meter": {
			&usage{Meter: true, UsedMicrotokens: 3000}, "0.003, 0",
		},
	} {
		used, left := Amounts(tt.b)
		if have := used.String() + ", " + left.String(); have != tt.want {
			t.Errorf("%s: have %s, want %s", name, have, tt.want)
		}
	}
}
