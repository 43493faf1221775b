package planner

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestEachKindOfLimitHasItsStrategy(t *testing.T) {
	for _, tt := range []struct {
		reason string
		key    quota.Key
		limit  quota.Limit
		want   func(*division) bool
	}{
		{"a bucket that fills in a second", shop, quota.Limit{Capacity: of(100, 100)}, decideByRate},
		{"one that takes a minute", shop, quota.Limit{Capacity: of(100, 6000)}, decideByTokens},
		{"one that gets few tokens in a second", shop, quota.Limit{Capacity: of(10, 10)}, decideByTokens},
		{"one that gets none", shop, quota.Limit{Capacity: of(0, 100)}, decideByTokens},
		{"the same for a key that names a window", today, quota.Limit{Capacity: of(0, 100)}, decideFixedWindow},
		{"a sliding window", shop + "##log+1", quota.Limit{Capacity: of(0, 100), Window: quota.Second}, decideSlidingWindow},
	} {
		if have := strategyOf(tt.key, tt.limit).decide; reflect.ValueOf(have).Pointer() != reflect.ValueOf(tt.want).Pointer() {
			t.Errorf("%s has another strategy", tt.reason)
		}
	}
}
