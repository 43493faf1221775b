//go:build gateways

package gateways

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// litellm answers for the models gpt and failing by itself. All else goes to the stand-in.
var litellm = sample{
	name: "litellm", files: []string{"litellm/config.yaml", "litellm/quorate.py", harness.Testdata("litellm/auth.py")},
	command: "env QUORATE_URL=http://127.0.0.1:8080 QUORATE_CLIENT_TOKEN=" + quoratetest.ClientToken +
		" LITELLM_MASTER_KEY=sk-" + strings.Repeat("0123456789abcdef", 3) + " LITELLM_LOCAL_MODEL_COST_MAP=True" +
		" OPENAI_API_BASE=http://127.0.0.1:9000 OPENAI_API_KEY=none litellm --config config.yaml --host 127.0.0.1 --port 10080 --telemetry False",
	edit: []string{
		"TIMEOUT = 5", "TIMEOUT = 60", "DRAIN = 5", "DRAIN = 60",
		"litellm_settings:", "router_settings: {num_retries: 0, disable_cooldowns: true}\n" +
			"litellm_settings:\n  cache: true\n  cache_params: {type: local, mode: default_off}",
		"api_key: os.environ/OPENAI_API_KEY}", "api_key: none, mock_response: one two three four five}",
		"model_list:", "general_settings: {custom_auth: auth.authenticate, enable_openai_websocket_passthrough: true}\n" +
			"model_list:\n" +
			"  - model_name: voice\n    litellm_params: {model: openai/gpt-realtime, api_key: none, api_base: \"http://127.0.0.1:9000\"}\n" +
			"  - model_name: socketless\n    litellm_params: {model: deepseek/deepseek-chat, api_key: none, api_base: \"http://127.0.0.1:9000\"}\n" +
			"  - model_name: failing\n    litellm_params: {model: openai/gpt-4o-mini, api_key: none, mock_response: litellm.InternalServerError}\n" +
			"  - model_name: embedder\n    litellm_params: {model: openai/text-embedding-3-small, api_key: none, api_base: \"http://127.0.0.1:9000\"}\n" +
			"  - model_name: standin\n    litellm_params: {model: openai/gpt-4o-mini, api_key: none, api_base: \"http://127.0.0.1:9000\"}",
	},
}

// Two proxies in two regions share the budgets of an organisation, its teams and its users. A call costs
// what LiteLLM reports at its end, and nothing if one of the budgets denies it.
func TestLiteLLMSharesBudgets(t *testing.T) {
	text, err := os.ReadFile("rules/organisation.yaml")
	if err != nil {
		t.Fatal(err)
	}
	// Nothing is refilled during the test, and one region can get everything.
	const organisation, team, user = 20_000, 10_000, 4_000
	const onDemand = "quota: {standing_share: 0, cold_start_wait: 5s}"
	c := cluster(t, strings.NewReplacer(
		"100000000", strconv.Itoa(organisation)+"\n        "+onDemand, "5000000", strconv.Itoa(team)+"\n      "+onDemand,
		"unit: minute", "unit: day",
		"50000", strconv.Itoa(user)+"\n      quota: {algorithm: token_bucket, cold_start_wait: 5s}",
	).Replace(string(text)))
	held := newHeldCalls()
	model, books := application(t, held.before(t, standIn())), newHookBooks()
	hasty := litellm // gives estimates back at once, as the other does after ten minutes
	hasty.edit = append([]string{"HOLD = 600", "HOLD = 1"}, litellm.edit...)
	var urls []string
	var proxies []*harness.Process
	for i, s := range []sample{litellm, hasty} {
		u, proxy := s.launch(t, books.relay(t, c.Regions[i].URL), c.Regions[i].GRPCAddr, model)
		urls = append(urls, u)
		proxies = append(proxies, proxy)
	}
	for _, u := range urls { // they start together
		awaitProxy(t, u)
	}

	spent := 0
	for i := range 12 { // without corrections, 6 of them would use up the budget of the user
		status, header, tokens := chat(t, urls[i%2], "acme/search/ann", "gpt", i%4 > 1)
		if status != http.StatusOK || tokens == 0 {
			t.Fatalf("call %d: have status %d and %d tokens, want 200 and some", i, status, tokens)
		}
		if have := header.Get("X-RateLimit-Limit"); have != strconv.Itoa(user) {
			t.Errorf("call %d: have X-RateLimit-Limit %q, want %d", i, have, user)
		}
		spent += tokens
	}
	if status, _, _ := chat(t, urls[0], "acme/search/ann", "failing", false); status != http.StatusInternalServerError {
		t.Errorf("a call that fails: have status %d, want 500", status)
	}

	// Bob's budget is used up, so his calls must not cost his team anything.
	spend(t, c, "user=bob", user)
	status, header, _ := chat(t, urls[0], "acme/search/bob", "gpt", false)
	if seconds, err := strconv.Atoi(header.Get("Retry-After")); status != http.StatusTooManyRequests || err != nil || seconds < 1 {
		t.Errorf("a user without a budget: have status %d with Retry-After %q, want 429 with seconds", status, header.Get("Retry-After"))
	}
	spend(t, c, "team=search", team-spent)
	spend(t, c, "organisation=acme", organisation-spent)

	t.Run("each kind of call", func(t *testing.T) { testKindsOfCalls(t, c, books, urls, organisation) })
	t.Run("sockets", func(t *testing.T) { testSockets(t, c, books, urls[0], organisation) })
	t.Run("a stop", func(t *testing.T) { testStopOfProxy(t, proxies[0], urls[0], held, books) })
}

