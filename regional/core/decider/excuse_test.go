package decider

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAnUntouchedLimitIsNotOverBesideOneThatIsUsedUp(t *testing.T) {
	const doc = `
domain: api
descriptors:
  - {key: spent, rate_limit: {unit: hour, requests_per_unit: 2, quota: {standing_share: 1}}}
  - {key: bucket, rate_limit: {unit: minute, requests_per_unit: 8, quota: {standing_share: 0}}}
  - {key: fixed, rate_limit: {unit: hour, requests_per_unit: 8, quota: {algorithm: fixed_window, standing_share: 0}}}
  - {key: sliding, rate_limit: {unit: minute, requests_per_unit: 8, quota: {algorithm: sliding_window_log, standing_share: 0}}}
  - {key: spare, quota_mode: true, rate_limit: {unit: minute, requests_per_unit: 8, quota: {standing_share: 0}}}
`
	for _, name := range []string{"bucket", "fixed", "sliding", "spare"} {
		w := newWorld(t, doc)
		w.want("used up", false, w.decide(2, d("spent=a")))
		for _, when := range []string{"the first request", "a later one, still without a lease"} {
			dec := w.want(when, true, w.decide(1, d("spent=a"), d(name+"=new")))
			if s := dec.Statuses[1]; !dec.Statuses[0].Denies() || s.Over || s.Remaining != 8 || s.Reason != enforce.NotAsked {
				t.Errorf("%s, %s: have %+v", name, when, dec.Statuses)
			}
			w.now += 6 * denialLife
		}
		if dec := w.want("alone, and no lease comes", true, w.decide(1, d(name+"=other"))); !dec.Statuses[0].Denies() {
			t.Errorf("%s: a denial without a cause: %+v", name, dec)
		}
	}
}

func TestAnUntouchedBudgetIsNotOverBesideALimitThatIsUsedUp(t *testing.T) {
	w := newBudgetWorld(t)
	w.want("used up", false, w.decide(5, d("ip=2")))
	dec := w.want("the rate denies", true, w.decide(1, d("ip=2"), d("eager=new", 60)))
	if s := dec.Statuses[1]; s.Over || s.Remaining != 100 {
		t.Errorf("the budget has %+v", s)
	}
	w.wantUsed(quota.Key("api|eager=new"), 0)
}
