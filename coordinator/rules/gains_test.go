package rules

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// anyDescriptors draws descriptors with values, patterns and exemptions, for the keys a and b.
func anyDescriptors(t *rapid.T, key string) string {
	var all []string
	for _, value := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"", "x", "xy", "x*", "*y"}), 1, 3, rapid.ID).Draw(t, "values") {
		fields := []string{"key: " + key}
		if value != "" {
			fields = append(fields, fmt.Sprintf("value: %q", value))
		}
		if rapid.IntRange(0, 4).Draw(t, "limited") > 0 {
			fields = append(fields, "rate_limit: {unit: day, requests_per_unit: 9}")
		}
		switch kind := rapid.IntRange(0, 7).Draw(t, "kind"); {
		case kind == 0 && strings.Contains(value, "*"):
			fields = append(fields, "share_threshold: true")
		case kind > 4 && key == "a":
			fields = append(fields, "descriptors: "+anyDescriptors(t, "b"))
		}
		all = append(all, "{"+strings.Join(fields, ", ")+"}")
	}
	return "[" + strings.Join(all, ", ") + "]"
}

// If a rule gains no keys, one rule has counted all its keys before, or none has counted any.
func TestARuleThatGainsNoKeysHasThoseOfOneOlderRule(t *testing.T) {
	var requests [][]Entry
	values := []string{"x", "xy", "xz", "zy", "xzy", "z"}
	for _, a := range values {
		requests = append(requests, []Entry{{"a", a}})
		for _, b := range values {
			requests = append(requests, []Entry{{"a", a}, {"b", b}})
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		draw := func() *Set {
			s, err := Parse([]quota.Source{{Name: "d.yaml", Text: "domain: d\ndescriptors: " + anyDescriptors(t, "a")}})
			if err != nil {
				t.Skip(err)
			}
			return s
		}
		old, now := draw(), draw()
		before := map[*Rule]*Rule{}
		for _, entries := range requests {
			r := now.Match("d", entries)
			if r == nil || len(r.Limits) == 0 {
				continue
			}
			if r.GainsKeysSince(now) {
				t.Fatalf("%s gains keys without an edit", r.ID)
			}
			was, _ := old.LimitOf(r.Key("d", entries, 0))
			if other, seen := before[r]; seen && other != was && !r.GainsKeysSince(old) {
				t.Fatalf("%s has the keys of %v and of %v", r.ID, other, was)
			}
			before[r] = was
		}
	})
}

func TestARuleForOneCustomerTakesNoKeysToOthers(t *testing.T) {
	parse := func(more string) *Set {
		s, err := Parse([]quota.Source{{Name: "d.yaml", Text: "domain: d\ndescriptors: [{key: a, rate_limit: {unit: day, requests_per_unit: 9}}" + more + "]"}})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	without, with := parse(""), parse(", {key: a, value: x, rate_limit: {unit: day, requests_per_unit: 99}}")
	if with.Rules()[0].GainsKeysSince(without) {
		t.Error("the general rule gains keys when the customer's rule is added")
	}
	if !without.Rules()[0].GainsKeysSince(with) {
		t.Error("the general rule gains no keys when the customer's rule is removed")
	}
}
