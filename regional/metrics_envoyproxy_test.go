package regional

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/rules"
)

func TestMetricsOfEnvoyproxyRatelimit(t *testing.T) {
	const doc = `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: day, requests_per_unit: 10, quota: {standing_share: 1}}}
- {key: tried, value: x, shadow_mode: true, rate_limit: {unit: day, requests_per_unit: 1, quota: {standing_share: 1}}}
- {key: country, descriptors: [{key: city, detailed_metric: true, rate_limit: {unit: day, requests_per_unit: 10, quota: {standing_share: 1}}}]}
`
	store, err := storeWithRules("here", doc)
	if err != nil {
		t.Fatal(err)
	}
	reg := prometheus.NewRegistry()
	a, err := Open(t.Context(), Config{Region: "here", Alone: true, Store: store, Registerer: reg, EnvoyproxyMetrics: true})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, c := range []struct {
		hits    uint32
		entries []Entry
	}{
		{7, []Entry{{Key: "user", Value: "a"}}},
		{2, []Entry{{Key: "user", Value: "a"}}},
		{2, []Entry{{Key: "user", Value: "a"}}},
		{1, []Entry{{Key: "tried", Value: "x"}}},
		{1, []Entry{{Key: "tried", Value: "x"}}},
		{1, []Entry{{Key: "country", Value: "de"}, {Key: "city", Value: "ulm"}}},
	} {
		if _, err := a.Decide(t.Context(), Request{Domain: "shop", Hits: c.hits, Descriptors: []Descriptor{{Entries: c.entries}}}); err != nil {
			t.Fatal(err)
		}
	}
	w := httptest.NewRecorder()
	a.metricsHandler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	for _, want := range []string{
		`near_limit{domain="shop",key1="tried_x",key2=""} 1`,
		`near_limit{domain="shop",key1="user",key2=""} 2`,
		`over_limit{domain="shop",key1="tried_x",key2=""} 1`,
		`shadow_mode{domain="shop",key1="tried_x",key2=""} 1`,
		`over_limit{domain="shop",key1="user",key2=""} 1`,
		`within_limit{domain="shop",key1="user",key2=""} 9`,
		`total_hits{domain="shop",key1="country_de",key2="city_ulm"} 1`,
		`total_hits{domain="shop",key1="user",key2=""} 11`,
	} {
		if !strings.Contains(w.Body.String(), "\nratelimit_service_rate_limit_"+want+"\n") {
			t.Errorf("no %s", want)
		}
	}
	if t.Failed() {
		t.Log(w.Body)
	}
}

func TestMetricsOfEnvoyproxyRatelimitCapAndHideValues(t *testing.T) {
	const doc = `
domain: shop
enforcement: local_first
descriptors:
- {key: user, detailed_metric: true, rate_limit: &ten {unit: hour, requests_per_unit: 10}}
- {key: token, hash_value: true, detailed_metric: true, rate_limit: *ten}
`
	store, err := storeWithRules("here", doc)
	if err != nil {
		t.Fatal(err)
	}
	a, err := Open(t.Context(), Config{Region: "here", Alone: true, Store: store, EnvoyproxyMetrics: true})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	own, _ := rules.ParseOverride("5/hour")
	for i := range maxValues + 7 {
		token := Entry{Key: "token", Value: fmt.Sprint("s3cret", i)}
		long := fmt.Sprint(i, "\n\xff", strings.Repeat("ü", rules.MaxMetricValue), "s3cret")
		_, err := a.Decide(t.Context(), Request{Domain: "shop", Descriptors: []Descriptor{
			{Entries: []Entry{{Key: "user", Value: long}}},
			{Entries: []Entry{token}},
			{Entries: []Entry{token}, Override: own},
			{Entries: []Entry{{Key: "no_rule", Value: long}, token}, Override: own},
		}})
		if err != nil {
			t.Fatal(err)
		}
	}
	w := httptest.NewRecorder()
	a.metricsHandler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	const hits = `_total_hits{domain="shop",key1=`
	for text, want := range map[string]int{
		"s3cret":                     0,
		hits + `"user_`:              maxValues,
		hits + `"token_=`:            maxValues,
		hits + `"no_rule_`:           maxValues,
		hits + `"user",key2=""} 7`:   1,
		hits + `"token",key2=""} 14`: 1,
	} {
		if have := strings.Count(w.Body.String(), text); have != want {
			t.Errorf("have %s %d times, want %d", text, have, want)
		}
	}
}
