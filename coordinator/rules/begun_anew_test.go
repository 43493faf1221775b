package rules

import (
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
		budget = "{key: user, rate_limit: {unit: month, requests_per_unit: 10}}"
	)
	for reason, c := range map[string]struct {
		edits []string
		want  string
	}{
		"the first rate":            {[]string{"", all}, ""},
		"other numbers":             {[]string{all, faster}, ""},
		"it comes back":             {[]string{all, "", all}, "d/user"},
		"other numbers afterwards":  {[]string{all, "", all, faster}, ""},
		"a rule of its own":         {[]string{all, "", all, own}, ""},
		"another enforcement":       {[]string{all, local}, "d/user"},
		"the end of an exemption":   {[]string{all, exempt, all}, "some keys of d/user"},
		"and other numbers after":   {[]string{all, exempt, all, faster}, ""},
		"a budget keeps its counts": {[]string{budget, "", budget}, ""},
	} {
		var e ruleEditor
		var old *Set
		for _, descriptors := range c.edits {
			old = e.set
			if err := e.edit(descriptors); err != nil {
				t.Fatal(err)
			}
		}
		if have := strings.Join(e.set.BegunAnew(old), ", "); have != c.want {
			t.Errorf("%s: have %q, want %q", reason, have, c.want)
		}
	}
}
