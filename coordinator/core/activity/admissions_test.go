package activity

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhatAnotherRegionHasPaidIsUsed(t *testing.T) {
	l := start(t)
	l.pass(1, map[string][]quota.Usage{"us": {{
		Key: "shop|hour=a", Window: time.Second, Admitted: quota.Whole(80), PaidElsewhere: quota.Whole(30),
		Burst: quota.Whole(50),
	}}})
	l.pass(3, nil)
	if keys := l.Look(l.now, Question{Limit: 1}).Keys; len(keys) != 1 || !about(keys[0].Used, 0.8) {
		t.Errorf("have %+v, want 80 %% used", keys)
	}
}
