package fasttime

import (
	"fmt"
	"testing"
	"time"
)

func TestCallersAboveAStrictLimitInAllRegionsAreDeniedAtOnce(t *testing.T) {
	t.Parallel()
	const doc = `
domain: api
descriptors:
  - {key: customer, rate_limit: {unit: second, requests_per_unit: %d, quota: {burst: %d}}}
`
	for _, limit := range []int{10, 100} {
		runFar(t, ledFromUS, fmt.Sprintf(doc, limit, 5*limit), func(w *world) {
			const seconds, perSecond = 6, 100
			flood := func() *callers {
				c := &callers{w: w, patience: time.Second}
				for _, region := range all {
					c.sendEvery(time.Second/perSecond, seconds*perSecond, region, descriptor("customer", "ann"))
				}
				time.Sleep(seconds * time.Second)
				return c
			}
			first := flood() // spends the burst
			c := flood()
			first.open.Wait()
			c.open.Wait()
			if c.longest > 20*ms {
				t.Errorf("at %d a second, an answer took %v", limit, c.longest)
			}
			if have, want := c.sent-c.denied, seconds*limit*9/10; have < want {
				t.Errorf("at %d a second, %d requests are admitted, want at least %d", limit, have, want)
			}
		})
	}
}
