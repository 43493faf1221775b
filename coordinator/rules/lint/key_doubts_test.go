package lint

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestKeyDoubts(t *testing.T) {
	set, err := rules.Accepted([]quota.Source{{Name: "d.yaml", Text: `
domain: d
descriptors:
- {key: ip, rate_limit: &limit {unit: minute, requests_per_unit: 9}}
- {key: ip, value: 10.9.0.0/16, rate_limit: *limit}
- {key: ip, value: unknown, rate_limit: *limit}
- {key: ip, range: 10.8.0.0/16, rate_limit: *limit}
- {key: token, hash_value: true, rate_limit: *limit}
- {key: user, value: "bot-*", rate_limit: *limit}
- {key: user, rate_limit: *limit}
- {key: path, value: other, rate_limit: *limit}
`}})
	if err != nil {
		t.Fatal(err)
	}
	for typed, want := range map[[2]string]string{
		{"ip", "10.9.0.0/16"}:                   "",
		{"ip", "10.9.1.0/24"}:                   "",
		{"ip", "unknown"}:                       "",
		{"ip", "192.0.2.1/32"}:                  "",
		{"ip", "10.8.1.1@10.8.0.0/16"}:          "",
		{"user", "ann@shop.test"}:               "",
		{"user", "/search?user=ann&x=1"}:        "",
		{"token", "=" + rules.Digest("secret")}: "",
		{"ip", "10.0.0.0/8"}:                    `range: "10.0.0.0/8"`,
		{"ip", "::ffff:192.0.2.0/120"}:          `range: "192.0.2.0/24"`,
		{"ip", "192.0.2.0 255.255.255.0"}:       `range: "192.0.2.0/24"`,
		{"ip", "2001:db8::/56"}:                 "ipv6_prefix_length: 56",
		{"ip", "192.0.2.1,192.0.2.2"}:           "name each value separately",
		{"user", "bot-*"}:                       `value: "bot-*"`,
		{"user", "2.1.*"}:                       `value: "2.1.*"`,
		{"user", ""}:                            "has no value",
		{"user", " "}:                           "the value that requests send",
		{"host", "https://shop.test"}:           "is not a host name",
		{"host", "shop.test:8443"}:              "",
		{"path", "export"}:                      "does not begin with a slash",
		{"path", "other"}:                       "",
		{"file_path", "a/b"}:                    "",
		{"user", "ann "}:                        "remove it",
		{"token", "secret*"}:                    "the value of `token` has a `*`",
		{"token", "^secret"}:                    "the value of `token` looks like a regular expression",
	} {
		have := strings.Join(KeyDoubts(set, "d", []rules.Entry{{Key: typed[0], Value: typed[1]}}), "\n")
		if (have == "") != (want == "") || !strings.Contains(have, want) || strings.Contains(have, "secret") {
			t.Errorf("%v: have %q, want %q", typed, have, want)
		}
	}
}
