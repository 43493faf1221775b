package quoratetest_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// One customer gets more for a time, and is forgiven. Both regions follow, and go back to the rule by themselves.
func TestTemporaryLimits(t *testing.T) {
	ctx := t.Context()
	c, err := quoratetest.Start(ctx, quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: token_bucket, cold_start_wait: 5s}}}
- {key: visit, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: sliding_window_log, cold_start_wait: 5s}}}
- {key: login, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, cold_start_wait: 5s}}}
- {key: quota, rate_limit: {unit: year, requests_per_unit: 100, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
`})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	defer http.DefaultClient.CloseIdleConnections()
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	admin := quoratev1.NewAdminClient(conn)
	inForce := func() {
		t.Helper()
		for {
			rules, err := admin.GetRules(ctx, &quoratev1.GetRulesRequest{})
			if err != nil {
				t.Fatal(err)
			}
			if o := rules.GetOutstanding(); len(o.GetRegions()) == 0 && o.GetOverdrawnAccounts() == 0 {
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	ask := func(region, key string, hits int, patience string) bool {
		t.Helper()
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("%s/v1/check?domain=shop&%s&hits=%d", c.Region(region).URL, key, hits), nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("X-Envoy-Expected-Rq-Timeout-Ms", patience)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	}
	admits := func(region, key string, hits int) bool {
		t.Helper()
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			if ask(region, key, hits, "5000") { // on a busy machine, the lease can come later still
				return true
			}
		}
		return false
	}
	denies := func(region, key string, hits int) bool { t.Helper(); return !ask(region, key, hits, "100") }
	name := func(key string) *quoratev1.KeyName {
		return &quoratev1.KeyName{Domain: "shop", Entries: []*quoratev1.Entry{{Key: key, Value: "bob"}}}
	}

	if _, err := admin.SetLimit(ctx, &quoratev1.SetLimitRequest{Key: name("user"), Limit: "300/day", ForS: 3600}); err != nil {
		t.Fatal(err)
	}
	inForce()
	if !admits("us", "user=bob", 250) || !denies("eu", "user=bob", 60) || !denies("eu", "user=eve", 110) {
		t.Error("bob may spend 300, and eve 100")
	}
	for _, key := range []string{"user", "visit", "login", "quota"} {
		if key != "user" && (!admits("us", key+"=bob", 90) || !denies("eu", key+"=bob", 20)) {
			t.Errorf("%s: bob may spend 100", key)
		}
		if _, err := admin.ResetLimit(ctx, &quoratev1.ResetLimitRequest{Key: name(key)}); err != nil {
			t.Fatal(err)
		}
		inForce()
		if !admits("eu", key+"=bob", 90) {
			t.Errorf("%s: bob was forgiven, and may not spend 90", key)
		}
	}

	// If the limit of a sliding window below a day was lowered, it has additional requests one window later, or after a reset.
	for _, step := range []struct {
		limit string
		later bool
	}{{"300/hour", false}, {"150/hour", false}, {"300/hour", true}} {
		resp, err := admin.SetLimit(ctx, &quoratev1.SetLimitRequest{Key: name("login"), Limit: step.limit, ForS: 3600})
		if err != nil {
			t.Fatal(err)
		}
		from := resp.GetLimit().GetMoreFromS()
		if in := time.Until(time.Unix(from, 0)); step.later != (from != 0) || step.later && (in < 55*time.Minute || in > 65*time.Minute) {
			t.Errorf("%s: the additional requests come at %d, want an hour later: %t", step.limit, from, step.later)
		}
		inForce()
	}
	if _, err := admin.ResetLimit(ctx, &quoratev1.ResetLimitRequest{Key: name("login")}); err != nil {
		t.Fatal(err)
	}
	inForce()
	if !admits("eu", "login=bob", 250) {
		t.Error("bob was forgiven, and may not spend 250 of 300")
	}
	list, err := admin.ListLimits(ctx, &quoratev1.ListLimitsRequest{})
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range list.GetLimits() {
		if l.GetMoreFromS() != 0 {
			t.Errorf("after the reset: have %v, want all requests at once", l)
		}
	}

	if _, err := admin.SetLimit(ctx, &quoratev1.SetLimitRequest{Key: name("user"), Limit: "5000/day", ForS: 1}); err != nil {
		t.Fatal(err)
	}
	for left := 2; left > 1; time.Sleep(10 * time.Millisecond) {
		list, err := admin.ListLimits(ctx, &quoratev1.ListLimitsRequest{})
		if err != nil {
			t.Fatal(err)
		}
		left = 0
		for _, l := range list.GetLimits() {
			if l.GetUntilS() > 0 {
				left++
			}
		}
	}
	inForce()
	if !denies("us", "user=bob", 101) {
		t.Error("the limit is over, and bob may still spend more than 100")
	}
}
