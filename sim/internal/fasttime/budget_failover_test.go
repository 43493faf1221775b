package fasttime

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// The region's session moves to the store's new incarnation while rounds are on their way. If the leader refuses one,
// checks wait for three round trips and a pause, which is longer than they may.
func TestALossOfDataDeniesNoStrictBudgetWithinItsAllowance(t *testing.T) {
	t.Parallel()
	const monthly = `
domain: api
descriptors:
  - key: org
    rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: strict}}
`
	run(t, monthly, func(w *world) {
		const roundTrip = 200 * time.Millisecond
		eu := w.regions["eu"]
		a := eu.agents[0]
		w.network.slow(a.name, roundTrip/2)
		time.Sleep(5 * time.Second)
		failedBefore := w.counter(a.metrics, "quorate_budget_rounds_total", "failed")

		// Each loss meets the syncs and the rounds in another phase.
		var checks sync.WaitGroup
		var denied atomic.Int64
		const gap, checksPerLoss = 40 * time.Millisecond, 57
		every(gap, 8*checksPerLoss*gap, func(i int) {
			if i%checksPerLoss == checksPerLoss/2 {
				eu.redis.restart()
			}
			checks.Go(func() {
				if !w.admitsOrg(a, i) {
					denied.Add(1)
				}
			})
		})
		checks.Wait()

		failed := w.counter(a.metrics, "quorate_budget_rounds_total", "failed") - failedBefore
		if denied.Load() > 0 || failed > 0 {
			w.t.Errorf("have %d denied checks and %v failed rounds, want none", denied.Load(), failed)
		}
	})
}

// admitsOrg checks one request of a customer, from a caller without a deadline.
func (w *world) admitsOrg(a *agent, org int) bool {
	entries := []rules.Entry{{Key: "org", Value: fmt.Sprint(org)}}
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{{Entries: entries}}}
	d, err := a.Decide(context.Background(), req)
	if err != nil {
		w.t.Error(err)
	}
	return !d.Over
}
