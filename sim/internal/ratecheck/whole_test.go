package ratecheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// laggingWorld is a fakeWorld whose regions have heard of the configurations up to their own.
type laggingWorld struct {
	*fakeWorld
	configs [2]uint64
}

func (w laggingWorld) Heard(region int, _ quota.Key, _ quota.Capacity, config uint64) bool {
	return w.configs[region] >= config
}

// The region eu keeps a configuration with a temporary limit, which ends after us has got a limit of 10.
func TestATemporaryLimitEndsInAnOldConfiguration(t *testing.T) {
	const eu, us = 0, 1
	for _, tt := range []struct {
		reason           string
		temporary, after int
		region           int
		left             uint64
	}{
		{"its region has not heard of a lower limit", 100, 20, eu, 100},
		{"its region gets what follows it", 5, 200, eu, 200},
		{"other regions keep the newer limit", 100, 20, us, 10},
		{"also if that was the highest", 5, 200, us, 10},
	} {
		s := &fakeWorld{t: t, quota: "enforcement: per_region"}
		world := laggingWorld{s, [2]uint64{eu: 1, us: 2}}
		s.Checker = New(Config{World: world, Regions: []string{"eu", "us"}, Log: tolerance.NewLog()})
		s.edit(tt.temporary)
		s.edit(10)
		s.Expired(1, ann, s.rulesOf(tt.after))
		s.Admit(tt.region, ann, quota.Whole(tt.left))
		if s.broken != "" {
			t.Errorf("%s: %s is broken within %d tokens", tt.reason, s.broken, tt.left)
		}
		s.Admit(tt.region, ann, quota.Token)
		if s.broken != "Bound" {
			t.Errorf("%s: one more breaks %q, want Bound", tt.reason, s.broken)
		}
	}
}
