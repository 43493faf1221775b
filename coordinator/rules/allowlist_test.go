package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnAllowlistMustNameItsClients(t *testing.T) {
	const allowlist = "rate_limit: {unlimited: true, allowlist: true}"
	for descriptor, want := range map[string]string{
		"key: user, value: ann, " + allowlist:                    "",
		"key: ip, range: 10.0.0.0/8, " + allowlist:               "",
		"key: user, " + allowlist:                                "would exempt every request",
		"key: user, value: '*', " + allowlist:                    "would exempt every request",
		"key: ip, range: 0.0.0.0/0, " + allowlist:                "would exempt every request",
		"key: user, value: ann, shadow_mode: true, " + allowlist: "mutually exclusive",

		"key: user, value: ann, rate_limit: {unit: hour, requests_per_unit: 5, allowlist: true}": "needs `unlimited: true`",
	} {
		text := "domain: api\ndescriptors: [{" + descriptor + "}]"
		set, _, err := Input{}.Parse([]quota.Source{{Name: "a.yaml", Text: text}})
		switch {
		case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
			t.Errorf("%s: have %v, want %q", descriptor, err, want)
		case want == "" && (err != nil || !set.Rules()[0].Allowlist || set.Needs() != quota.CommandsVersion):
			t.Errorf("%s: have %v", descriptor, err)
		}
	}
}
