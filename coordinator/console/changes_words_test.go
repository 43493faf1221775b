package console

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestChangesAreSentences(t *testing.T) {
	edit := func(text string) string { return strings.Join(sayEdit(text), " / ") }
	summary := func(changes ...rules.Change) string { return edit(rules.Summary(changes)) }
	added := rules.Change{RuleID: "shop/user|path=/cart", Kind: rules.Added}
	const wasAdded = "Added the rule for user, path=/cart in shop"
	limit := func(limit string, until int64) string {
		return sayLimit(&quoratev1.TemporaryLimit{Domain: "shop", Descriptor_: "user=bo", Limit: limit, RuleLimit: "9 per hour", UntilS: until})
	}
	for _, tt := range []struct{ reason, have, want string }{
		{
			"each kind of change",
			summary(added, rules.Change{RuleID: "mail", Kind: rules.Removed}, rules.Change{RuleID: "shop/ip", Kind: rules.Changed, Rates: "5 per hour → 9 per hour"}),
			wasAdded + " / Removed the rule for the domain mail / Changed the rule for ip in shop: 5 per hour → 9 per hour",
		},
		{"commas in a detail", summary(rules.Change{RuleID: "shop/ip", Kind: rules.Changed, Detail: "replaces none → a, b"}), "Changed the rule for ip in shop: replaces none → a, b"},
		{"more than the history names", summary(added, added, added, added, added, added, added), strings.Repeat(wasAdded+" / ", 5) + "… and 2 more"},
		{"a long edit", summarizeEdit(sayEdit(rules.Summary(slices.Repeat([]rules.Change{added}, 7)))), "7 rules were edited"},
		{"three rules", summarizeEdit(sayEdit("+ shop/a, - shop/b, + shop/c")), "3 rules were edited"},
		{"a short edit", summarizeEdit(sayEdit("+ shop/a, - shop/b")), ""},
		{"comments only", summary(), "The rule files were edited, but no limit changed"},
		{"a new region", edit("region ap: weight 2"), "Region ap now has weight 2"},
		{"a region leaves", edit("region ap: drained"), "Region ap was drained"},
		{"an upgrade", edit("cluster version 2 → 3"), "The cluster was upgraded from version 2 to 3"},
		{"the text of a later release", edit("something else, unheard of"), "something else, unheard of"},
		{"a raise", limit("20 per hour", 86_400),
			"user=bo in shop has 20 per hour instead of 9 per hour, until 2 Jan 1970, 00:00 UTC"},
		{"a block", limit("0 per hour", 86_400), "user=bo in shop is blocked until 2 Jan 1970, 00:00 UTC"},
		{"a reset", limit("", 0), "user=bo in shop had its usage reset"},
		{"a certificate", sayWho("support/kim", true), "By kim (support)."},
		{"a name that the client gave", sayWho("kim@desk", false), "By kim@desk (name not verified)."},
		{"no name", sayWho("unknown", false), ""},
	} {
		if tt.have != tt.want {
			t.Errorf("%s: have\n%s\nwant\n%s", tt.reason, tt.have, tt.want)
		}
	}
}
