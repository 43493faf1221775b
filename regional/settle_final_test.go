package regional

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const billedPlan = `{domain: api, descriptors: [{key: user, rate_limits: [
  {name: plan, unit: year, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first}},
  {name: billed, unit: year, quota: {meter: true, counts: final}}]}]}`

func TestEveryWayToSettleBillsTheFinalCost(t *testing.T) {
	t.Parallel()
	c := startSettlingCluster(t, quota.NewestVersion)
	c.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: billedPlan}}})
	a := c.startAgent()
	const who = `{"domain": "api", "descriptors": [{"user": "ann"}], `
	check := func(reserve bool) (r reply) {
		eventually(t, "the check is admitted", func() bool {
			r = postJSON(t, a.Agent, "/v1/check", who+fmt.Sprintf(`"hits": 500, "reserve": %t}`, reserve))
			return r.Status == http.StatusOK
		})
		return r
	}
	await := func(billed, unsettled uint64) {
		t.Helper()
		eventually(t, fmt.Sprint(billed, " are billed"), func() (ok bool) {
			c.books(t, func(b *budget.Books) {
				ok = b.Usage(ann+"#billed").Used == quota.Whole(billed) &&
					b.Usage(ann+"#plan").Used == quota.Whole(billed+unsettled)
			})
			return ok
		})
	}

	asEstimated := settleBody(check(true).Reservation, 500)
	postJSON(t, a.Agent, "/v1/settle", asEstimated)
	postJSON(t, a.Agent, "/v1/settle", asEstimated)
	check(true)
	postJSON(t, a.Agent, "/v1/settle", who+`"estimate": 500, "actual": 1, "reserved": true}`)
	check(false)
	postJSON(t, a.Agent, "/v1/settle", who+`"estimate": 500, "actual": 2}`)
	limiter, err := a.Limiter("api", rules.Entry{Key: "user", Value: "ann"})
	c.must(err)
	inProcess, err := limiter.ReserveN(t.Context(), 500)
	c.must(err)
	_, err = inProcess.Settle(t.Context(), 4)
	c.must(err)
	check(true) // never settled
	handedOver := check(true)
	await(507, 1000)

	c.must(c.redis.Kill())
	postJSON(t, a.Agent, "/v1/settle", settleBody(handedOver.Reservation, 8))
	a.stop(t)
	c.must(c.redis.Restart(false))
	c.startAgent()
	await(515, 500)
}
