//go:build budgets

package budgets

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// denialsOfACustomer lets each kind of limit deny a request, and asks quoratectl for the reasons.
func denialsOfACustomer(s *stall) {
	const below = "{key: org, descriptors: [{key: key_name, rate_limit: {unit: year, requests_per_unit: 100, " +
		"quota: {algorithm: token_bucket}}}, " +
		"{key: route, rate_limit: {unit: hour, requests_per_unit: 0}}]}"
	document := s.firm.document(tokenPlan("free", 10_000) + ", " + below)
	text, err := os.ReadFile(document)
	must(s.firm.t, err)
	must(s.firm.t, os.WriteFile(document, append(text, "strict: true\n"...), 0o600))
	s.do(s.firm.t, "rules", "apply", document)
	s.awaitRules(s.firm.t)
	s.hold("us-1", 100, entries{"org": "acme", "key_name": "k1"})
	s.hold("us-1", 300, entries{"tokens": "free", "org": "acme"})
	for _, denied := range []struct {
		agent   string
		hits    int
		entries entries
		row     string
	}{
		{"us-1", 50, entries{"org": "acme", "key_name": "k1"}, "us key_name=k1 global_exhausted"},
		{"eu-1", 1, entries{"org": "acme", "route": "chat"}, "eu route=chat zero_limit"},
		{"us-2", 9800, entries{"tokens": "free", "org": "acme"}, "us tokens=free quota_held"},
		{"eu-1", 20_000, entries{"tokens": "free", "org": "acme"}, "eu tokens=free burst_exceeded"},
		{"ap-1", 1, entries{"tokens": "Pro", "org": "acme"}, "ap tokens=Pro unmatched"},
	} {
		if ans, err := s.agent(denied.agent).reserve(s.firm.domain, denied.hits, denied.entries); err != nil || ans.admitted {
			s.firm.t.Fatalf("%v: have %+v, %v", denied.entries, ans, err)
		}
		s.check(harness.Retry(func() error { return s.explains("acme", strings.Fields(denied.row)) }))
	}
	if err := s.explains("other", []string{"LAST", "DENIED"}); err == nil {
		s.firm.t.Error("another customer has denials")
	}
	s.orders("erase", entries{"org": "acme"}, map[string]any{"force": true})
	if err := s.explains("acme", []string{"LAST", "DENIED"}); err == nil {
		s.firm.t.Error("an erased customer has denials")
	}
}

// explains returns an error unless one line of a customer's explanation has all of some words.
func (s *stall) explains(org string, words []string) error {
	text, _, err := s.ctl("explain", "--domain", s.firm.domain, "tokens=free", "org="+org)
	must(s.firm.t, err)
	for line := range strings.Lines(string(text)) {
		lacks := func(word string) bool { return !strings.Contains(line, word) }
		if !slices.ContainsFunc(words, lacks) {
			return nil
		}
	}
	return fmt.Errorf("no line has %q:\n%s", words, text)
}
