package budget

import (
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestStrictChecksAreLoggedAfterTheUpgrade(t *testing.T) {
	for version, want := range map[quota.ClusterVersion]bool{quota.StrictVersion - 1: false, quota.StrictVersion: true} {
		clerk := NewClerk(ClerkConfig{Rand: rand.Uint64, Version: func() quota.ClusterVersion { return version }})
		asks := []Ask{{Key: "ann", Cost: 1, Need: 1, Made: 1, Fallback: Fallback{WindowEnd: quota.Second}}}
		clerk.Prepare(1, asks)
		if have := asks[0].MayLog; have != want {
			t.Errorf("version %d: MayLog is %t, want %t", version, have, want)
		}
	}
}
