package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestIneffectiveRulesAreRefusedUnlessTheyAreInEffect(t *testing.T) {
	const five = "rate_limit: {unit: hour, requests_per_unit: 5}"
	sources := func(head, descriptors string) []quota.Source {
		return []quota.Source{{Name: "a.yaml", Text: "{domain: a, " + head + "descriptors: [" + descriptors + "]}"}}
	}
	for descriptors, want := range map[string]string{
		"{key: p, value: '/a/*'}, {key: p, value: '/a/b*', " + five + "}":             "never matches",
		"{key: p, shadow_mode: true, descriptors: [{key: u, " + five + "}]}":          "have no effect",
		"{key: p, quota_mode: true, descriptors: [{key: u, " + five + "}]}":           "have no effect",
		"{key: u, value: '', " + five + "}":                                           "an empty `value`",
		"{key: u, value: 'eu-${TENANT}', " + five + "}":                               "`${TENANT}` is an",
		"{key: masked_remote_address, value: 192.0.2.7, " + five + "}":                "192.0.2.7/32",
		"{key: masked_remote_address, value: '2001:DB8::/64', " + five + "}":          "2001:db8::/64",
		"{key: u, " + strings.Replace(five, "{", "{replaces: [{name: x}], ", 1) + "}": "replaces `x`",
	} {
		if _, err := Parse(sources("", descriptors)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", descriptors, err, want)
		}
		peer, err := Parse(sources("dialect: envoyproxy, ", descriptors))
		if err != nil || len(LintDoubts(peer)) != 1 {
			t.Errorf("%s in the dialect envoyproxy: have %v, %v", descriptors, err, LintDoubts(peer))
		}
		stored, err := Accepted(sources("", descriptors))
		if err != nil {
			t.Fatalf("%s as stored: %v", descriptors, err)
		}
		edit := Input{InForce: stored}
		if _, _, err := edit.Parse(sources("", "{key: other, "+five+"},\n"+descriptors)); err != nil {
			t.Errorf("%s beside a new rule: %v", descriptors, err)
		}
		if _, _, err := edit.Parse(sources("", strings.Replace(descriptors, ": 5", ": 6", 1))); err == nil {
			t.Errorf("%s is accepted with another number", descriptors)
		}
	}
	for _, descriptors := range []string{
		"{key: p, value: '^/a/.*', " + five + "}",
		"{key: p, value: '$TENANT', " + five + "}",
		"{key: p, value: '*${jndi:ldap}*', " + five + "}",
		"{key: p, shadow_mode: true, descriptors: [{key: u, shadow_mode: true, " + five + "}]}",
	} {
		if _, err := Parse(sources("", descriptors)); err != nil {
			t.Errorf("%s may work, but: %v", descriptors, err)
		}
	}
}

func TestANewPatternMustNotHideARuleInEffect(t *testing.T) {
	const narrow = "- {key: p, value: '/a/b*', rate_limit: {unlimited: true}}\n"
	if err := Vet(parseDescriptors(t, narrow), parseDescriptors(t, "- {key: p, value: '/a/*'}\n"+narrow)); err == nil {
		t.Error("it is accepted")
	}
}
