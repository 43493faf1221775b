package fasttime

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnAgentIsReadyOnlyWithItsAllowances(t *testing.T) {
	t.Parallel()
	const monthly = "{domain: api, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 300}}]}"
	runPrepared(t, monthly, nil, func(*world) {}, func(w *world) {
		leader := nodetest.Of(w.leader().node)
		a := w.addAgent("eu")
		for deadline := time.Now().Add(20 * time.Second); len(a.NotReady()) > 0; time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				w.t.Fatalf("the agent is not ready: %v", a.NotReady())
			}
		}
		var have quota.Tokens
		err := leader.Read(w.t.Context(), func(v nodetest.View) {
			have, _ = v.Ledger.Books().Allowance("eu", "api|user=ann")
		})
		if err != nil || have != quota.Whole(10) {
			w.t.Errorf("have an allowance of %v, want 10: %v", have, err)
		}
	})
}

func TestABudgetIsExactAfterALostLeaderACutAndAnEmptyStore(t *testing.T) {
	t.Parallel()
	const monthly = `
domain: api
descriptors:
  - key: service
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
`
	run(t, monthly, func(w *world) {
		spend := func(d time.Duration, meanwhile func()) {
			stops := []func(){w.load("ap", 10), w.load("eu", 10), w.load("us", 10)}
			time.Sleep(d / 2)
			meanwhile()
			time.Sleep(d / 2)
			for _, stop := range stops {
				stop()
			}
		}
		spend(10*time.Second, func() { w.kill(w.leader()) })
		spend(10*time.Second, func() { w.cut("ap", true) })
		w.cut("ap", false)
		time.Sleep(5 * time.Second) // all is booked, so the store loses nothing
		w.regions["eu"].redis.restart()
		spend(40*time.Second, func() {})
		admitted := 0
		for _, a := range w.log.all {
			if a.admitted {
				admitted++
			}
		}
		if admitted != 1000 {
			w.t.Errorf("have %d of %d admitted, want 1000", admitted, len(w.log.all))
		}
	})
}
