package regional

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/grpclimit"
	"github.com/quorate/quorate/regional/httplimit"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const guardedRules = `domain: api
enforcement: local_first
descriptors:
- {key: rate, rate_limit: {unit: minute, requests_per_unit: 100000}}
- key: org
  rate_limit: &budget {unit: year, requests_per_unit: 9000, quota: {algorithm: fixed_window, enforcement: local_first}}
- {key: meter, rate_limit: {unit: year, quota: {algorithm: fixed_window, meter: true}}}
- {key: gateway, dialect: envoyproxy, rate_limit: *budget}
- {key: soft, dialect: envoyproxy, rate_limit: {unit: year, requests_per_unit: 9000, quota: {overage: true}}}
- {key: credit, dialect: envoyproxy, rate_limit: {quota: {prepaid: true}}}
- {key: plan, dialect: envoyproxy, rate_limit: {unit: year, requests_per_unit: 9000, quota: {counter: plan}}}
- {key: hashed, hash_value: true, rate_limit: *budget}
- {key: public, hash_value: false, rate_limit: *budget}
- {key: api_key, rate_limit: *budget}
- {key: trial, shadow_mode: true, detailed_metric: true, rate_limit: *budget}
---
domain: all
override_replaces: all
descriptors:
- {key: org, rate_limit: {unit: year, requests_per_unit: 100000}}
`

// startGuarded returns a function that starts agents with guardedRules, which share a Redis.
func startGuarded(t *testing.T) (*redistest.Server, func(token string, trustsQuery bool) *running) {
	redis := redistest.Run(t)
	sources := []quota.Source{{Name: "api.yaml", Text: guardedRules}}
	if _, err := rules.Accepted(sources); err != nil {
		t.Fatal(err)
	}
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: sources}) // without defaults, as an older release has stored them
	return redis, func(token string, trustsQuery bool) *running {
		a := startAgent(t, redis.URL(), func(cfg *Config) {
			cfg.ClientToken = token
			cfg.TrustQuery = trustsQuery
		}, l.addr)
		a.ready(t)
		return a
	}
}

// send posts JSON, with a secret as the bearer token and in X-Api-Key.
func (r *running) send(t *testing.T, target, body, secret string) (status int, answer string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, r.http+target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	if secret != "" {
		req.Header.Set("Authorization", "Bearer "+secret)
		req.Header.Set("X-Api-Key", secret)
	}
	resp, err := r.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text)
}

func TestCostsForBudgetsNeedTheToken(t *testing.T) {
	_, start := startGuarded(t)
	guarded, trusting, tokenless := start(settlersToken, false), start(settlersToken, true), start("", false)
	entry := func(key, more string) string {
		return `{"entries": [{"key": "` + key + `", "value": "a"}]` + more + `}`
	}
	const perMinute = `, "limit": {"requestsPerUnit": 900, "unit": "MINUTE"}`
	const perYear = `, "limit": {"requestsPerUnit": 900000, "unit": "YEAR"}`
	refusals := 0
	for _, c := range []struct {
		domain, descriptors, more string
		needsToken                bool
	}{
		{"api", entry("org", ""), "", false},
		{"api", entry("org", `, "hitsAddend": 0`), `, "hitsAddend": 9`, false},
		{"api", entry("org", "") + "," + entry("rate", `, "hitsAddend": 9`), "", false},
		{"api", entry("org", perMinute), "", false},
		{"api", entry("rate", perMinute), `, "hitsAddend": 9, "quotaMode": "CONSUME"`, false},
		{"api", entry("gateway", perYear), `, "hitsAddend": 9, "quotaMode": "CONSUME"`, false},
		{"api", entry("org", ""), `, "hitsAddend": 2`, true},
		{"api", entry("org", `, "hitsAddend": 2`), "", true},
		{"api", entry("org", ""), `, "hitsAddend": 2, "quotaMode": "CHECK"`, true},
		{"api", entry("org", ""), `, "quotaMode": "CONSUME"`, true},
		{"api", entry("org", "") + "," + entry("org", ""), "", true},
		{"api", entry("org", perYear), "", true},
		{"api", entry("unknown", perYear), "", true},
		{"all", entry("org", perMinute), "", true},
	} {
		body := fmt.Sprintf(`{"domain": %q, "descriptors": [%s]%s}`, c.domain, c.descriptors, c.more)
		isRefused := func(a *running, token string) bool {
			code, answer := a.send(t, "/json", body, token)
			if code != http.StatusOK && code != http.StatusTooManyRequests && code != http.StatusForbidden {
				t.Fatalf("%s: %d %s", body, code, answer)
			}
			return code == http.StatusForbidden
		}
		if isRefused(guarded, "") != c.needsToken || isRefused(guarded, "another") != c.needsToken {
			t.Errorf("%s: want a refusal without the token: %t", body, c.needsToken)
		}
		if isRefused(guarded, settlersToken) || isRefused(trusting, "") || isRefused(tokenless, "") {
			t.Errorf("%s is refused, although its caller is trusted", body)
		}
		if c.needsToken {
			refusals++
		}
	}
	_, _, metrics := guarded.get(t, guarded.admin+"/metrics")
	want := fmt.Sprintf(`quorate_auth_refusals_total{reason="no_credential"} %d`, refusals)
	if !strings.Contains(metrics, want) || !strings.Contains(guarded.log.String(), "needs the client token") {
		t.Errorf("want %s, and a line in the log", want)
	}

	cost := &rls.RateLimitRequest{Domain: "api", HitsAddend: 2, Descriptors: descriptors("org=a")}
	if _, err := guarded.rls.ShouldRateLimit(t.Context(), cost); status.Code(err) != codes.PermissionDenied {
		t.Errorf("gRPC without the token: have %v", err)
	}
	withToken := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+settlersToken)
	if _, err := guarded.rls.ShouldRateLimit(withToken, cost); err != nil {
		t.Errorf("gRPC with the token: have %v", err)
	}
}

