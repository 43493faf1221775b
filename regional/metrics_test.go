package regional

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
)

// The bounds that the help of the metrics states.
const (
	maxIdleLimits = 1000
	maxValues     = 100
	otherValues   = "other"
)

// adminPage returns the answer of the admin port to a request that names a host.
func adminPage(a *Agent, host, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodGet, "http://"+host+path, nil)
	r.RemoteAddr = "127.0.0.1:1"
	a.admin.Handler.ServeHTTP(w, r)
	return w
}

func TestOtherHostsGetOnlyMetricsFromTheAdminPort(t *testing.T) {
	a, _, _ := telling(t, "domain: shop", 0)
	for path, want := range map[string]int{"/metrics": 200, "/rlconfig": 403, "/v1/explain": 403, "/debug/pprof/": 403} {
		r := httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil)
		r.RemoteAddr = "192.0.2.1:1"
		w := httptest.NewRecorder()
		a.admin.Handler.ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%s: have %d, want %d", path, w.Code, want)
		}
	}
}

func TestWithManyRulesMetricsFollowTheTraffic(t *testing.T) {
	var doc strings.Builder
	doc.WriteString("domain: shop\ndescriptors:\n")
	for i := range 2 * maxIdleLimits {
		fmt.Fprintf(&doc, "- {key: user, value: u%d, rate_limit: {unit: second, requests_per_unit: 9}}\n", i)
	}
	a, _, _ := telling(t, doc.String(), 0)
	want := func(when string, gauges int, last bool) {
		t.Helper()
		page := adminPage(a, "localhost", "/metrics").Body.String()
		have := strings.Count(page, "\nquorate_limit_tokens_per_second{")
		if have != gauges || strings.Contains(page, "user=u1999") != last {
			t.Errorf("%s: have %d gauges, want %d, and series of the last rule: %v", when, have, gauges, last)
		}
	}
	adopt := func(doc string) {
		shares := a.enforcer.InForce().Shares
		a.observer.Adopted(nil, &lease.Adoption{Set: parsed(t, doc), Region: a.cfg.Region, Shares: shares})
	}
	adopt(doc.String())
	want("at first", maxIdleLimits, false)
	decideFor(t, a, Entry{Key: "user", Value: "u1999"})
	want("after a request for the last rule", maxIdleLimits+1, true)
	adopt(doc.String())
	want("after an edit", maxIdleLimits+1, true)
	adopt("domain: shop")
	want("without rules", 0, false)
}

func TestNamesInRulesCannotForgeALineOnTheAdminPort(t *testing.T) {
	a, _, _ := telling(t, `
domain: shop
descriptors:
- {key: "user\x9b", rate_limits: [{name: "a\r\nforged\e[0m\u202e", unit: second, requests_per_unit: 9}]}
- {key: team, rate_limit: {name: "b\nforged", unlimited: true}}
`, 0)
	a.observer.Adopted(nil, a.enforcer.InForce())
	decideFor(t, a, Entry{Key: "user\u009b", Value: "ann"})
	for _, path := range []string{"/rlconfig", "/metrics"} {
		page := adminPage(a, "localhost", path).Body.String()
		isForged := strings.ContainsAny(page, "\r\x1b\u009b\u202e") || strings.Contains(page, "\nforged")
		if isForged || !strings.Contains(page, "a%0D%0Aforged%1B[0m%E2%80%AE") {
			t.Errorf("%s: have %q", path, page)
		}
		if have := adminPage(a, "stranger.example.com", path).Code; have != http.StatusForbidden {
			t.Errorf("%s under a foreign name: have status %d", path, have)
		}
	}
}

func TestUnmatchedDescriptorsAreCountedAndExplained(t *testing.T) {
	for strict, reason := range map[string]string{"false": "no_rule", "true": "unmatched"} {
		const rule = "{key: user, rate_limit: {unlimited: true}}"
		a, _, _ := telling(t, "{domain: shop, strict: "+strict+", descriptors: ["+rule+"]}", 0)
		for _, key := range []string{"usr", "user", "User"} {
			decideFor(t, a, Entry{Key: key, Value: "ann"})
		}
		page := adminPage(a, "localhost", "/metrics").Body.String()
		if !strings.Contains(page, `quorate_unmatched_descriptors_total{domain="shop"} 2`) {
			t.Errorf("strict: %s: the metrics are\n%s", strict, page)
		}
		page = adminPage(a, "localhost", "/v1/explain?domain=shop&usr=ann").Body.String()
		if !strings.Contains(page, `"`+reason+`"`) {
			t.Errorf("strict: %s: the explanation is %s", strict, page)
		}
	}
}

func TestValuesInMetricsAreBounded(t *testing.T) {
	a, _, registry := telling(t, `
domain: shop
descriptors:
- {key: user, rate_limit: &limit {unit: second, requests_per_unit: 1000, quota: {standing_share: 1}}}
- {key: path, value_to_metric: true, rate_limit: *limit}
`, 0)
	for i := range 3 * maxValues {
		n := strconv.Itoa(i)
		decideFor(t, a, Entry{Key: "user", Value: n}, Entry{Key: "path", Value: n + "\n\xff"})
	}
	if have := labels(t, registry, "shop/user"); !slices.Equal(have, []string{""}) {
		t.Errorf("nobody asked for values of users: have %q", have)
	}
	have := labels(t, registry, "shop/path")
	if len(have) != maxValues+1 || !slices.Contains(have, otherValues) || !slices.Contains(have, "path=0%0A%FF") {
		t.Errorf("have %d: %q", len(have), have)
	}
	if n := counted(t, registry, "shop/path"); n != 3*maxValues {
		t.Errorf("want %d decisions, have %v", 3*maxValues, n)
	}
	decideFor(t, a, Entry{Key: "path", Value: otherValues})
	if again := labels(t, registry, "shop/path"); !slices.Equal(again, have) {
		t.Errorf("have %q", again)
	}
}

// labels returns the values of the label value of a rule's decisions, sorted; an
// empty one is a series without the label.
func labels(t *testing.T, registry *prometheus.Registry, rule string) (all []string) {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "quorate_decisions_total" {
			continue
		}
		for _, m := range f.GetMetric() {
			has := map[string]string{}
			for _, l := range m.GetLabel() {
				has[l.GetName()] = l.GetValue()
			}
			if has["rule"] == rule {
				all = append(all, has["value"])
			}
		}
	}
	slices.Sort(all)
	return all
}

func parsed(t *testing.T, doc string) *rules.Set {
	t.Helper()
	set, err := rules.Parse([]quota.Source{{Name: "rules.yaml", Text: doc}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}
