package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// insist repeats a check for some time, or until it is admitted.
func (s *site) insist(d quota.Micros, a usage.Check) (isAdmitted bool) {
	for end := s.w.now + d; s.w.now < end; s.w.pass(step) {
		if s.admits(a) {
			return true
		}
	}
	return false
}

// newStrictWorld has a strict budget of 1,000, of which each of eu and us has a standing allowance of 300.
func newStrictWorld(t *testing.T, agentsInEU int) (w *world, eu fleet, us *site) {
	w = newWorld(t, 1, limit(1000, "month", "standing_share: 0.6"), "eu", "us")
	eu = newFleet(w.site("eu"), agentsInEU)
	w.pass(2 * quota.Second)
	return w, eu, w.site("us")
}

func TestNoOtherRegionGetsWhatAnAgentHasYetToFlush(t *testing.T) {
	for _, outage := range []quota.Micros{quota.Second, 10 * quota.Second} {
		for _, losesData := range []bool{false, true} {
			for _, oneWay := range []quota.Micros{step, 120 * millisecond} {
				t.Run(fmt.Sprintf("outage %v, loses data %v, one way %v", outage, losesData, oneWay), func(t *testing.T) {
					w, eu, us := newStrictWorld(t, 2)
					w.oneWay = oneWay
					eu.setStoreDown(true)
					if admitted := eu.drainFor(outage, w.check(10, user("ann"))); admitted != tokens(300) {
						t.Fatalf("%v are admitted from memory, want 300", admitted)
					}
					if losesData {
						eu[0].lines.Distrust()
					}

					tooMuch := w.check(701, user("ann"))
					eu[0].storeDown = false
					isAdmitted := us.insist(1500*millisecond, tooMuch)
					eu[1].storeDown = false
					if isAdmitted || us.insist(2*usage.RecoveryTakes, tooMuch) {
						t.Fatal("us admits 701 of the remaining 700")
					}
					if !us.insist(2*quota.Second, w.check(700, user("ann"))) {
						t.Error("us denies the remaining 700")
					}
				})
			}
		}
	}
}

func TestOnlyARecoveryOfSeveralAgentsDelaysARecall(t *testing.T) {
	for name, tc := range map[string]struct {
		agents int
		// fail begins an outage, and may end it.
		fail      func(eu fleet)
		isDelayed bool
	}{
		"two agents":              {agents: 2, fail: fleet.haveOutage, isDelayed: true},
		"a region's only agent":   {agents: 1, fail: fleet.haveOutage},
		"one agent stays cut off": {agents: 2, fail: func(eu fleet) { eu[1].storeDown = true }},
	} {
		w, eu, us := newStrictWorld(t, tc.agents)
		tc.fail(eu)
		all := w.check(1000, user("ann"))
		if isAdmitted := us.insist(quota.Second, all); isAdmitted == tc.isDelayed {
			t.Errorf("%s: admitted within a second: %v", name, isAdmitted)
		}
		if tc.isDelayed && !us.insist(usage.RecoveryTakes, all) {
			t.Errorf("%s: us is denied after the recovery", name)
		}
	}
}

func (f fleet) haveOutage() {
	f.setStoreDown(true)
	f[0].w.pass(2 * allowance.SweepEvery)
	f.setStoreDown(false)
}
