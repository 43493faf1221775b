package main

import "testing"

func TestAListOfAddressesBlocksThemOrIsRefused(t *testing.T) {
	s := startBlockingShop(t)
	eu := s.Region("eu").Agent
	s.says("block --domain shop --key ip -f "+s.file("deny 10.1.1.1;\ndeny all;"), 2, ":2: `deny all;` is no address")
	s.says("blocks -o json", 0, `"blocks": []`)

	s.says("block --domain shop --key ip -f "+s.file("deny 10.1.1.1;"), 0, "ip=10.1.1.1: blocked")
	s.says("block --domain shop ip=10.1.1.4-10.1.1.8", 0, "ip=10.1.1.4/30 and 1 more: blocked")
	s.await("the blocks", func() bool { return s.blocked(eu, "ip", "10.1.1.1") && s.blocked(eu, "ip", "10.1.1.7") })
	if s.blocked(eu, "ip", "10.1.1.9") {
		t.Error("the address after the range is blocked")
	}
	s.says("unblock --domain shop ip=10.1.1.4-10.1.1.8", 0, "and 1 more: unblocked")

	s.says("block --domain shop --key ip -f "+s.file(`="10.2.2.1-9"`), 0, "looks like a range of addresses")
	s.says("unblock --domain shop ip=10.2.2.1-9", 0, "ip=10.2.2.1-9: unblocked")
}
