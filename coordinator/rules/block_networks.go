package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A network in a request is either one client, like the /64 of an IPv6 address, or a selector that chooses the rule for
// many clients. Envoy Gateway sends `masked_remote_address=0.0.0.0/0, remote_address=192.0.2.4` for a limit on each
// address. The block of one address must deny the first kind, and never the second.

// The shortest prefixes that can stand for one client.
const widestIPv4Client, widestIPv6Client = 24, 48

// isOneHost reports whether a network is an IPv4 address, or at most the /64 of an IPv6 address.
func isOneHost(network normal.Network) bool {
	return network.IsSingleIP() || network.Bits() >= normal.IPv6Bits
}

// clientIn returns the address that Envoy has masked to get the network of an entry, if the descriptor has it.
// Otherwise it returns the network.
func (s *blockSearch) clientIn(e Entry, network normal.Network) normal.Network {
	if e.Key != "masked_remote_address" || isOneHost(network) {
		return network
	}
	for _, other := range s.folded {
		if other.Key != "remote_address" {
			continue
		}
		if client, ok := normal.ParseNetwork(other.Value); ok && isOneHost(client) && network.Overlaps(client) {
			return client
		}
	}
	return network
}

// isSelector reports whether the network of an entry stands for many clients: it is too wide for one, or a rule has it
// as its value.
func (s *blockSearch) isSelector(e Entry, network normal.Network) bool {
	switch {
	case isOneHost(network):
		return false
	case network.Bits() < widestIPv4Client, network.Addr().Is6() && network.Bits() < widestIPv6Client:
		return true
	}
	return s.root != nil && s.root.leadsTo(e, s.folded)
}

// leadsTo reports whether some entries, in any order, lead from n to a descriptor with exactly the wanted value.
func (n *node) leadsTo(wanted Entry, entries []Entry) bool {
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

// unmapped returns the IPv4 network that one like ::ffff:192.0.2.0/120 names, and any other as it is.
func unmapped(network normal.Network) normal.Network {
	const mappingBits = 96
	if network.Addr().Is4In6() {
		network, _ = network.Addr().Unmap().Prefix(network.Bits() - mappingBits) // a shorter prefix masks the mapping
	}
	return network
}

// withUnmapped returns a copy of entries in which mapped networks are written as IPv4, as their clients count.
func withUnmapped(entries []Entry) []Entry {
	entries = slices.Clone(entries)
	for i, e := range entries {
		if network, ok := normal.ParseNetwork(e.Value); ok && unmapped(network) != network {
			entries[i].Value = unmapped(network).String()
		}
	}
	return entries
}
