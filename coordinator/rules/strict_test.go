package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestOnePartMakesItsDomainStrict(t *testing.T) {
	set, _, err := Input{}.Parse([]quota.Source{{Name: "a.yaml", Text: `
{domain: a, descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 1}}]}
---
{domain: a, merge: true, strict: true}
---
{domain: b}
`}})
	if err != nil {
		t.Fatal(err)
	}
	typo := []Entry{{Key: "usr", Value: "ann"}}
	if set.Refusal("a", typo) == nil || set.Refusal("b", typo) != nil {
		t.Error("want only the first domain to refuse")
	}
	if set.Needs() != quota.InvoiceVersion {
		t.Errorf("the rules need version %d", set.Needs())
	}
	if _, has := set.facts()["a#strict"]; !has {
		t.Error("a diff would not show the key")
	}
	if _, lines := set.Explain("a", typo); !strings.Contains(lines[len(lines)-1], "denied") {
		t.Errorf("the explanation is %q", lines)
	}
}
