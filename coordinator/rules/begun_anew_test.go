package rules

import (
	"slices"
	"strings"
	"testing"
)

func TestWhichRatesBeginAnew(t *testing.T) {
	const (
		all    = "{key: user, rate_limit: {unit: minute, requests_per_unit: 10}}"
		faster = "{key: user, rate_limit: {unit: second, requests_per_unit: 5}}"
		local  = "{key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}}"
		own    = all + ", {key: user, value: bob, rate_limit: {unit: minute, requests_per_unit: 1}}"
		exempt = all + ", {key: user, value: bob}"
		other  = "{key: team, rate_limit: {unit: minute, requests_per_unit: 10}}"
		bob    = "{key: user, value: bob, rate_limit: {unit: minute, requests_per_unit: 1}}"
		budget = "{key: user, rate_limit: {unit: month, requests_per_unit: 10}}"
	)
	for reason, c := range map[string]struct {
		edits []string
		want  string
	}{
		"the first rate":              {[]string{"", all}, ""},
		"other numbers":               {[]string{all, faster}, ""},
		"it comes back":               {[]string{all, "", all}, "d/user"},
		"other numbers afterwards":    {[]string{all, "", all, faster}, ""},
		"a rule of its own":           {[]string{all, "", all, own}, ""},
		"another enforcement":         {[]string{all, local}, "d/user"},
		"the end of an exemption":     {[]string{all, exempt, all}, "some keys of d/user"},
		"and other numbers after":     {[]string{all, exempt, all, faster}, ""},
		"new after a removal":         {[]string{other, "", all}, ""},
		"new beside one that is back": {[]string{other, "", all + ", " + other}, "d/team"},
		"new around an old key":       {[]string{other, bob, all}, ""},
		"one key comes back":          {[]string{all, "", bob}, "d/user=bob"},
		"a budget keeps its counts":   {[]string{budget, "", budget}, ""},
	} {
		var e ruleEditor
		var old *Set
		var earlier []*Set
		for _, descriptors := range c.edits {
			earlier = append(earlier, old)
			old = e.set
			if err := e.edit(descriptors); err != nil {
				t.Fatal(err)
			}
		}
		if have := strings.Join(e.set.BegunAnewAfter(old, slices.Values(earlier)), ", "); have != c.want {
			t.Errorf("%s: have %q, want %q", reason, have, c.want)
		}
	}
}
