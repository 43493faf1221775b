package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARegionGetsAllHintsWhenItsClockIsSetBack(t *testing.T) {
	const second, start, month = quota.Second, 1_800_000_000 * quota.Second, 30 * 24 * 3600 * quota.Second
	p := NewPlanner()
	us := &peer{}
	p.regions["us"] = us
	for _, step := range []struct {
		name       string
		now, ahead quota.Micros
		want       bool
	}{
		{"the first report", 1 * second, 0, false},
		{"a slow report", 2 * second, -5 * second, false},
		{"the clock jumps ahead", 3 * second, month, false},
		{"it is corrected", 4 * second, 0, true},
		{"another agent is still ahead", 5 * second, month, false},
		{"it is corrected too", 6 * second, 0, false},
		{"the pause is over", 700 * second, 0, true},
		{"nothing has changed since", 1400 * second, 0, false},
	} {
		us.lastSeen = step.now
		us.lines[7].resendFrom = never
		p.clock.observe(step.now, "us", start+step.now+step.ahead)
		p.resendAfterClockSteps(step.now)
		if have := us.lines[7].resendFrom <= 0; have != step.want {
			t.Errorf("%s: resends all is %t, want %t", step.name, have, step.want)
		}
	}
}
