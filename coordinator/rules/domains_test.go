package rules

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// An edit to one domain must not show up as a change to another, however the files are named and formatted.
func TestEditsOfOneDomainLeaveTheOthers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pick := func(all ...string) string { return rapid.SampledFrom(all).Draw(t, "choice") }
		var stored []quota.Source
		for i := range 12 {
			domain := pick("a", "a/b", "c")
			text := fmt.Sprintf("domain: %s\nmerge: %s\ndescriptors: [{key: k%d}]", domain, pick("true", "false"), i)
			text = pick("", "\uFEFF", "---\n", "# head\n---\n") + text + pick("", "\n", "\r\n\r\n", "\n...\n", "\n---\n# end")
			given := []quota.Source{{Name: pick("x.yaml", "y.yaml"), Text: text}}
			next, err := Merge(stored, given)
			if err == nil && pick("merge", "rebase") == "rebase" {
				next, err = ReplaceDomains(stored, next, domain)
			}
			if err != nil {
				t.Fatal(err)
			}
			if changed, err := ChangedDomains(stored, next); !slices.Equal(changed, []string{domain}) {
				t.Fatalf("from %q to %q: have %q, %v, want %s", stored, next, changed, err, domain)
			}
			before, _ := Accepted(stored)
			after, err := Accepted(next)
			if err != nil {
				t.Fatalf("%q: %v", next, err)
			}
			for _, c := range Diff(before, after) {
				if !IsInDomain(c.RuleID, domain) || domain != "a" && IsInDomain(c.RuleID, "a") {
					t.Fatalf("an edit of %s changes %s", domain, c.RuleID)
				}
			}
			stored = next
		}
	})
}
