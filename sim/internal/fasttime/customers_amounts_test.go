package fasttime

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	model "github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// overrun reports large costs by descriptors, which are charged whatever is left. A request of 1 names the plan first.
func (c *customer) overrun(region string, costs int64) error {
	const atOnce = 100
	if c.account.Left() == 0 {
		return nil
	}
	if err := c.spend(region, 0, false); err != nil {
		return err
	}
	query := fmt.Sprintf("/v1/settle?domain=%s&org=%s&estimate=0&actual=%d", c.Domain, c.org(), int64(model.LargeCost))
	if c.rule.Plans {
		query += "&plan=" + c.account.Plan()
	}
	c.note(`for i in $(seq %d); do curl -X POST "$%s%s"; done`, costs, region, query)
	errs := make([]error, costs)
	for some := range slices.Chunk(errs, atOnce) {
		var wg sync.WaitGroup
		for i := range some {
			wg.Go(func() {
				if code, answer, err := c.post(region, query, ""); err != nil || code != http.StatusOK {
					some[i] = fmt.Errorf("%w: settle: %d %s %v", errCall, code, answer, err)
				}
			})
		}
		wg.Wait()
	}
	c.account.Use(region, costs*model.LargeCost)
	return cmp.Or(errs...)
}

func TestBillionsSeeOneCounter(t *testing.T) {
	t.Parallel()
	huge := model.Step{Customer: model.Customer{Domain: "api-v1", ID: 1009}, Op: model.Overrun, N: 11_200}
	for name, rule := range map[string]model.Rule{
		"local-first":    {Algorithm: model.FixedWindow, Limit: 4_000_000_000, LocalFirst: true, Metered: true},
		"token bucket":   {Algorithm: model.TokenBucket, Limit: 1_000_000},
		"sliding window": {Algorithm: model.SlidingLog, Limit: 1_000_000},
		"prepaid":        {Algorithm: model.Prepaid},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			overruns := everyone(model.Overrun, 5)
			if rule.Algorithm == model.FixedWindow {
				overruns = append(overruns, huge)
			}
			scenario := script(rule, everyone(model.TopUp, 1_000_000), everyone(model.Reserve, 50), overruns,
				everyone(model.Settle, 30), everyone(model.Exceed, 0))
			if played := playCustomers(t, scenario); len(played.findings) > 0 {
				t.Errorf("%v\n%s", played.findings[0], played.commands.of(played.findings[0].customer))
			}
		})
	}
}
