package demand

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAFloodOfFirstRequestsCausesFewUrgentReports(t *testing.T) {
	tracker := New(Config{})
	logins := func(wave int) (urgent int) {
		for i := range 2000 {
			key := quota.Key(fmt.Sprint("login-", wave, "-", i))
			if tracker.Observe(Observation{Key: key, Cost: quota.Token, Admitted: true, Burst: quota.Token}) {
				urgent++
			}
		}
		return urgent
	}
	logins(0)
	if have := len(tracker.Collect(quota.Second)); have != 2000 {
		t.Errorf("%d keys are reported, want all", have)
	}
	if have := logins(1); have != shardCount {
		t.Errorf("%d keys are urgent within a second, want %d", have, shardCount)
	}
	for reason, o := range map[string]Observation{
		"a request that waits": {Key: "ann", Cost: quota.Token, Waits: true, Burst: quota.Token},
		"a busy key":           {Key: "bob", Cost: quota.Token, Admitted: true, Burst: 30 * quota.Token},
	} {
		if !tracker.Observe(o) {
			t.Errorf("%s is not urgent during the flood", reason)
		}
	}
}
