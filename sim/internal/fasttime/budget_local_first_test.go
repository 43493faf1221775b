package fasttime

import (
	"context"
	"testing"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestALocalFirstBudgetSurvivesALostLeaderAnEmptyStoreAndAPartition(t *testing.T) {
	t.Parallel()
	rules := "{domain: api, descriptors: [{key: ip, rate_limit: " +
		"{unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: local_first}}}]}"
	run(t, rules, func(w *world) {
		explain := func() *quoratev1.ExplainedLimit {
			return askLeader(w, func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.ExplainResponse, error) {
				return c.Explain(ctx, &quoratev1.ExplainRequest{Domain: "api", Entries: addressA().GetEntries()})
			}).GetLimits()[0]
		}
		time.Sleep(2 * time.Second)
		w.wantVisits("a part", 60, 60, "us", "a")
		w.wantVisits("exactly the limit", 100, 110, "us", "spent")
		time.Sleep(10 * time.Second)
		w.kill(w.leader())
		w.regions["eu"].redis.restart()
		time.Sleep(30 * time.Second)

		w.cut("eu", true)
		time.Sleep(20 * time.Second)
		w.wantVisits("a spent budget", 0, 5, "eu", "spent")
		w.wantVisits("the rest", 40, 50, "eu", "a")
		x := explain()
		for _, d := range x.GetDemand() {
			if x.GetEnforcement() != "local_first" || d.GetReason() != "" {
				t.Errorf("explain takes the budget for a strict one: %v", x)
			}
		}
		w.cut("eu", false)
		time.Sleep(20 * time.Second)
		if used := explain().GetBudget().GetUsedMicrotokens(); used != 100e6 {
			t.Errorf("%d micro-tokens are booked, want 100 tokens", used)
		}
		w.wantVisits("a third region", 0, 5, "ap", "a")
	})
}

func TestWithoutRedisTheLeaderSaysWhatIsLeftOfALocalFirstBudget(t *testing.T) {
	t.Parallel()
	rules := "{domain: api, descriptors: [{key: ip, rate_limit: " +
		"{unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: local_first}}}]}"
	run(t, rules, func(w *world) {
		time.Sleep(2 * time.Second)
		w.wantVisits("a part", 60, 60, "us", "a")
		time.Sleep(2 * time.Second)
		w.regions["eu"].redis.stop()
		w.wantVisits("the standing allowance", 3, 3, "eu", "a")
		time.Sleep(time.Second)
		w.wantVisits("the rest", 37, 50, "eu", "a")
		w.regions["eu"].redis.restore()
		time.Sleep(5 * time.Second)
		w.wantVisits("a third region", 0, 5, "ap", "a")
	})
}
