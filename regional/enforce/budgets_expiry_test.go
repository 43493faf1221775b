package enforce

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// Unbooked use must count for a whole window of the leader's clock, also if that of the store is faster.
func TestUnbookedUseOutlastsItsWindowOnAFastClock(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Text: `
domain: api
descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log}}}]`}})
	if err != nil {
		t.Fatal(err)
	}
	l := &set.Rules()[0].Limits[0]
	ask := accountOf(&question{limit: l}, nil).ask(&bucket.Ask{Cost: quota.Token}, bucket.OnStanding)
	onFastClock := l.Window + l.Window*quota.Micros(quota.DefaultTiming().RhoPPM)/quota.PPM
	if ask.Expires < onFastClock {
		t.Errorf("it expires after %v, want at least %v", ask.Expires.Duration(), onFastClock.Duration())
	}
}
