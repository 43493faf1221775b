package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func parseDescriptors(t testing.TB, descriptors string) *rules.Set {
	t.Helper()
	sources := []quota.Source{{Name: "a.yaml", Text: "domain: shop\ndescriptors:\n" + descriptors}}
	set, _, err := rules.Input{AllowIneffective: true}.Parse(sources)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestAValueThatMatchesNothingGetsAWarning(t *testing.T) {
	for entry, want := range map[string]string{
		`path=/v2/.*`:              "a regular expression, but is matched literally; use `value: \"/v2/*\"`",
		`path=/v2.*`:               `"/v2*"`,
		`path=^/sign-?in$`:         `"/signin", "/sign-in"`,
		`path=/orders/\d+/items`:   `"/orders/*/items"`,
		`path=/orders/[0-9a-f]{8}`: `"/orders/*"`,
		`path=~* ^/(cart|pay)/`:    `"/cart/", "/pay/"`,
		`agent=(?i).*crawler.*`:    `"*crawler*"`,
		`host=.+\.shop\.test`:      `"*.shop.test"`,
		`path=^/broken(`:           "or a pattern with `*`",
		`path=/orders/{order_id}/pay`: "a route template, but is matched literally; " +
			"use `value: \"/orders/*/pay\"`",
		`path=/orders/{id:[0-9]{4}}`:             `"/orders/*"`,
		`path=/a/:team/b/<int:id>/[...all]`:      `"/a/*/b/*/*"`,
		`method=PATCH, DELETE`:                   "literally; use one descriptor for each `value`: \"PATCH\"",
		`method=GET|HEAD`:                        `"GET", "HEAD"`,
		`method=GET HEAD`:                        `"GET", "HEAD"`,
		`plan=["gold", "team"]`:                  `"gold", "team"`,
		`path=/{cart,pay}/x`:                     `"/cart/x", "/pay/x"`,
		`ip=10.0.0.1 10.0.0.2`:                   `"10.0.0.1", "10.0.0.2"`,
		`ip=10.0.0.4-10.0.0.8`:                   "one descriptor for each `range`: \"10.0.0.4/30\", \"10.0.0.8/32\"",
		`ip=10.0.0.0/255.255.0.0`:                "`range: \"10.0.0.0/16\"`",
		`status=500-599`:                         `"5*"`,
		`tenant=${TENANT:-x}`:                    "envsubst",
		`tenant=eu-$TENANT`:                      "envsubst",
		`tenant={{ .Values.tenant }}`:            "envsubst",
		`$(KEY)=a`:                               "the name `$(KEY)`",
		`method=post`:                            "in capitals; use `value: \"POST\"`",
		`path=api/signup`:                        "a slash, so it matches no request's path; use `value: \"/api/signup\"`",
		`path=https://shop.test/cart?a=1`:        "use `value: \"/cart\"`",
		`host=https://shop.test/`:                "use `value: \"shop.test\"`",
		`user==533f533f533f533f533f533f533f533f`: "set `hash_value: true`",
		`plan=!free`:                             "a negation",
		"plan=free\u200b":                        "`value: \"free\"`",
		`plan= `:                                 "replace it with the value that requests send",
		`plan=free `:                             "`value: \"free\"`",
	} {
		key, value, _ := strings.Cut(entry, "=")
		set := parseDescriptors(t, fmt.Sprintf("- {key: %q, value: %q}", key, value))
		if have := Doubts(set); len(have) != 1 || have[0].Line != 3 || !strings.Contains(have[0].Message, want) {
			t.Errorf("%s: have %v, want %s", entry, have, want)
		}
	}
}

func TestOrdinaryValuesGetNoWarning(t *testing.T) {
	for _, entry := range []string{
		"path=/files/*", "path=/img/*.png", "path=/api/**", "path=/v1/jobs:batchGet", "path=/odata/$metadata",
		"path=/search?q=a", "path=/caf%C3%A9%C3%A9", "path=/.well-known/*", "host=api.*", "host=*.shop.test",
		"ip=10.9.*", "ip=10.*", "ip=10.9.0.0/16", "ip=[fd00::1]:80", "topic=orders.*",
		"user=auth0|17ab", "user=a+b@shop.test",
		`user=CORP\dave`, "org=Lee, Inc.", "org=Smith & Sons (UK)", "subject=CN=a,O=b", "month=2026-01", "region=eu-west-1",
		"agent=Mozilla/5.0 (X11; Linux) (KHTML, like Gecko)", "id=123e4567-e89b-12d3-a456-426614174000", "token=YWI=",
		"route=GET /orders", "method=/shop.Orders/List", "price=$5", "remote_address=10.0.0.0/8",
		"remote_address=2001:DB8::5",
	} {
		key, value, _ := strings.Cut(entry, "=")
		if have := Doubts(parseDescriptors(t, fmt.Sprintf("- {key: %q, value: %q}", key, value))); len(have) > 0 {
			t.Errorf("%s: have %v", entry, have)
		}
	}
}

func TestAWarningShowsNoSecret(t *testing.T) {
	have := Doubts(parseDescriptors(t, `- {key: token, value: "s3cret,0ther", hash_value: true}`))
	if len(have) != 2 || strings.Contains(have[0].Message+have[1].Message, "s3cret") {
		t.Errorf("have %v", have)
	}
}

func TestABlockThatDeniesNothingGetsAWarning(t *testing.T) {
	set := parseDescriptors(t, `- {key: ip}
- {key: peer, range: 203.0.113.0/27, rate_limit: {unlimited: true}}
- {key: peer, range: 203.0.113.64/27, rate_limit: {unit: hour, requests_per_unit: 9}}
- {key: peer, value: "2001:db8:7::1"}
- {key: path}
- {key: plan, descriptors: [{key: user}]}`)
	for blocks, want := range map[string]string{
		"user=a plan=b; ip=198.51.0.0/16; ip=2001:db8::1":       "",
		"ip=10.3.3.3; ip=fd00::/8; ip=172.16.0.0/12":            `proxies may use: "fd00::/8", "172.16.0.0/12", "10.3.3.3".`,
		"ip=::ffff:192.168.1.0/120":                             `proxies may use: "192.168.1.0/24".`,
		"ip=127.0.0.0/8; ip=::1":                                `check may use: "127.0.0.0/8", "::1".`,
		"ip=0.0.0.0/0; ip=198.51.100.9/2; ip=2000::/3":          `wide networks: "0.0.0.0/0", "192.0.0.0/2", "2000::/3".`,
		"user=a; usr=b; usr=c":                                  "has the key `usr`",
		"user=a ip=192.0.2.1":                                   `the keys "user", "ip" together`,
		"ip=10.0.0.256; ip=nobody":                              "`10.0.0.256` is not an IP address",
		"ip=10.0.0.4-7":                                         `block "10.0.0.4/30"`,
		"peer=203.0.113.32; peer=203.0.113.64/26":               "",
		"peer=203.0.113.0/24; peer=203.0.113.7; peer=192.0.2.1": `wins over it: "203.0.113.0/24", "203.0.113.7".`,
		"peer=2001:db8:7::/48":                                  "an allowlist exempts, like 2001:db8:7::1/128",
		"path=export":                                           "does not begin with a slash",
		"user=a,b":                                              `block "a", "b"`,
		"user=${NAME}":                                          "envsubst",
		"user=bot-*":                                            "not a wildcard",
	} {
		var all [][]rules.Entry
		for block := range strings.SplitSeq(blocks, "; ") {
			var entries []rules.Entry
			for pair := range strings.FieldsSeq(block) {
				key, value, _ := strings.Cut(pair, "=")
				entries = append(entries, rules.Entry{Key: key, Value: value})
			}
			all = append(all, entries)
		}
		have := BlockDoubts(set, "shop", all)
		if len(have) != min(len(want), 1) || !strings.Contains(strings.Join(have, ""), want) {
			t.Errorf("%s: have %q, want %q", blocks, have, want)
		}
	}
}
