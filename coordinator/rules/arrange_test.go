package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// orders calls visit with the entries in every order.
func orders(entries []Entry, visit func([]Entry)) {
	var swap func(int)
	swap = func(n int) {
		if n == len(entries) {
			visit(slices.Clone(entries))
			return
		}
		for i := n; i < len(entries); i++ {
			entries[n], entries[i] = entries[i], entries[n]
			swap(n + 1)
			entries[n], entries[i] = entries[i], entries[n]
		}
	}
	swap(0)
}

func TestArrange(t *testing.T) {
	set := load(t, `
domain: shop
descriptors:
- key: zone
  descriptors:
  - {key: api_key, rate_limit: &one {unit: second, requests_per_unit: 1}}
  - {key: tier, value: paid, rate_limit: *one}
  - {key: tier, value: p*, rate_limit: *one}
- key: tier
  descriptors:
  - {key: zone, rate_limit: *one}
- key: tier
  value: inner
  descriptors:
  - {key: zone}
- key: a
  descriptors:
  - {key: b, rate_limit: *one}
- key: b
  descriptors:
  - {key: a, rate_limit: *one}
- key: role
  descriptors:
  - {key: role, value: admin, rate_limit: *one}
  - {key: role, rate_limit: *one}
`)
	for _, tt := range []struct{ reason, entries, want, rule string }{
		{"the order of the rule", "api_key=k zone=eu", "zone=eu api_key=k", "shop/zone|api_key"},
		{"a value is better than a key alone", "tier=paid zone=eu", "zone=eu tier=paid", "shop/zone|tier=paid"},
		{"so is a pattern", "tier=poor zone=eu", "zone=eu tier=poor", "shop/zone|tier=p*"},
		{"a value exempts", "tier=inner zone=eu", "tier=inner zone=eu", ""},
		{"otherwise any key", "tier=free zone=eu", "tier=free zone=eu", "shop/tier|zone"},
		{"two rules alike: the alphabet", "b=1 a=2", "a=2 b=1", "shop/a|b"},
		{"one key twice", "role=admin role=zoo", "role=zoo role=admin", "shop/role|role=admin"},
		{"one key twice, the rule does not mind", "role=c role=b", "role=b role=c", "shop/role|role"},
		{"one entry twice", "role=b role=b", "role=b role=b", "shop/role|role"},
		{"no rule: as far as it goes", "x=1 zone=eu", "zone=eu x=1", ""},
		{"no rule at all: sorted", "y=1 x=2 x=1", "x=1 x=2 y=1", ""},
	} {
		orders(entriesOf(tt.entries), func(entries []Entry) {
			given := fmt.Sprint(entries)
			set.Arrange("shop", entries)
			id := ""
			if r := set.Match("shop", entries); r != nil {
				id = r.ID
			}
			if !slices.Equal(entries, entriesOf(tt.want)) || id != tt.rule {
				t.Errorf("%s: %s: have %s and rule %q, want %s and %q", tt.reason, given, entries, id, tt.want, tt.rule)
			}
		})
	}
}

func TestExplainAnyOrderSaysWhatEnvoyHasToSend(t *testing.T) {
	set := load(t, "domain: shop\ndescriptors:\n- key: user\n  descriptors:\n  - {key: path, rate_limit: {unit: second, requests_per_unit: 1}}\n")
	const line = "the rule expects the keys in the order `user`, `path`; Envoy must send them in this order"
	for entries, want := range map[string]bool{"path=/ user=a": true, "user=a path=/": false, "zone=eu path=/": false} {
		rule, lines := set.ExplainAnyOrder("shop", entriesOf(entries))
		if have := lines[0] == line; have != want || (rule != nil) != strings.Contains(entries, "user") {
			t.Errorf("%s: have %v and %q", entries, rule, lines)
		}
	}
}

// All orders of a request are arranged alike, and match if any of them does.
func TestArrangeForgetsTheOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		root := randomTree(t)
		set := load(t, root.document())
		entries := randomEntries(t)
		want := slices.Clone(entries)
		set.Arrange(root.key, want)
		var rule *Rule
		orders(entries, func(order []Entry) {
			if r := set.Match(root.key, order); r != nil {
				rule = r
			}
			set.Arrange(root.key, order)
			if !slices.Equal(order, want) {
				t.Fatalf("%q: have %q, want %q", entries, order, want)
			}
		})
		if _, lines := set.Explain(root.key, want); rule != nil && set.Match(root.key, want) == nil && !strings.Contains(lines[len(lines)-1], "is not limited") {
			t.Fatalf("%q would match %s, and is arranged as %q", entries, rule.ID, want)
		}
	})
}

// One key nested in itself 20 times has more orders than can be tried.
func TestArrangeGivesUp(t *testing.T) {
	var b strings.Builder
	b.WriteString("domain: d\n")
	for depth := range 20 {
		fmt.Fprintf(&b, "%sdescriptors:\n%s- key: k\n", strings.Repeat("  ", depth), strings.Repeat("  ", depth))
	}
	set := load(t, b.String())
	var entries []Entry
	for i := range 20 {
		entries = append(entries, Entry{"k", string(rune('a' + i))})
	}
	want := slices.Clone(entries)
	slices.Reverse(entries)
	set.Arrange("d", entries) // would take years
	if !slices.Equal(entries, want) {
		t.Errorf("have %q", entries)
	}
}
