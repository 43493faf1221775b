package main

import "testing"

func TestAListOfAddressesBlocksThemOrIsRefused(t *testing.T) {
	s := startBlockingShop(t)
	eu := s.Region("eu").Agent
	s.expectOutput("block --domain shop --key ip -f "+s.file("deny 10.1.1.1;\ndeny all;"), 2,
		":2: `deny all;` denies everybody")
	s.expectOutput("blocks -o json", 0, `"blocks": []`)

	s.expectOutput("block --domain shop --key ip -f "+s.file("deny 10.1.1.1;"), 0, "ip=10.1.1.1: blocked")
	s.expectOutput("block --domain shop ip=10.1.1.4-10.1.1.8", 0, "ip=10.1.1.4/30 and 1 more: blocked")
	s.await("the blocks", func() bool { return s.blocked(eu, "ip", "10.1.1.1") && s.blocked(eu, "ip", "10.1.1.7") })
	if s.blocked(eu, "ip", "10.1.1.9") {
		t.Error("the address after the range is blocked")
	}
	s.expectOutput("unblock --domain shop ip=10.1.1.4-10.1.1.8", 0, "and 1 more: unblocked")

	s.expectOutput("block --domain shop --key ip -f "+s.file(`="10.2.2.1-9"`), 0, "looks like a range of addresses")
	s.expectOutput("unblock --domain shop ip=10.2.2.1-9", 0, "ip=10.2.2.1-9: unblocked")
}

func TestDenyRulesBlockExactlyTheirAddresses(t *testing.T) {
	s := startBlockingShop(t)
	eu := s.Region("eu").Agent
	apache := s.file("Order allow,deny\nDeny from 198.51.100.\nAllow from all\n")
	s.expectOutput("block --domain shop --key ip -f "+apache, 0, "ip=198.51.100.0/24: blocked")
	iptables := s.file("iptables -A INPUT -s 203.0.113.7 -p tcp --dport 443 -j DROP\n")
	s.expectOutput("block --domain shop --key ip -f "+iptables, 0, "denies only port 443", "ip=203.0.113.7: blocked")
	s.await("the blocks", func() bool {
		return s.blocked(eu, "ip", "198.51.100.77") && s.blocked(eu, "ip", "203.0.113.7")
	})
	if s.blocked(eu, "ip", "198.51.101.1") || s.blocked(eu, "ip", "203.0.113.8") {
		t.Error("a neighbour is blocked")
	}
}

func TestAFeedBlocksWhatItNamesAndNoMore(t *testing.T) {
	s := startBlockingShop(t)
	eu := s.Region("eu").Agent
	s.expectOutput("block --domain shop ip=198.51.100.4 --reason chargeback", 0, "blocked")
	for _, feed := range []string{"198.51.100.4", "198.51.100.4\n198.51.100.5"} {
		s.expectOutput("block --domain shop --key ip --for 1h --reason feed -f "+s.file(feed), 0,
			"are unchanged: ip=198.51.100.4\n")
		s.expectOutput("blocks --domain shop ip=198.51.100.4 -o json", 0, `"until": null`, `"reason": "chargeback"`)
	}

	feed := s.file("192.168.0.0/16\n127.0.0.0/8\n224.0.0.0/3\n::ffff:192.0.2.0/120")
	s.expectOutput("block --domain shop --key ip -f "+feed, 0, `"192.168.0.0/16"`, `"127.0.0.0/8"`, `"224.0.0.0/3"`)
	s.await("the mapped network", func() bool { return s.blocked(eu, "ip", "192.0.2.77") })
	if s.blocked(eu, "ip", "0.0.0.0/0") {
		t.Error("a gateway's selector is blocked")
	}
	s.expectOutput("unblock --domain shop ip=::ffff:192.0.2.0/120", 0, "ip=192.0.2.0/24: unblocked")
}
