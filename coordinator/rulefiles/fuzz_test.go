package rulefiles_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
)

// Valid rules mean the same after the reader, alone and in a ConfigMap. No other text makes it panic.
func FuzzReader(f *testing.F) {
	for _, seed := range []string{
		asYAML("a"), asJSON("a"), "---\n# one\n" + asYAML("a") + "...\n---\n" + asYAML("b"), "\xff\xfe{",
		"domain: ConfigMap\ndescriptors:\n- key: apiVersion\n  value: |\n    two\n\n    lines\n  rate_limit: {unlimited: true}\n",
		configMap + "  a: &a |\n    domain: a\n  b: *a\n", "kind: ConfigMap\ndata: [1]\nitems: {}",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		read := func(text string) (*rules.Set, error) {
			found, err := rulefiles.Reader{Stdin: strings.NewReader(text)}.Read("-")
			if err != nil {
				return nil, err
			}
			return rules.Parse(found.Sources)
		}
		alone, err := read(text)
		plain := text != "" && text[0] > ' ' && text[0] < 0x80 && strings.HasSuffix(text, "}\n") && !strings.ContainsAny(text, "\r\u0085\u2028\u2029")
		if err != nil || len(alone.Rules()) == 0 || !plain { // a block would change it
			return
		}
		if wrapped, err := read(configMap + asBlock("a.yaml", text)); err != nil || len(rules.Diff(alone, wrapped)) > 0 {
			t.Errorf("in a ConfigMap: have %v, %v", rules.Diff(alone, wrapped), err)
		}
	})
}