// awaitProxy waits until LiteLLM answers. It needs half a minute of CPU to start, and so minutes on a busy machine.
func awaitProxy(t *testing.T, url string) {
	t.Helper()
	for deadline := time.Now().Add(4 * time.Minute); time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		if resp, err := http.Get(url); err == nil {
			resp.Body.Close()
			break
		}
	}
	answers(t, litellm.name, url)
}

// chat asks a model, and returns what LiteLLM says that the answer has cost.
func chat(t *testing.T, url, key, model string, stream bool) (status int, header http.Header, tokens int) {
	t.Helper()
	question := map[string]any{"model": model, "max_tokens": 600, "messages": []any{map[string]string{"role": "user", "content": "Count to five."}}}
	if stream {
		question["stream"], question["stream_options"] = true, map[string]bool{"include_usage": true}
	}
	body, err := json.Marshal(question)
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/chat/completions", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+key)
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var text bytes.Buffer
	if _, err := text.ReadFrom(resp.Body); err != nil {
		t.Fatal(err)
	}
	if _, usage, ok := strings.Cut(text.String(), `"total_tokens":`); ok {
		if _, err := fmt.Sscanf(usage, "%d", &tokens); err != nil {
			t.Fatalf("usage in %s: %v", text.String(), err)
		}
	}
	return resp.StatusCode, resp.Header, tokens
}

// spend takes what the regions have left of a key, which must be so many hits.
func spend(t *testing.T, c *quoratetest.Cluster, key string, left int) {
	t.Helper()
	client := from(t, "127.0.0.1")
	take := func(r *quoratetest.Region, hits int) bool {
		query := url.Values{"domain": {"budgets"}, "hits": {strconv.Itoa(hits)}, "descriptor": {key}}
		status, _ := client.get(r.URL+"/v1/check?"+query.Encode(), "X-Envoy-Expected-Rq-Timeout-Ms", "200")
		return status == http.StatusOK
	}
	harness.Await(t, "all of "+key+" is spent", func() error {
		for hits := left; hits > 0; hits = min(hits/2, left) {
			for _, r := range c.Regions {
				if hits <= left && take(r, hits) {
					left -= hits
				}
			}
		}
		if left > 0 {
			return fmt.Errorf("%d are missing", left)
		}
		return nil
	})
	for _, r := range c.Regions {
		if take(r, 10) { // a few can have been refilled
			t.Errorf("%s: region %s has more left", key, r.Name)
		}
	}
}
