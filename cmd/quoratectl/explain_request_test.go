package main

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

const liftingRules = `
domain: shop
enforcement: local_first
descriptors:
- key: anonymous
  descriptors:
  - {key: remote_address, rate_limit: {name: anonymous, unit: hour, requests_per_unit: 1}}
- {key: included, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}
- {key: with_extra, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 2}}
- {key: remote_address, rate_limit: {unit: hour, requests_per_unit: 100}}
`

const allowlist = `
- {key: remote_address, range: 192.0.2.0/27, rate_limit: &lifts {unlimited: true, replaces: [{name: anonymous}]}}
- {key: remote_address, value: 203.0.113.0/24, dialect: envoyproxy, rate_limit: *lifts}
`

func TestExplainJudgesARequestAsAWhole(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, liftingRules)
	prints := func(args, pattern string) {
		t.Helper()
		s.eventually(args, pattern, func() string {
			_, out, _ := s.run(strings.Fields("explain --domain shop " + args)...)
			if regexp.MustCompile(pattern).MatchString(out) {
				return pattern
			}
			return out
		})
	}
	query := func(ip string) string {
		return "anonymous=true&remote_address=" + ip + "&descriptor=remote_address%3D" + ip
	}
	keys := func(ip string) string {
		return "anonymous=true remote_address=" + ip + " --descriptor remote_address=" + ip
	}
	const crawler, office, stranger = "192.0.2.7", "203.0.113.7", "198.51.100.9"
	const time = `\d{4}-\d\d-\d\dT[\d:]{8}Z`

	prints(keys(crawler), `\nNo denial is recorded. The leader's records of denials are complete since `+time+`\.\n$`)
	for _, ip := range []string{crawler, office, stranger} {
		s.check("us", query(ip), http.StatusOK)
		s.check("us", query(ip), http.StatusTooManyRequests)
	}
	if err := s.SetRules(t.Context(), liftingRules+allowlist); err != nil {
		t.Fatal(err)
	}
	prints(keys(crawler), `^Admitted: the rule shop/remote_address=\S*192.0.2.0/27 is unlimited\.\n(?s:.*)`+
		`\n\[anonymous=true, remote_address=192.0.2.7\] Lifted by the rule \S+/27: the limit of 1 per hour(?s:.*)`+
		`\nlifted +by the rule(?s:.*)\nFIRST DENIED +LAST DENIED.*\n`+time+`  `+time+` +us .* 1\n.* complete since`)
	prints(keys(crawler)+" -o json", `(?s)"lifted_by": "shop/remote_address=.*"verdicts".*"denies".*`+
		`"request_verdicts": \[[^]]*"region": "us",\s+"outcome": "admits"`)
	prints(keys(office), `^Admitted.* is unlimited\.\nThis holds for values from sources like client:ip`)
	prints(keys(stranger), `^Denied.*: the limit of 1 per hour \(rule shop/anonymous\|remote_address\) is used up`)
	prints("anonymous=true remote_address="+crawler, `^Denied.*\nAnother rule can lift this limit.* or one of 1 more\.`)

	const both, bothKeys = "included=ann&descriptor=with_extra%3Dann", "included=ann --descriptor with_extra=ann"
	s.check("us", both, http.StatusOK)
	prints(bothKeys, `^Admitted: within (?s:.*)\[included=ann\] Lifted.* shop/with_extra:`)
	s.check("us", both, http.StatusOK)
	prints(bothKeys, `^Denied.* \(rule shop/with_extra\) is used up`)
}

func TestExplainJudgesQuotaGroups(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, `
domain: shop
enforcement: local_first
descriptors:
- key: backend_name
  value: east
  quota_mode: true
  rate_limit: &large {unit: hour, requests_per_unit: 100}
  descriptors:
  - {key: tenant, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}
  - {key: staff, quota_mode: true, rate_limit: {unlimited: true}}
- {key: backend_name, value: west, quota_mode: true, rate_limit: *large}
`)
	s.check("us", "backend_name=east&tenant=acme", http.StatusOK)
	const tenant = "backend_name=east tenant=acme"
	const east = tenant + " --descriptor backend_name=east"
	for args, pattern := range map[string]string{
		tenant: `^Denied.*\nAnother rule can lift this limit.* matches the rule shop/backend_name=west\.`,
		east:   `^Denied.* \(rule shop/backend_name=east\|tenant\) is used up`,
		east + " --descriptor backend_name=west": `^Admitted(?s:.*)` +
			`tenant=acme\] Lifted.* by the rule shop/backend_name=west:`,
	} {
		s.eventually(args, pattern, func() string {
			_, out, problem := s.run(strings.Fields("explain --domain shop " + args)...)
			if regexp.MustCompile(pattern).MatchString(out) {
				return pattern
			}
			return out + problem
		})
	}
}

func TestExplainSaysThatEnvoysValueMatchesNoRule(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, `
domain: shop
enforcement: local_first
descriptors:
- {key: path, value: /login, rate_limit: &five {unit: hour, requests_per_unit: 5}}
- {key: path, value: /search, rate_limit: &budget {unit: month, requests_per_unit: 5}}
- {key: path, value: /export*, rate_limit: *budget}
- {key: plan, ignore_case: true, value: free, descriptors: [{key: path, value: /search, rate_limit: *budget}]}
- {key: ip, range: 192.0.2.0/24, rate_limit: *five}
- {key: ip, value: 198.51.100.0/24, rate_limit: *five}
- {key: masked_remote_address, value: "2001:db8::/64", rate_limit: *five}
`)
	for args, isUnmatched := range map[string]bool{
		"path=/search?q=1":                         true,
		"path=/search/":                            true,
		"path=/search?q=1 plan=free":               true,
		"ip=192.0.2.7 --descriptor path=/search?q": true,
		"ip=198.51.100.7":                          true,
		"path=/search":                             false,
		"path=/login?next=1":                       false,
		"path=/export?all=1":                       false,
		"path=/search plan=FREE":                   false,
		"ip=192.0.2.7":                             false,
		"masked_remote_address=2001:db8::5":        false,
		"path=/other?q=1":                          false,
	} {
		_, out, notes := s.run(strings.Fields("explain --domain shop " + args)...)
		if strings.Contains(out, "with its query: then no rule matches.\n") != isUnmatched ||
			strings.Contains(notes, "unless it is from Envoy") != isUnmatched {
			t.Errorf("%s: have %s%s; want a note on Envoy: %t", args, notes, out, isUnmatched)
		}
	}
}
