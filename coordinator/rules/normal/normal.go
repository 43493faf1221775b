// Package normal normalizes paths, hosts and IP addresses, so that a client cannot evade a limit by writing them
// differently.
//
// It is shared by the agent's sources, the middleware, rules, commands and log replay. Of the values from Envoy and
// literal values, only those of remote_address are normalized.
package normal

import (
	"net/netip"
	"net/url"
	"path"
	"strings"
)

// Form is a kind of normalization. The zero Form leaves values unchanged.
type Form uint8

// The forms.
const (
	_ Form = iota
	// Path is an unescaped path with no query, dot segments, repeated slashes or trailing slash.
	Path
	// Host is a lowercase host name with no port or trailing dot.
	Host
	// Address is an IPv4 address, or the network of an IPv6 address.
	Address
	// Directory is the Path of a request that was sent with a trailing slash. The value has none, so that /docs and
	// /docs/ share a counter, but the pattern /docs/* still matches it.
	Directory
)

// IPv6Bits is the default prefix length for IPv6 clients, which usually control an entire /64.
const IPv6Bits = 64

// Of normalizes a value, or returns it unchanged if it does not parse. IPv6 addresses are masked to ipv6Bits.
func (f Form) Of(value string, ipv6Bits int) string {
	switch f {
	case Path, Directory:
		if p, err := OfTarget(value); err == nil {
			return p
		}
	case Host:
		return normalizeHost(value)
	case Address:
		if addr, ok := ParseAddress(value); ok {
			return OfAddress(addr, 32, ipv6Bits)
		}
		if network, ok := ParseNetwork(value); ok {
			return formatNetwork(network)
		}
	}
	return value
}

// For returns the form of one value, before it is normalized: Directory for a Path with a trailing slash, or else f.
func (f Form) For(value string) Form {
	if f != Path {
		return f
	}
	decoded, err := decodedPath(value)
	if err != nil {
		return f
	}
	return FormOfPath(decoded)
}

// FormOfPath returns Directory if an unescaped path ends with a slash, and Path otherwise. A final dot segment counts
// as a slash, because /a/. and /a/b/.. resolve to /a/ (RFC 3986, section 5.2.4).
func FormOfPath(decoded string) Form {
	if _, last := path.Split(decoded); last == "" || last == "." || last == ".." {
		return Directory
	}
	return Path
}

// OfTarget returns the normalized path of an HTTP request target, like /a%20b/?c or http://host/a.
func OfTarget(target string) (string, error) {
	decoded, err := decodedPath(target)
	if err != nil {
		return "", err
	}
	return OfPath(decoded), nil
}

func decodedPath(target string) (string, error) {
	target, _, _ = strings.Cut(target, "#") // some clients send a fragment, and applications ignore it
	u, err := url.ParseRequestURI(target)
	if err != nil {
		return "", err
	}
	return u.Path, nil
}

// OfPath normalizes a path that is already unescaped.
func OfPath(decoded string) string { return path.Clean("/" + decoded) }

func normalizeHost(value string) string {
	if strings.Count(value, ":") < 2 || value[0] == '[' { // an IPv6 address without brackets has no port
		value = (&url.URL{Host: value}).Hostname()
	}
	return strings.TrimSuffix(strings.ToLower(value), ".")
}

// NAT64 embeds the client's IPv4 address in these prefixes: in the last 32 bits for the well-known prefix (RFC 6052),
// and at an operator-defined position for the local-use prefix (RFC 8215).
var (
	nat64      = netip.MustParsePrefix("64:ff9b::/96")
	localNAT64 = netip.MustParsePrefix("64:ff9b:1::/48")
)

// OfAddress formats a client's IP address, masked to the given prefix length.
func OfAddress(addr netip.Addr, ipv4Bits, ipv6Bits int) string {
	addr = clientAddr(addr)
	bits := ipv6Bits
	switch {
	case addr.Is4():
		bits = ipv4Bits
	case localNAT64.Contains(addr):
		bits = addr.BitLen()
	}
	return formatNetwork(netip.PrefixFrom(addr, bits).Masked())
}

// clientAddr returns the IPv4 address embedded in addr, or else addr without its zone.
func clientAddr(addr netip.Addr) netip.Addr {
	addr = addr.WithZone("").Unmap()
	if nat64.Contains(addr) {
		b := addr.As16()
		return netip.AddrFrom4([4]byte(b[12:]))
	}
	return addr
}

func formatNetwork(network netip.Prefix) string {
	if network.IsSingleIP() {
		return network.Addr().String()
	}
	return network.String()
}

// ParseAddress parses an IP address with an optional port, in the formats that proxies use. It strips the zone and
// converts IPv4-mapped addresses to IPv4.
func ParseAddress(value string) (netip.Addr, bool) {
	addr, err := netip.ParseAddr(value)
	if err != nil {
		if bare, ok := strings.CutPrefix(value, "["); ok && strings.HasSuffix(bare, "]") {
			addr, err = netip.ParseAddr(strings.TrimSuffix(bare, "]"))
			if err != nil || !addr.Is6() {
				return netip.Addr{}, false
			}
		} else {
			addrPort, err := netip.ParseAddrPort(value)
			if err != nil {
				return netip.Addr{}, false
			}
			addr = addrPort.Addr()
		}
	}
	return addr.WithZone("").Unmap(), true
}

// Network is an IP prefix. The alias is for packages that are not allowed to import net.
type Network = netip.Prefix

// ParseNetwork parses a CIDR like 10.9.0.0/16, or an IP address as a single-host network.
func ParseNetwork(value string) (Network, bool) {
	if !strings.ContainsAny(value, ".:") {
		return netip.Prefix{}, false // avoid allocating an error
	}
	if strings.Contains(value, "/") {
		network, err := netip.ParsePrefix(value)
		return network.Masked(), err == nil
	}
	addr, ok := ParseAddress(value)
	addr = clientAddr(addr)
	return netip.PrefixFrom(addr, addr.BitLen()), ok
}

// Unmapped converts an IPv4-mapped network like ::ffff:192.0.2.0/120 to IPv4. Other networks are returned unchanged.
func Unmapped(network Network) Network {
	const mappingBits = 96
	if network.Addr().Is4In6() {
		network, _ = network.Addr().Unmap().Prefix(network.Bits() - mappingBits) // a shorter prefix masks the mapping
	}
	return network
}
