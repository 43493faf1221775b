package rules

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// riskyNetworks are the kinds of network whose block often denies more than was meant. The first that fits counts.
var riskyNetworks = []struct {
	has     func(normal.Network) bool
	warning string
}{
	{partOf("127.0.0.0/8", "::1"), "loopback addresses, which a local proxy or a health check may use"},
	{
		partOf("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "fc00::/7", "fe80::/10"),
		"private addresses, which your own machines or proxies may use",
	},
	{isVeryWide, "very wide networks"},
}

// partOf returns a test for networks that overlap one of these, and are not very wide beyond it.
func partOf(texts ...string) func(normal.Network) bool {
	var known []normal.Network
	for _, text := range texts {
		network, _ := normal.ParseNetwork(text)
		known = append(known, network)
	}
	return func(network normal.Network) bool {
		i := slices.IndexFunc(known, network.Overlaps)
		return i >= 0 && (network.Bits() >= known[i].Bits() || !isVeryWide(network))
	}
}

// isVeryWide reports whether a network is larger than nearly any provider's.
func isVeryWide(network normal.Network) bool {
	const ipv4Bits, ipv6Bits = 8, 19
	return network.Bits() <= ipv4Bits || network.Addr().Is6() && network.Bits() <= ipv6Bits
}

// doubtNetworks names the risky networks in some blocks: one warning for each kind, with the widest first.
func doubtNetworks(blocks [][]Entry) (doubts []string) {
	left := map[normal.Network]bool{}
	for _, entries := range blocks {
		for _, e := range entries {
			if network, ok := normal.ParseNetwork(e.Value); ok {
				left[unmapped(network)] = true
			}
		}
	}
	sorted := slices.SortedFunc(maps.Keys(left), widestFirst)
	for _, kind := range riskyNetworks {
		var names []string
		for _, network := range sorted {
			if left[network] && kind.has(network) {
				left[network] = false
				names = append(names, normal.Address.Of(network.String(), network.Addr().BitLen()))
			}
		}
		if len(names) > 0 {
			doubts = append(doubts, "this blocks "+kind.warning+": "+someOf(names)+". Unblock any that were unintended")
		}
	}
	return doubts
}

func widestFirst(a, b normal.Network) int {
	if a.Bits() != b.Bits() {
		return a.Bits() - b.Bits()
	}
	return compareNetworks(a, b)
}
