package fasttime

import (
	"testing"
	"time"
)

func TestAnOutageOfTheStoreDeniesNoVisitor(t *testing.T) {
	t.Parallel()
	for _, enforcement := range []string{"strict", "local_first", "per_region"} {
		runVisitors(t, 3, visitorRules(enforcement, "unit: minute, requests_per_unit: 60"), func(w *world, _ []string) {
			w.addAgent("eu")
			time.Sleep(20 * time.Second)
			visitor := 0
			page := func(int) {
				visitor++
				w.wantVisits(enforcement, 8, 8, "eu", visitor)
			}
			w.regions["eu"].redis.stop()
			every(50*time.Millisecond, 5*time.Second, page)
			w.regions["eu"].redis.restore()
			every(50*time.Millisecond, 5*time.Second, page)
		})
	}
}

// By default, an outage adds a constant to the Bound, however often the store goes away.
func TestAStoreThatComesAndGoesAddsAConstantToTheBound(t *testing.T) {
	t.Parallel()
	const doc = `
domain: api
descriptors:
- {key: service, rate_limit: {unit: second, requests_per_unit: 100}}
`
	// The rows of "Strict limits while Redis is down" in docs/guarantees.md.
	const part, unpaidHit, tallyBurst, unreported, leaseRefill = 30, 1, 100, 100, 100
	for _, losesData := range []bool{false, true} {
		run(t, doc, func(w *world) {
			w.loads()
			time.Sleep(10 * time.Second)
			eu := w.regions["eu"].redis
			every(300*time.Millisecond, 90*time.Second, func(int) {
				eu.stop()
				time.Sleep(300 * time.Millisecond)
				if losesData {
					eu.restart()
				} else {
					eu.restore()
				}
			})
			w.bound(capacity(100, 100+part+unpaidHit+tallyBurst+unreported+leaseRefill), 0)
		})
	}
}
