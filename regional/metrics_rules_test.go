package regional

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/lease"
)

// adminPage returns the answer of the admin port to a request that names a host.
func adminPage(a *Agent, host, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	a.admin.Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://"+host+path, nil))
	return w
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
		if have := strings.Count(page, "\nquorate_limit_tokens_per_second{"); have != gauges || strings.Contains(page, "user=u1999") != last {
			t.Errorf("%s: have %d gauges, want %d, and series of the last rule: %v", when, have, gauges, last)
		}
	}
	adopt := func(doc string) {
		a.metrics.adopted(&lease.Adoption{Set: parsed(t, doc), Region: a.cfg.Region, Shares: a.enforcer.InForce().Shares})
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

func TestValuesInMetricsAreBoundedOverAllRules(t *testing.T) {
	var doc strings.Builder
	doc.WriteString("domain: shop\ndescriptors:\n")
	for i := range maxAllValues/maxValues + 5 {
		fmt.Fprintf(&doc, "- {key: k%d, detailed_metric: true, rate_limit: {unlimited: true}}\n", i)
	}
	var v values
	for round := range 2 { // an edit that removes the rules makes room again
		own := 0
		for _, r := range parsed(t, doc.String()).Rules() {
			for i := range maxValues {
				if v.of(r, []Entry{{Key: "k", Value: fmt.Sprint(i)}}) != otherValues {
					own++
				}
			}
		}
		if own != maxAllValues {
			t.Errorf("round %d: have %d labels, want %d", round, own, maxAllValues)
		}
		v.adopted(nil)
	}
}

func TestNamesInRulesCannotForgeALineOnTheAdminPort(t *testing.T) {
	a, _, _ := telling(t, `
domain: shop
descriptors:
- {key: "user\x9b", rate_limits: [{name: "a\r\nforged\e[0m\u202e", unit: second, requests_per_unit: 9}]}
- {key: team, rate_limit: {name: "b\nforged", unlimited: true}}
`, 0)
	a.metrics.adopted(a.enforcer.InForce())
	decideFor(t, a, Entry{Key: "user\u009b", Value: "ann"})
	for _, path := range []string{"/rlconfig", "/metrics"} {
		page := adminPage(a, "localhost", path).Body.String()
		if strings.ContainsAny(page, "\r\x1b\u009b\u202e") || strings.Contains(page, "\nforged") || !strings.Contains(page, "a%0D%0Aforged%1B[0m%E2%80%AE") {
			t.Errorf("%s: have %q", path, page)
		}
		if have := adminPage(a, "stranger.example.com", path).Code; have != http.StatusForbidden {
			t.Errorf("%s under a foreign name: have status %d", path, have)
		}
	}
}
