package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A network in a request is either one client, like the /64 of an IPv6 address, or a selector that chooses the rule for
// many clients. Envoy Gateway sends `masked_remote_address=0.0.0.0/0, remote_address=192.0.2.4` for a limit on each
// address. The block of one address must deny the first kind, and never the second.

// The shortest prefixes that can identify a single client.
const widestIPv4Client, widestIPv6Client = 24, 48

// isSingleHost reports whether a network is an IPv4 address, or at most the /64 of an IPv6 address.
func isSingleHost(network normal.Network) bool {
	return network.IsSingleIP() || network.Bits() >= normal.IPv6Bits
}

// clientIn returns the client IP address that Envoy masked to produce network, if the descriptor contains it. Otherwise
// it returns network.
func (s *blockSearch) clientIn(e Entry, network normal.Network) normal.Network {
	if e.Key != "masked_remote_address" || isSingleHost(network) {
		return network
	}
	for _, other := range s.folded {
		if other.Key != "remote_address" {
			continue
		}
		if client, ok := normal.ParseNetwork(other.Value); ok && isSingleHost(client) && network.Overlaps(client) {
			return client
		}
	}
	return network
}

// isSelector reports whether an entry's network covers many clients: either it is too wide for one, or a rule matches
// on it.
func (s *blockSearch) isSelector(e Entry, network normal.Network) bool {
	switch {
	case isSingleHost(network):
		return false
	case network.Bits() < widestIPv4Client, network.Addr().Is6() && network.Bits() < widestIPv6Client:
		return true
	}
	return s.root != nil && s.root.canReach(e, s.folded)
}

// canReach reports whether a descriptor that equals wanted is reachable from n by following entries in any order.
func (n *node) canReach(wanted Entry, entries []Entry) bool {
	reached := append(make([]*node, 0, MaxDepth), n)
	for i := 0; i < len(reached); i++ {
		if reached[i].exact[wanted] != nil {
			return true
		}
		for _, e := range entries {
			if c := reached[i].child(e); c != nil && !slices.Contains(reached, c) {
				reached = append(reached, c)
			}
		}
	}
	return false
}

// unmapped converts an IPv4-mapped network like ::ffff:192.0.2.0/120 to IPv4. Other networks are returned unchanged.
func unmapped(network normal.Network) normal.Network {
	const mappingBits = 96
	if network.Addr().Is4In6() {
		network, _ = network.Addr().Unmap().Prefix(network.Bits() - mappingBits) // a shorter prefix masks the mapping
	}
	return network
}

// withUnmapped returns a copy of entries with IPv4-mapped networks converted to IPv4, which is how clients are keyed.
func withUnmapped(entries []Entry) []Entry {
	entries = slices.Clone(entries)
	for i, e := range entries {
		if network, ok := normal.ParseNetwork(e.Value); ok && unmapped(network) != network {
			entries[i].Value = unmapped(network).String()
		}
	}
	return entries
}
