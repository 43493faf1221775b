package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestAnAPIKeyIsAllowlistedOrGetsMoreByItsDigest(t *testing.T) {
	t.Parallel()
	document := `domain: shop
enforcement: local_first
descriptors:
- {key: api_key, value: "=` + rules.Digest("sk-monitor") + `", rate_limit: {unlimited: true, allowlist: true}}
- {key: api_key, descriptors: [{key: path, rate_limit: {unit: hour, requests_per_unit: 5}}]}
- key: org
  rate_limits:
  - {name: rate, unit: hour, requests_per_unit: 2}
  - {name: plan, unit: month, requests_per_unit: 8, quota: {enforcement: local_first}}
`
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{
		Rules: document, Regions: []quoratetest.RegionConfig{{Name: "eu"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	s := shop{c, t}
	admitted := func(descriptors string) (n int) {
		for range 20 {
			body := strings.NewReader(`{"domain": "shop", "descriptors": [` + descriptors + `]}`)
			resp, err := http.Post(s.Region("eu").URL+"/v1/check", "application/json", body)
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				n++
			}
		}
		return n
	}
	if n := admitted(`{"api_key": "sk-monitor"}, {"org": "a"}`); n != 8 {
		t.Errorf("the allowlisted key gets %d, want all 8 of its budget", n)
	}
	if n := admitted(`{"api_key": "=` + rules.Digest("sk-monitor") + `"}, {"org": "b"}`); n != 2 {
		t.Errorf("a client who sends the digest gets %d, want 2", n)
	}

	advice := s.expectOutput("customers set --domain shop api_key=sk-big --rate 50/hour", 2, rules.Digest("sk-big"))
	descriptor := advice[strings.Index(advice, "{key: api_key") : strings.LastIndex(advice, "}")+1]
	s.expectOutput("rules apply --yes "+s.ruleFile("shop", document+"- "+descriptor+"\n"), 0, "applied")
	s.await("the new rule", func() bool { return admitted(`{"api_key": "sk-big", "path": "/warm"}`) > 5 })
	for key, want := range map[string]int{"sk-big": 20, "sk-small": 5} {
		if n := admitted(`{"api_key": "` + key + `", "path": "/orders"}`); n != want {
			t.Errorf("%s gets %d, want %d", key, n, want)
		}
	}
	s.await("top finds the key by its secret", func() bool {
		return strings.Contains(s.expectOutput("top --find sk-small", 0), rules.Digest("sk-small"))
	})
}
