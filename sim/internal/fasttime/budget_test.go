package fasttime

import (
	"testing"
	"time"
)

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
