package rules

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Envoy sends a client's single address, but an IPv6 client usually controls a whole /64. So `remote_address` is
// counted in the normal form of client:ip, even if it has no source. The address itself still chooses the rule, so that
// an exemption for one address does not grow to its network:
//
//	request            rule                      counted as
//	2001:db8::5        no value                  2001:db8::/64
//	2001:db8::5        range: 2001:db8::/32      2001:db8::/64@2001:db8::/32
//	2001:db8::5        value: 2001:db8::5        2001:db8::5
//	::ffff:192.0.2.7   no value                  192.0.2.7
//
// Resolve chooses the rule, and Grouped then replaces the address by its network.

// remoteAddressKey is the key under which Envoy sends the address of a client.
const remoteAddressKey = "remote_address"

// isIPv6Client reports whether an entry looks like Envoy's for an IPv6 client.
func isIPv6Client(e Entry) bool { return e.Key == remoteAddressKey && strings.Contains(e.Value, ":") }

// noteAddresses records whether a child of n has a value that an address can match without being equal to it.
func (s *Set) noteAddresses(n *node) {
	for _, c := range n.byKey[remoteAddressKey] {
		if c.pieces == nil && strings.ContainsAny(c.value, ":/") {
			n.hasNetworks = true
			s.hasNetworks = true
		}
	}
}

// respelledClient rewrites a `remote_address` without a source to the form of the child that matches it in any
// spelling, or has its network as the value. ok is false if that child wants addresses as they are sent.
func (n *node) respelledClient(e Entry) (respelled Entry, ok bool) {
	if isIPv6Client(e) && n.pattern(e) == nil {
		e.Value = normal.Address.Of(e.Value, 128)
	}
	if (n.hasNetworks || n.hasRanges) && n.exact[e] == nil {
		e = n.spellings().networks[e.Key].respelled(n, e, false)
	}
	c := n.child(e)
	return e, c != nil && !c.asEnvoyproxy
}

// Grouped takes the result of Resolve, and replaces an IPv6 `remote_address` without a source by its network of
// ipv6Bits, unless its rule names that address alone or has the dialect envoyproxy. It never modifies the input, and
// allocates only for IPv6.
func (s *Set) Grouped(domain string, resolved []Entry, sources []Source, ipv6Bits int) []Entry {
	if !slices.ContainsFunc(resolved, isIPv6Client) || formOf(sources, remoteAddressKey, normal.Path) != 0 {
		return resolved
	}
	if !s.HasDomain(domain) {
		return resolved
	}
	root := s.domains[domain]
	grouped := slices.Clone(resolved)
	n := root
	for i, e := range resolved {
		parent := n
		if parent != nil {
			n = parent.child(e)
		}
		switch {
		case !isIPv6Client(e):
		case n != nil:
			grouped[i] = n.grouped(e, ipv6Bits)
		case root.unmatched.dialect != DialectEnvoyproxy: // an override needs no rule
			grouped[i].Value = normal.Address.Of(e.Value, ipv6Bits)
		}
	}
	return grouped
}

// grouped returns the network of an address that matches n, if that matches n too and n is for several addresses.
func (n *node) grouped(e Entry, ipv6Bits int) Entry {
	if n.asEnvoyproxy || !n.open() {
		return e
	}
	address, suffix := e.Value, ""
	if n.ranged {
		if network, _ := n.network(); network.IsSingleIP() {
			return e
		}
		suffix = n.value[len("*"):]
		address = strings.TrimSuffix(address, suffix)
	}
	client := Entry{e.Key, normal.Address.Of(address, ipv6Bits) + suffix}
	if n.parent.child(client) != n {
		return e
	}
	return client
}

// AsClient returns an operator's entries, in any order, with an IPv6 `remote_address` replaced by the network under
// which agents count it by default. A value with a prefix length, even /128, stays.
func (s *Set) AsClient(domain string, typed []Entry) []Entry {
	i := slices.IndexFunc(typed, isIPv6Client)
	if i < 0 || strings.Contains(typed[i].Value, "/") {
		return typed
	}
	entries := slices.Clone(typed)
	s.Arrange(domain, entries)
	client := s.clientEntries(domain, entries, nil, normal.IPv6Bits)
	if slices.Equal(client, entries) {
		return typed
	}
	return client
}

// clientEntries returns arranged entries with the addresses that Grouped replaces, and all else unresolved.
func (s *Set) clientEntries(domain string, entries []Entry, sources []Source, ipv6Bits int) []Entry {
	if !slices.ContainsFunc(entries, isIPv6Client) {
		return entries
	}
	resolved := s.Resolve(domain, entries, sources)
	client := slices.Clone(entries)
	for i, e := range s.Grouped(domain, resolved, sources, ipv6Bits) {
		if e != resolved[i] {
			client[i].Value = withoutRange(e.Value)
		}
	}
	return client
}
