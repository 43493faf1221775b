package quoratetest_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/quoratetest"
)

// A region that is cut off goes on with its part, and so do all when the coordinator is stopped. Both come back.
func TestRegionsGoOnWithoutTheCoordinator(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: "domain: shop\ndescriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 100000, quota: {algorithm: token_bucket}}}]\n"})
	eu := c.Region("eu")
	connected := func(what string, want bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
			if have := eu.Agent.Status().Coordinator != ""; have == want {
				return
			}
			if time.Now().After(end) {
				t.Fatalf("%s: want a connection: %v", what, want)
			}
		}
	}
	connected("at first", true)
	eu.Cut(true)
	connected("cut off", false)
	if have := status(t, eu, "user=ann"); have != http.StatusOK || !eu.IsCut() {
		t.Errorf("cut off: have status %d, %v", have, eu.IsCut())
	}
	eu.Cut(false)
	connected("back", true)

	c.StopCoordinator(100 * time.Millisecond)
	connected("the coordinator is stopped", false)
	if have := status(t, eu, "user=ann"); have != http.StatusOK {
		t.Errorf("without a coordinator: have status %d", have)
	}
	connected("the coordinator is back", true)
	if err := c.SetRules(t.Context(), oneOf("user")); err != nil {
		t.Errorf("it takes rules again: %v", err)
	}
}

// Without its Redis a region still enforces a rate, and serves its allowance of a budget. A rule can say otherwise.
func TestARegionWithoutRedis(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: "domain: shop\ndescriptors:\n" +
		"- {key: user, rate_limit: {unit: hour, requests_per_unit: 5, quota: {on_store_failure: local}}}\n" +
		"- {key: visitor, rate_limit: {unit: hour, requests_per_unit: 2, quota: {cold_start_wait: 5s}}}\n" +
		"- {key: budget, rate_limit: {unit: day, requests_per_unit: 100, " +
		"quota: {algorithm: token_bucket, cold_start_wait: 5s}}}\n" +
		"- {key: open, rate_limit: {unit: hour, requests_per_unit: 100, quota: {on_store_failure: allow}}}\n"})
	eu := c.Region("eu")
	eu.StopRedis(true)
	if a, b := status(t, eu, "user=ann"), status(t, eu, "open=ann"); a != http.StatusTooManyRequests || b != http.StatusOK {
		t.Errorf("without Redis: have %d and %d", a, b)
	}
	for i, want := range []int{http.StatusOK, http.StatusOK, http.StatusTooManyRequests} {
		if have := status(t, eu, "visitor=ann"); have != want {
			t.Errorf("by default, the limit of 2 holds without Redis: request %d has status %d", i+1, have)
		}
	}
	if have := status(t, eu, "budget=ann"); have != http.StatusOK {
		t.Errorf("a budget without Redis: have %d", have)
	}
	eu.StopRedis(false)
	for end := time.Now().Add(time.Minute); status(t, eu, "user=ann") != http.StatusOK; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("Redis is back, and requests are denied")
		}
	}
}
