package normal

import (
	"fmt"
	"net/netip"
	"testing"

	"pgregory.net/rapid"
)

func TestRangesAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"10.1.2.3:443":                 "[10.1.2.3/32]",
		"10.1.2.4 – 10.1.2.8":          "[10.1.2.4/30 10.1.2.8/32]",
		"10.1.2.4-7":                   "[10.1.2.4/30]",
		"10.1.2.4..10.1.2.5":           "[10.1.2.4/31]",
		"fd00:: to fd00::ffff":         "[fd00::/112]",
		"0.0.0.0-255.255.255.255":      "[0.0.0.0/0]",
		"10.1.2.0/255.255.254.0":       "[10.1.2.0/23]",
		"10.1.0.0 netmask 255.255.0.0": "[10.1.0.0/16]",
		"10.1.2.0 0.0.0.127":           "[10.1.2.0/25]",
		"10.1.*":                       "[10.1.0.0/16]",
		"10.1.2.9-10.1.2.1":            "[]",
		"10.1.2.9-fd00::1":             "[]",
		"10.1.2.0 255.0.255.0":         "[]",
		"10.1.2.0 0.0.0.0":             "[]",
		"10.1.2.3 192.0.0.0":           "[]",
		"10.1.2.*.*":                   "[]",
		"10.*.2.3":                     "[]",
		"010.1.2.3":                    "[]",
		"bad-cafe":                     "[]",
	} {
		if have, ok := ParseRange(text); fmt.Sprint(have) != want || ok != (want != "[]") {
			t.Errorf("%s: have %v, %v; want %s", text, have, ok, want)
		}
	}
}

func TestARangeHasEachOfItsAddressesOnce(t *testing.T) {
	address := func(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}) }
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.IntRange(0, 600).Draw(t, "first")
		last := rapid.IntRange(first, 600).Draw(t, "last")
		networks, _ := ParseRange(fmt.Sprint(address(first), "-", address(last)))
		for n := range 1024 {
			have := 0
			for _, network := range networks {
				if network.Contains(address(n)) {
					have++
				}
			}
			if inside := first <= n && n <= last; have > 1 || inside != (have == 1) {
				t.Fatalf("%v has %v %d times", networks, address(n), have)
			}
		}
	})
}

func TestKeysThatNameAddresses(t *testing.T) {
	for key, want := range map[string]bool{
		"ip": true, "client_ip": true, "sourceIP": true, "remote_address": true, "X-Forwarded-For": true, "ipv6": true,
		"zip": false, "VIP": false, "membership": false, "address": false, "recipient": false,
	} {
		if IsAddressKey(key) != want {
			t.Errorf("%s: want %v", key, want)
		}
	}
}
