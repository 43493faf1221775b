package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARegionMayOnlyRoundUpWhatIsReserved(t *testing.T) {
	const second, minute = quota.Second, 60 * quota.Second
	capacity := func(millionths quota.Tokens, per quota.Micros) quota.Capacity {
		return quota.Capacity{Rate: quota.Rate{Tokens: millionths, Per: per}, Burst: quota.Token}
	}
	for _, tt := range []struct {
		used, reserved quota.Capacity
		want           bool
	}{
		{capacity(1, second), capacity(2, minute), true},
		{capacity(1, second), capacity(0, minute), false},
		{capacity(2, second), capacity(60, minute), false},
		{capacity(60, minute), capacity(1, second), true},
		{capacity(61, minute), capacity(1, second), false},
		{capacity(3, minute), capacity(2, minute), false},
	} {
		if have := isWithinReserved(tt.used, tt.reserved); have != tt.want {
			t.Errorf("%v within %v: have %v", tt.used, tt.reserved, have)
		}
	}
}
