package coldstart

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhoWaitsAfterAFailedWait(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		reason string
		gap    time.Duration // between denials
		denial Denial
		waits  bool
	}{
		{"a busy limit that goes on denying", 900 * ms, Denial{Rate: 100}, false},
		{"a second without denials", time.Second, Denial{Rate: 100}, true},
		{"much is left elsewhere", ms, Denial{Rate: 100, Plenty: true}, true},
		{"a request that is waiting already", ms, Denial{Rate: 100, Waiting: true}, true},
		{"a small limit under a flood", 100 * ms, Denial{Rate: 1}, false},
		{"a small limit with few denials", 200 * ms, Denial{Rate: 1}, true},
	} {
		d := tt.denial
		d.Key = "k"
		d.Lease = SmallLease
		d.Wait = 500 * ms
		var keys Keys
		keys.Exhaust(0, d.Key, d.Rate)
		for now := tt.gap; now < 5*time.Second; now += tt.gap {
			keys.Forget([]quota.Key{d.Key}) // as after each request that a wait has served
			if have := keys.Note(now, d).MaxWait > 0; have != tt.waits {
				t.Fatalf("%s: after %v it waits: %v, want %v", tt.reason, now, have, tt.waits)
			}
		}
	}
}
