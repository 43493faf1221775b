package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/quoratetest"
)

const banRules = `
domain: shop
enforcement: local_first
descriptors:
- key: ip
  rate_limit: &limit
    {unit: hour, requests_per_unit: 1, quota: {ban: {denials_per_second: 1, after: 1s, within: 1m, for: 1h}}}
- {key: hashed_ip, hash_value: true, rate_limit: *limit}
- {key: requests, value: free, descriptors: [{key: org, rate_limit: *limit}]}
- key: tokens
  value: free
  descriptors:
  - key: org
    rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: local_first}}
`

// startBanningShop starts a cluster, and repeats each query until its client is banned.
func startBanningShop(t *testing.T, queries ...string) shop {
	t.Helper()
	t.Parallel()
	cfg := quoratetest.Config{Rules: banRules, Regions: []quoratetest.RegionConfig{{Name: "eu"}}}
	c, err := quoratetest.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	s := shop{c, t}
	s.await("the bans", func() bool {
		queries = slices.DeleteFunc(queries, s.isBanned)
		return len(queries) == 0
	})
	return s
}

func (s shop) isBanned(query string) bool {
	return strings.Contains(s.get(s.Region("eu").URL+"/v1/check?domain=shop&"+query), "Reason:[blocked]")
}

func TestABannedAddressIsLiftedOrNamedHoweverItIsTyped(t *testing.T) {
	queries := []string{"hashed_ip=192.0.2.2", "hashed_ip=2001:db8::/64"}
	for _, address := range []string{"::ffff:198.51.100.7", "2001:db8:0:700::/56", "0.0.0.0/0"} {
		queries = append(queries, "ip="+url.QueryEscape(address))
	}
	for i := range 8 {
		queries = append(queries, fmt.Sprint("ip=192.0.2.", 1+i))
	}
	s := startBanningShop(t, queries...)
	s.expectOutput("unblock --domain shop ip=203.0.113.1", 1, "not blocked")
	s.expectOutput("unblock --domain shop ip=0.0.0.0/0", 0, "only partly lifted (9 bans still in effect)", "ip=192.0.2.8")
	s.expectOutput("explain --domain shop ip=198.51.100.7", 0, "::ffff:198.51.100.7 is banned by the rule")
	s.expectOutput("unblock --domain shop ip=198.51.100.7", 0, "unblocked (1 ban lifted)")
	s.expectOutput("unblock --domain shop ip=2001:db8:0:7ff::9", 0, "unblocked (1 ban lifted)")
	if have := s.expectOutput("blocks --domain shop ip=192.0.2.1-192.0.2.6", 0, "KEY"); strings.Count(have, "ip=") != 6 {
		t.Errorf("want six bans:\n%s", have)
	}
	s.expectOutput("unblock --domain shop ip=192.0.2.0/24 --dry-run", 0, "would be unblocked (8 bans lifted)")
	s.expectOutput("unblock --domain shop ip=192.0.2.1-192.0.2.6", 0, "unblocked (6 bans lifted)")
	s.expectOutput("unblock --domain shop ip=192.0.2.0/24", 0, "unblocked (2 bans lifted)")
	s.expectOutput("unblock --domain shop hashed_ip=2001:db8::/64", 0, "unblocked (1 ban lifted)")
	s.expectOutput("unblock --domain shop hashed_ip=192.0.2.1-192.0.2.6", 1, "nothing was lifted", "addresses are hashed")
	s.expectOutput("unblock --domain shop hashed_ip=192.0.2.2", 0, "unblocked")
	s.expectOutput("blocks -o json", 0, `"blocks": []`)
	s.await("the agent follows", func() bool { return !s.isBanned("ip=192.0.2.3&hits=0") })
}

func TestABanWithFurtherKeysIsNamedUntilTheBansOfItsRuleAreLifted(t *testing.T) {
	s := startBanningShop(t, "requests=free&org=acme", "requests=free&org=bolt", "ip=192.0.2.1")
	const ban = "org=acme, requests=free"
	s.expectOutput("blocks --domain shop org=acme", 0, ban)
	for _, query := range []string{"keys[org]=acme", "keys=org%3Dacme"} {
		have := s.get(s.APIURL + "/v1/blocks?domain=shop&" + query)
		if !strings.Contains(have, ban) || strings.Contains(have, "bolt") {
			t.Errorf("%s: have %s", query, have)
		}
	}
	s.expectOutput("unblock --domain shop org=acme", 1, "nothing was lifted", ban)
	for _, command := range []string{
		"explain tokens=free org=acme",
		"limits reset tokens=free org=acme",
		"limits set requests=free org=acme 100/hour --for 1h",
		"customers set tokens=free org=acme --limit 500",
	} {
		s.expectOutput(command+" --domain shop", 0, "warning: "+ban+" stays banned until")
	}
	file := filepath.Join(t.TempDir(), "shop.yaml")
	const exemption = "- {key: ip, value: 192.0.2.1, rate_limit: {unlimited: true}}\n"
	if err := os.WriteFile(file, []byte(banRules+exemption), 0o600); err != nil {
		t.Fatal(err)
	}
	s.expectOutput("rules apply --yes "+file, 0, "new rules do not lift bans", "ip=192.0.2.1", "--rule shop/ip")

	s.expectOutput("block --domain shop requests=free org=mal", 0, "blocked")
	s.expectOutput("unblock --domain shop --rule shop/ip ip=192.0.2.1", 2, "without keys")
	s.expectOutput("unblock --domain shop --rule shop/org", 1, "has no bans", "rule shop/requests=free|org")
	s.expectOutput("unblock --domain shop --rule ip --dry-run", 0, "would be lifted (1 ban)")
	s.expectOutput("unblock --domain shop --rule shop/requests=free|org", 0, "lifted (2 bans)", "still has `ban`")
	if have := s.expectOutput("blocks", 0, "ip=192.0.2.1", "org=mal"); strings.Count(have, "org=") != 1 {
		t.Errorf("bans of the rule stay:\n%s", have)
	}
	s.await("a new ban", func() bool {
		s.isBanned("requests=free&org=bolt")
		return strings.Contains(s.expectOutput("blocks", 0, "KEY"), "bolt")
	})
}

func TestUsageFindsACustomerWithoutTheirPlan(t *testing.T) {
	s := startBanningShop(t)
	s.await("usage", func() bool {
		s.get(s.Region("eu").URL + "/v1/check?domain=shop&tokens=free&org=acme")
		_, all, _ := s.run("usage", "--domain", "shop")
		return strings.Contains(all, "acme")
	})
	s.expectOutput("usage --domain shop org=acme", 0, "tokens=free", "the accounts that include them")
	s.expectOutput("usage --domain shop org=nobody", 2, "budget")
}
