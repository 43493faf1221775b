package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func timingOf(l *Limit) string {
	switch {
	case l.CountsDenied:
		return "dialect"
	case l.CostsAfter():
		return "after"
	case l.AsksFirst:
		return "before"
	}
	return ""
}

func hourlyWith(keys string) string {
	return "rate_limit: {unit: hour, requests_per_unit: 50, quota: {" + keys + "}}"
}

func TestALimitHasItsOwnCostsOrThoseOfItsDocument(t *testing.T) {
	override, _ := ParseOverride("9/hour")
	for _, c := range []struct{ document, quota, want string }{
		{"", "costs: after", "after"},
		{"", "costs: before, settle: false", "before"},
		{"", "costs: after, settle: true, max_debt: 5", "after"},
		{"after", "", "after"},
		{"after", "costs: before", "before"},
		{"after", "settle: false", "before"},
		{"before", "", "before"},
		{"before", "costs: after", "after"},
		{"before", "settle: true, max_debt: 5", ""},
	} {
		head := "dialect: envoyproxy\n"
		unmatched := "dialect"
		if c.document != "" {
			head += "costs: " + c.document + "\n"
			unmatched = c.document
		}
		set := load(t, oneRule(head, hourlyWith(c.quota))[0].Text)
		if have := timingOf(&set.Rules()[0].Limits[0]); have != c.want || set.Needs() != quota.TeamsVersion {
			t.Errorf("%+v: have %q, which needs version %d", c, have, set.Needs())
		}
		for key, want := range map[string]string{"user": c.want, "other": unmatched} {
			if _, l, _ := set.Overridden("a", []Entry{{key, "ann"}}, override); timingOf(l) != want {
				t.Errorf("%+v: an override of %s has %q, want %q", c, key, timingOf(l), want)
			}
		}
	}
}

func TestInvalidCostsAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"costs: after, settle: false":              "`costs: after` contradicts `settle: false`",
		"costs: before, settle: true, max_debt: 5": "`costs: before` contradicts `settle: true`",
		"costs: later":                             "before",
		"costs: [after]":                           "`costs`",
	} {
		if _, err := Parse(oneRule("", hourlyWith(keys))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", keys, err, want)
		}
	}
}

func TestDiffShowsCosts(t *testing.T) {
	with := func(costs string) *Set { return load(t, oneRule("costs: "+costs+"\n", hourlyWith(""))[0].Text) }
	if have := Diff(with("before"), with("after")); len(have) != 1 || have[0].Detail != "costs before → after" {
		t.Errorf("have %+v", have)
	}
}
