//go:build gateways

package gateways

import (
	"net/http"
	"os"
	"os/exec"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// The hook holds with a token from a file, with a proxy for the internet, and in a flood. It also counts calls.
func TestLiteLLMHookDoesNotFailOpen(t *testing.T) {
	c := cluster(t, `
domain: budgets
descriptors:
  - {key: user, rate_limit: {unit: year, requests_per_unit: 1000,
      quota: {algorithm: token_bucket, standing_share: 0, cold_start_wait: 5s}}}
  - {key: user_calls, rate_limit: {unit: year, requests_per_unit: 3,
      quota: {algorithm: token_bucket, standing_share: 0, cold_start_wait: 5s}}}
`)
	proxy := application(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			t.Errorf("the proxy has got a token, for %s", r.URL)
		}
		w.WriteHeader(http.StatusBadGateway)
	})
	overloaded := application(t, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"status": 504, "reason": "overloaded"}`, http.StatusGatewayTimeout)
	})
	hook := exec.CommandContext(t.Context(), "python", harness.Testdata("litellm/hook.py"))
	hook.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "PYTHONPATH=litellm", "LITELLM_LOCAL_MODEL_COST_MAP=True",
		"HTTP_PROXY=" + proxy, "OVERLOADED_URL=" + overloaded, "QUORATE_URL=" + c.Regions[0].URL,
		"QUORATE_CLIENT_TOKEN=" + quoratetest.ClientToken + "\n", "QUORATE_COUNT_CALLS=user", harness.PythonCache,
	}
	if out, err := hook.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// The workers of a preloading server, and several event loops in each, get the answers to their own calls.
func TestLiteLLMHookAfterAFork(t *testing.T) {
	c := cluster(t, `
domain: budgets
descriptors:
  - {key: user, value: paying, rate_limit: {unlimited: true}}
  - {key: user, value: blocked, rate_limit: {unit: minute, requests_per_unit: 0}}
`)
	server := exec.CommandContext(t.Context(), "python", harness.Testdata("litellm/preloaded.py"))
	server.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "PYTHONPATH=litellm", "LITELLM_LOCAL_MODEL_COST_MAP=True",
		"QUORATE_URL=" + c.Regions[0].URL, "QUORATE_CLIENT_TOKEN=" + quoratetest.ClientToken, harness.PythonCache,
	}
	if out, err := server.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
