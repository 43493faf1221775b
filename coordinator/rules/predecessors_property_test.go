package rules

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// drawSiblings draws overlapping descriptors of one key, which encode their values in all ways.
func drawSiblings(t *rapid.T, key string, body func() string) string {
	values := rapid.SampledFrom([]string{"", "*n", "a*", "ann", "a*n", "*", "ben", strings.Repeat("n", 300)})
	var all []string
	for _, value := range rapid.SliceOfNDistinct(values, 1, 3, rapid.ID).Draw(t, key) {
		encodings := []string{"", "", "hash_value: true,"}
		if strings.Contains(value, "*") {
			encodings = append(encodings, "share_threshold: true,")
		}
		encoding := rapid.SampledFrom(encodings).Draw(t, "encoding")
		all = append(all, fmt.Sprintf("{key: %s, value: %q, %s %s}", key, value, encoding, body()))
	}
	return "descriptors: [" + strings.Join(all, ", ") + "]"
}

func drawTenantsAndUsers(t *rapid.T) *Set {
	limit := func() string { return "rate_limit: {unit: hour, requests_per_unit: 10}" }
	users := func() string { return drawSiblings(t, "user", limit) }
	text := "{domain: api, " + drawSiblings(t, "tenant", users) + "}"
	set, err := Accepted([]quota.Source{{Name: "api.yaml", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// A region looks each key up in the old rules, and the journal goes by the cases. If they disagree, a key can get both
// the full standing shares of a new key and the raise of an old one.
func TestThePredecessorOfAKeyIsWhatCountedIt(t *testing.T) {
	long := strings.Repeat("n", 300)
	values := []string{"ann", "alan", "amy", "ben", "zoe", "", "a*", "*n", "a=n", long, "a" + long, "z" + long, long + "z"}
	rapid.Check(t, func(t *rapid.T) {
		old := drawTenantsAndUsers(t)
		next := drawTenantsAndUsers(t)
		predecessors, _ := next.PredecessorsIn(old)
		for _, tenant := range values {
			for _, user := range values {
				entries := []Entry{{"tenant", tenant}, {"user", user}}
				r := next.Match("api", entries)
				if r == nil {
					continue
				}
				k := r.SingleKey("api", entries, 0)
				want, _ := old.LimitOf(k)
				cases := predecessors[&r.Limits[0]]
				if have := cases.Simplified().Of(EntriesOf(k)).Rule; have != want {
					t.Fatalf("%s was counted by %p, but has the cases %v", k, want, cases)
				}
			}
		}
	})
}
