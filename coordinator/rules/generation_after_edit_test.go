package rules

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// ruleEditor tracks a rule set and its generations across edits.
type ruleEditor struct {
	set         *Set
	generations quota.Generations
	version     uint64
}

func (e *ruleEditor) edit(descriptors ...string) error {
	text := "domain: d\ndescriptors: [" + strings.Join(descriptors, ", ") + "]\n"
	next, err := Accepted([]quota.Source{{Name: "d.yaml", Text: text}})
	if err != nil {
		return err
	}
	e.version++
	e.generations = next.GenerationsAt(quota.NewestVersion, e.set, e.generations, e.version)
	next.Stamp(e.generations.Rates)
	e.set = next
	return nil
}

// key returns a user's key, or "" if no rate limit applies.
func (e *ruleEditor) key(user string) quota.Key {
	entries := []Entry{{"user", user}}
	r := e.set.Match("d", entries)
	if r == nil || len(slices.Collect(r.rates)) == 0 {
		return ""
	}
	return r.Key("d", entries, 0)
}

func TestWhichEditsKeepAKey(t *testing.T) {
	const (
		ten    = "rate_limit: {unit: minute, requests_per_unit: 10}"
		all    = "{key: user, " + ten + "}"
		faster = "{key: user, rate_limit: {unit: second, requests_per_unit: 5}}"
		local  = "{key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}}"
		own    = all + ", {key: user, value: bob, " + ten + "}"
		exempt = all + ", {key: user, value: bob}"
		group  = all + ", {key: user, value: 'b*'}"
	)
	for _, tt := range []struct {
		reason   string
		edits    []string
		ann, bob quota.Key
	}{
		{"other numbers", []string{all, faster, all}, "d|user=ann", "d|user=bob"},
		{"a rate that comes back", []string{all, "", all}, "d|user=ann#=2", "d|user=bob#=2"},
		{"and again", []string{all, "", all, "", all}, "d|user=ann#=4", "d|user=bob#=4"},
		{"other numbers afterwards", []string{all, "", all, faster}, "d|user=ann#=2", "d|user=bob#=2"},
		{"a rule of his own, and back", []string{all, "", all, own, all}, "d|user=ann#=2", "d|user=bob#=2"},
		{"an exemption ends", []string{all, exempt, all}, "d|user=ann", "d|user=bob#=2"},
		{"that of a pattern ends", []string{all, group, all, own}, "d|user=ann", "d|user=bob#=2"},
		{"another enforcement, and back", []string{all, local, all}, "d|user=ann#=3", "d|user=bob#=3"},
	} {
		var e ruleEditor
		for _, descriptors := range tt.edits {
			if err := e.edit(descriptors); err != nil {
				t.Fatal(err)
			}
		}
		if ann, bob := e.key("ann"), e.key("bob"); ann != tt.ann || bob != tt.bob {
			t.Errorf("%s: the keys are %s and %s, want %s and %s", tt.reason, ann, bob, tt.ann, tt.bob)
		}
	}
}

func TestAKeyThatHasEndedNeverComesBack(t *testing.T) {
	values := []string{"''", "ab", "b", "'a*'", "'*b'", "'ab*'"}
	limits := []string{
		"",
		", rate_limit: {unit: minute, requests_per_unit: 10}",
		", rate_limit: {unit: second, requests_per_unit: 3}",
		", rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}",
		", rate_limits: [{name: m, unit: minute, requests_per_unit: 10}]",
	}
	rapid.Check(t, func(t *rapid.T) {
		var e ruleEditor
		last := map[string]quota.Key{}
		retired := map[quota.Key]bool{}
		for range 8 {
			var descriptors []string
			for _, v := range rapid.SliceOfNDistinct(rapid.SampledFrom(values), 0, 4, rapid.ID).Draw(t, "values") {
				descriptors = append(descriptors, "{key: user, value: "+v+rapid.SampledFrom(limits).Draw(t, "limit")+"}")
			}
			if err := e.edit(descriptors...); err != nil {
				t.Fatal(err)
			}
			for _, user := range []string{"a", "ab", "abc", "axb", "b", "xb", "z"} {
				k := e.key(user)
				if last[user] != k && last[user] != "" {
					retired[last[user]] = true
					if e.set.InGeneration(last[user]) == k {
						t.Fatalf("the key %s was reset to %s, although it was limited throughout", last[user], k)
					}
				}
				last[user] = k
				if _, l := e.set.LimitOf(k); k != "" && (l == nil || retired[k]) {
					t.Fatalf("the key %s has the limit %v, and had ended: %v", k, l, retired[k])
				}
			}
		}
	})
}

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
