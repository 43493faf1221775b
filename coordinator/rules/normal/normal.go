// Package normal gives paths, hosts and addresses one spelling each, so that a client cannot count as several.
//
// The agent's sources, the middleware, rules, commands and replayed logs all use it. A value from Envoy and a literal
// value are never changed.
package normal

import (
	"net/netip"
	"net/url"
	"path"
	"strings"
)

// Form says which normal form a value has. The zero Form is that of a value which counts as it is written.
type Form uint8

// The forms.
const (
	_ Form = iota
	// Path is a path without query, escapes, dot segments, double slashes and final slash.
	Path
	// Host is a host in lower case, without port and final dot.
	Host
	// Address is an IPv4 address, or the network of an IPv6 address.
	Address
)

// IPv6Bits is how many bits of an IPv6 address count by default. A client can use all addresses of such a network.
const IPv6Bits = 64

// Of returns a value in this form, or the value itself if it is no such thing. Of an IPv6 address it keeps ipv6Bits.
func (f Form) Of(value string, ipv6Bits int) string {
	switch f {
	case Path:
		if p, err := OfTarget(value); err == nil {
			return p
		}
	case Host:
		return host(value)
	case Address:
		if addr, ok := ParseAddress(value); ok {
			return OfAddress(addr, 32, ipv6Bits)
		}
		if network, ok := ParseNetwork(value); ok {
			return text(network)
		}
	}
	return value
}

// OfTarget returns the Path of the target of a request, like /a%20b/?c or http://host/a.
func OfTarget(target string) (string, error) {
	target, _, _ = strings.Cut(target, "#") // some clients send a fragment, and applications ignore it
	u, err := url.ParseRequestURI(target)
	if err != nil {
		return "", err
	}
	return OfPath(u.Path), nil
}

// OfPath returns the Path of a path whose escapes are decoded already.
func OfPath(decoded string) string { return path.Clean("/" + decoded) }

func host(value string) string {
	if strings.Count(value, ":") < 2 || value[0] == '[' { // an IPv6 address without brackets has no port
		value = (&url.URL{Host: value}).Hostname()
	}
	return strings.TrimSuffix(strings.ToLower(value), ".")
}

// A translator (NAT64) writes the IPv4 address of a client into an address of these networks. In the first it is the
// last 32 bits (RFC 6052). In the second the operator chooses the place (RFC 8215).
var (
	nat64      = netip.MustParsePrefix("64:ff9b::/96")
	localNAT64 = netip.MustParsePrefix("64:ff9b:1::/48")
)

// OfAddress returns the Address of a client: all of it, or its network with so many bits.
func OfAddress(addr netip.Addr, ipv4Bits, ipv6Bits int) string {
	addr, bits := client(addr), ipv6Bits
	switch {
	case addr.Is4():
		bits = ipv4Bits
	case localNAT64.Contains(addr):
		bits = addr.BitLen()
	}
	return text(netip.PrefixFrom(addr, bits).Masked())
}

// client returns the IPv4 address that an IPv6 address stands for, or else the address without its zone.
func client(addr netip.Addr) netip.Addr {
	if addr = addr.WithZone("").Unmap(); nat64.Contains(addr) {
		b := addr.As16()
		return netip.AddrFrom4([4]byte(b[12:]))
	}
	return addr
}

func text(network netip.Prefix) string {
	if network.IsSingleIP() {
		return network.Addr().String()
	}
	return network.String()
}

// ParseAddress reads an address with or without a port, in the forms that proxies write. The result has no zone, and
// an IPv4 address that is mapped into IPv6 becomes IPv4.
func ParseAddress(value string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(value)
	if err != nil {
		if bare, ok := strings.CutPrefix(value, "["); ok && strings.HasSuffix(bare, "]") {
			addr, err = netip.ParseAddr(strings.TrimSuffix(bare, "]"))
			if err != nil || !addr.Is6() {
				return netip.Addr{}, false
			}
		} else {
			with, err := netip.ParseAddrPort(value)
			if err != nil {
				return netip.Addr{}, false
			}
			addr = with.Addr()
		}
	}
	return addr.WithZone("").Unmap(), true
}

// Network is a range of addresses. Under this name, packages that may not import net can use it.
type Network = netip.Prefix

// ParseNetwork reads a network like 10.9.0.0/16, or an address as the network that has nothing else.
func ParseNetwork(value string) (Network, bool) {
	if !strings.ContainsAny(value, ".:") {
		return netip.Prefix{}, false // without the memory for an error
	}
	if strings.Contains(value, "/") {
		network, err := netip.ParsePrefix(value)
		return network.Masked(), err == nil
	}
	addr, ok := ParseAddress(value)
	addr = client(addr)
	return netip.PrefixFrom(addr, addr.BitLen()), ok
}
