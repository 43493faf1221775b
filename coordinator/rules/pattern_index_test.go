package rules

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func withPatterns(patterns []string) *node {
	n := new(node)
	for _, p := range patterns {
		n.add(&node{key: "k", value: p})
	}
	n.indexPatterns()
	return n
}

func TestTheIndexFindsThePatternThatTryingAllFinds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := withPatterns(rapid.SliceOfNDistinct(rapid.StringMatching(`[abc]{0,3}\*([abc]{0,2}\*)?[abc]{0,3}`),
			maxUnindexedPatterns+1, 40, rapid.ID).Draw(t, "patterns"))
		for _, value := range rapid.SliceOfN(rapid.StringMatching(`[abc*]{0,9}`), 10, 10).Draw(t, "values") {
			if have, want := n.pattern(Entry{"k", value}), firstMatch(n.wild["k"], value); have != want {
				t.Fatalf("%q: have %+v, want %+v", value, have, want)
			}
		}
	})
}

func TestALookupTriesFewOfManyPatterns(t *testing.T) {
	for _, shape := range []string{"t%d-*", "*.t%d.example", "/api/*/t%d/*", "*t%d-*", "/api/*/t%d"} {
		patterns := make([]string, 10_000)
		for i := range patterns {
			patterns[i] = fmt.Sprintf(shape, i)
		}
		n := withPatterns(patterns)
		value := strings.ReplaceAll(patterns[9876], "*", "some")
		steps := 0
		for part := range n.indexes["k"].substrings(value) {
			steps += 1 + len(n.indexes["k"].commands[part])
		}
		if found := n.pattern(Entry{"k", value}); steps > 100 || found != n.children[9876] {
			t.Errorf("%s: %d steps find %+v, want at most 100 and its own pattern", shape, steps, found)
		}
		if have := testing.AllocsPerRun(10, func() { n.pattern(Entry{"k", value}) }); have > 0 {
			t.Errorf("%s: have %v allocations, want none", shape, have)
		}
	}
}
