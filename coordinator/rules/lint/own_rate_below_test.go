package lint

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAnOrganisationIsToldTheRuleForItsRate(t *testing.T) {
	const document = `domain: api
descriptors:
- key: plan
  value: free # for trials
  descriptors:
  - key: org
    rate_limit: {unit: month, requests_per_unit: 900%s}
    descriptors:
    - {key: name, rate_limit: {unit: minute, requests_per_unit: 10}}
`
	const below = "descriptors: [{key: name, rate_limit: {unit: minute, requests_per_unit: 100}}]}"
	for option, want := range map[string]string{
		"": "add this beside `org` in api.yaml: " +
			"{key: org, value: acme, rate_limit: {unit: month, requests_per_unit: 900}, " + below,
		", quota: {counter: tokens}": "send their requests with plan=free-100, and add this plan beside plan=free in " +
			"api.yaml: {key: plan, value: free-100, descriptors: [{key: org, " +
			"rate_limit: {unit: month, requests_per_unit: 900, quota: {counter: tokens}}, " + below + "]}",
	} {
		sources := []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(document, option)}}
		set, err := rules.Accepted(sources)
		if err != nil {
			t.Fatal(err)
		}
		acme := []rules.Entry{{Key: "org", Value: "acme"}}
		found := RatesBelow(set, "api", acme)
		if len(found) != 1 {
			t.Fatalf("have %d rules below the organisation", len(found))
		}
		if have := AdviseRate(found[0], sources, acme, []quota.KeyLimit{{Requests: 100}}); have != want {
			t.Errorf("have %s\nwant %s", have, want)
		}
	}
}
