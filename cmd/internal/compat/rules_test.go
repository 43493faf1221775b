//go:build compat

package compat

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// templates has a document for each YAML mapping of the rule format, with a placeholder for one key.
var templates = map[string]string{
	"document":    `{%s}`,
	"descriptor":  `{domain: d, descriptors: [{%s}]}`,
	"rate_limit":  `{domain: d, descriptors: [{key: k, rate_limit: {%s}}]}`,
	"rate_limits": `{domain: d, descriptors: [{key: k, rate_limits: [{%s}]}]}`,
	"replaces":    `{domain: d, descriptors: [{key: k, rate_limit: {unit: day, requests_per_unit: 9, replaces: [{%s}]}}]}`,
	"quota":       `{domain: d, descriptors: [{key: k, rate_limit: {unit: day, requests_per_unit: 9, quota: {%s}}}]}`,
	"ban":         `{domain: d, descriptors: [{key: k, rate_limit: {unit: hour, requests_per_unit: 9, quota: {ban: {%s}}}}]}`,
}

// nonsense is neither a valid key nor a valid enum value.
const nonsense = "xyzzy"

// findRuleKeys tries every string literal of the parser as a key in every mapping. It returns lines like "quota burst"
// and, for enum keys, lines like "quota algorithm fixed_window".
func findRuleKeys(t *testing.T, _ names) names {
	found := names{}
	words := literals(t, `^[a-z][a-z0-9_]*$`, "coordinator/rules")
	for mapping, document := range templates {
		known := func(key string) bool { return !strings.Contains(parseErrors(document, key, nonsense), "unknown key") }
		if known(nonsense) {
			t.Fatalf("the parser does not call %s in %s an unknown key, so its keys cannot be found", nonsense, mapping)
		}
		for key := range words {
			if known(key) {
				found.add(mapping, key)
				for _, value := range choices(document, key, words) {
					found.add(mapping, key, value)
				}
			}
		}
	}
	return found
}

// choices returns the values that an enum key accepts, or nil if the key is not an enum.
func choices(document, key string, words names) (accepted []string) {
	accepts := func(word string) bool { return !strings.Contains(parseErrors(document, key, word), `"`+word+`"`) }
	if accepts(nonsense) {
		return nil
	}
	for word := range words {
		if accepts(word) {
			accepted = append(accepted, word)
		}
	}
	return accepted
}

func parseErrors(document, key, value string) string {
	_, err := rules.Parse([]quota.Source{{Name: "rules.yaml", Text: fmt.Sprintf(document, fmt.Sprintf("%q: %q", key, value))}})
	return fmt.Sprint(err)
}
