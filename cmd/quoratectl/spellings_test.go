package main

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestWhatIsStoredUnderAnySpellingCanBeListedRemovedAndErased(t *testing.T) {
	t.Parallel()
	s := startShopWithDocuments(t, quota.Source{Name: "shop", Text: customRateRules})
	const typed = "ip=2001:DB8::5/128"
	isGone := func(after string, keys ...string) {
		t.Helper()
		for _, key := range keys {
			if code, out, _ := s.run("customers", "get", "--domain", "shop", key); code == cli.OK {
				t.Errorf("after %s, %s has\n%s", after, key, out)
			}
		}
	}

	// A custom rate is listed once, and any of its keys removes all of them.
	for _, key := range []string{typed, "ip=2001:db8::5", "ip=2001:db8::/64"} {
		s.expect(cli.OK, "customers set --rate 100/minute "+typed, "from Envoy, this key is ip=2001:db8::5,")
		if have, want := s.rates(), typed+" 100/minute"; have != want {
			t.Errorf("have the list %q, want %q", have, want)
		}
		s.expect(cli.OK, "customers rm "+key, "was removed")
		isGone("customers rm "+key, typed, "ip=2001:db8::5", "ip=2001:db8::/64")
	}
	s.expect(cli.OK, "customers set --rate 100/minute "+typed, "is set")
	s.expect(cli.OK, "customers erase --yes "+typed, "limits 3")
	s.expect(cli.OK, "customers set --rate 100/minute ip=2001:db8::5", "is set")
	s.expect(cli.OK, "customers erase --yes "+typed, "limits 2")
	isGone("customers erase", typed, "ip=2001:db8::5", "ip=2001:db8::/64")

	// A limit under only the typed spelling, as earlier releases have stored it, misses the client behind Envoy.
	s.expect(cli.OK, "limits set --for 1h "+typed+" 5/minute", "three keys")
	s.expect(cli.OK, "limits rm ip=2001:db8::5", "the rule applies again")
	s.expect(cli.OK, "limits ls", "warning: shop, "+typed+": Envoy writes this address differently")
	s.expect(cli.OK, "limits rm "+typed, "the rule applies again")
	if _, out, _ := s.run("limits", "ls"); strings.Contains(out, "ip=") {
		t.Errorf("have\n%s", out)
	}
}
