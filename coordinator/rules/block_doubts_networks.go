package rules

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// riskyNetworks lists the kinds of network that are often blocked by mistake. The first match wins.
var riskyNetworks = []struct {
	has     func(normal.Network) bool
	warning string
}{
	{overlapsAny("127.0.0.0/8", "::1"), "loopback addresses, which a local proxy or a health check may use"},
	{
		overlapsAny("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "fc00::/7",
			"fe80::/10"),
		"private addresses, which your own machines or proxies may use",
	},
	{isVeryWide, "very wide networks"},
}

// overlapsAny returns a predicate for networks that overlap one of the given CIDRs. Very wide supernets are excluded,
// because they have their own warning.
func overlapsAny(cidrs ...string) func(normal.Network) bool {
	var known []normal.Network
	for _, text := range cidrs {
		network, _ := normal.ParseNetwork(text)
		known = append(known, network)
	}
	return func(network normal.Network) bool {
		i := slices.IndexFunc(known, network.Overlaps)
		return i >= 0 && (network.Bits() >= known[i].Bits() || !isVeryWide(network))
	}
}

// isVeryWide reports whether a network is larger than almost any ISP's allocation.
func isVeryWide(network normal.Network) bool {
	const ipv4Bits, ipv6Bits = 8, 19
	return network.Bits() <= ipv4Bits || network.Addr().Is6() && network.Bits() <= ipv6Bits
}

// networkWarnings returns one warning per kind of risky network in the blocks, listing the widest networks first.
func networkWarnings(blocks [][]Entry) (warnings []string) {
	unreported := map[normal.Network]bool{}
	for _, entries := range blocks {
		for _, e := range entries {
			if network, ok := normal.ParseNetwork(e.Value); ok {
				unreported[unmapped(network)] = true
			}
		}
	}
	sorted := slices.SortedFunc(maps.Keys(unreported), widestFirst)
	for _, kind := range riskyNetworks {
		var names []string
		for _, network := range sorted {
			if unreported[network] && kind.has(network) {
				unreported[network] = false
				names = append(names, normal.Address.Of(network.String(), network.Addr().BitLen()))
			}
		}
		if len(names) > 0 {
			warnings = append(warnings, "this blocks "+kind.warning+": "+formatList(names)+". Unblock any that were unintended")
		}
	}
	return warnings
}

func widestFirst(a, b normal.Network) int {
	if a.Bits() != b.Bits() {
		return a.Bits() - b.Bits()
	}
	return compareNetworks(a, b)
}
