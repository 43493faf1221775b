package activity

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestSlowLimitsShowWhatIsSpent(t *testing.T) {
	l := startAt(t, quota.DialectVersion) // later, a daily limit is a budget
	day := used("shop|day=x", 60, 0)
	day.Level, day.Burst = quota.Whole(5), quota.Whole(45)
	l.pass(1, map[string][]quota.Usage{"eu": {day}})
	l.pass(3, nil)
	if v := l.Look(l.now, Question{Limit: 1}); len(v.Keys) != 1 || !about(v.Keys[0].Used, 0.4) {
		t.Errorf("have %+v, want 0.4 of the limit", v.Keys)
	}
}