func TestCostsForARuleThatBillsNeedAProofAtAnyAgent(t *testing.T) {
	_, start := startGuarded(t)
	guarded, trusting, tokenless := start(settlersToken, false), start("", true), start("", false)
	for _, key := range []string{"meter", "soft", "credit", "plan"} {
		for _, c := range []struct {
			reason, token string
			agent         *running
			hits          int
			isRefused     bool
		}{
			{"no token is sent", "", guarded, 2, true},
			{"the agent has no token", "", tokenless, 2, true},
			{"one hit", "", tokenless, 1, false},
			{"the token", settlersToken, guarded, 2, false},
			{"trust_query", "", trusting, 2, false},
		} {
			const format = `{"domain": "api", "descriptors": [{"entries": [{"key": %q, "value": "a"}]}], "hitsAddend": %d}`
			code, answer := c.agent.send(t, "/json", fmt.Sprintf(format, key, c.hits), c.token)
			if code >= 500 || (code == http.StatusForbidden) != c.isRefused {
				t.Errorf("%s, %s: have %d %s", key, c.reason, code, answer)
			}
		}
	}
}

func TestACredentialNeedsARuleThatChoosesItsHashing(t *testing.T) {
	redis, start := startGuarded(t)
	const secret = settlersToken // so that it may settle, too
	a := start(secret, false)
	for query, isRefused := range map[string]bool{
		"org=request:bearer":                       true,
		"rate=header:authorization":                true,
		"rate=header:X-Api-Key&wait=1s":            true,
		"descriptor=org%3Drequest:bearer":          true,
		"a=header:X-None,else:org=request:bearer":  true,
		"org=header:X-Auth-Token":                  true,
		"org=header:X-Auth-Token,else:org=anybody": false,
		"hashed=request:bearer":                    false,
		"unknown=request:bearer":                   false,
		"trial=request:bearer&descriptor=rate%3Da": false,
	} {
		code, answer := a.send(t, "/v1/check?domain=api&"+query, "", secret)
		if (code == http.StatusBadRequest && strings.Contains(answer, "hash_value")) != isRefused {
			t.Errorf("%s: have %d %s", query, code, answer)
		}
	}
	code, _ := a.send(t, "/v1/settle?domain=api&org=request:bearer&estimate=0&actual=5", "", secret)
	settlement := enforce.Request{Domain: "api", Settle: true, Descriptors: []enforce.Descriptor{{
		Entries: []Entry{{Key: "org", Value: secret}}, Secrets: []string{"org"},
	}}}
	if err := a.enforcer.Validate(settlement); code != http.StatusBadRequest || err == nil {
		t.Errorf("settlements: have %d, and with an id %v", code, err)
	}
	settlement.Descriptors[0].Entries[0].Key = "trial"
	settlement.Descriptors[0].Secrets[0] = "trial"
	deferred := fmt.Sprint(a.enforcer.Conceal(settlement))

	middleware := overHTTP(t, a.Agent, caller.Admit, httplimit.Header("org", "X-Api-Key", caller.Refuse))
	if code, _ := middleware(func(r *http.Request) { r.Header.Set("X-Api-Key", secret) }); code != http.StatusBadRequest {
		t.Errorf("HTTP middleware: have %d", code)
	}
	interceptor := overGRPC(t, a.Agent, caller.Admit, grpclimit.Bearer("org", caller.Refuse))
	incoming := metadata.NewIncomingContext(t.Context(), metadata.Pairs("authorization", "Bearer "+secret))
	if code := interceptor(incoming); code != codes.InvalidArgument {
		t.Errorf("gRPC interceptor: have %v", code)
	}

	keys, err := redis.Do("KEYS", "*")
	_, _, metrics := a.get(t, a.admin+"/metrics")
	log := a.log.String()
	if err != nil || strings.Contains(keys+metrics+log+deferred, secret) {
		t.Errorf("the secret is kept: %v\n%s\n%s", err, keys, deferred)
	}
	if !strings.Contains(log, "checks are refused") || !strings.Contains(log, "shadow mode is skipped") {
		t.Error("the log lacks the refusal, or the shadow rule")
	}
	for _, key := range []string{"public", "api_key"} { // the second is in plain text from an older release
		code, answer := a.send(t, "/v1/check?domain=api&"+key+"=request:bearer", "", secret)
		if code == http.StatusBadRequest {
			t.Errorf("%s: %s", key, answer)
		}
	}
}
