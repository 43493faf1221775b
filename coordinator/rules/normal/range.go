package normal

import (
	"encoding/binary"
	"math/bits"
	"net/netip"
	"regexp"
	"strings"
)

var (
	fromTo   = regexp.MustCompile(`^([\da-fA-F:.]*[\da-fA-F:])(?:\s*(?:[-–—]|\.\.)\s*|\s+to\s+)([\da-fA-F:.]+)$`)
	withMask = regexp.MustCompile(`^([\d.]+)(?:\s*/\s*|\s+|\s+(?:net)?mask\s+)((?:\d+\.){3}\d+)$`)
	// withWildcards captures the octets before the wildcards.
	withWildcards = regexp.MustCompile(`^((?:\d+\.){1,3})\*(?:\.\*){0,2}$`)

	addressKey = regexp.MustCompile(`(?:^|[^A-Za-z])(?i:ips?|ipv[46]|ipaddr(?:ess)?|clientip|cidr)(?:$|[^A-Za-z])|` +
		`[a-z]I[Pp](?:$|[^a-z])|(?i:(?:remote|client|peer).?addr|forwarded.?for)`)
)

// IsAddressKey reports whether a key's name suggests IP address values, like ip or remote_address.
func IsAddressKey(key string) bool { return addressKey.MatchString(key) }

// ParseRange parses an IP address range, and returns the fewest networks that cover it exactly. Besides what
// ParseNetwork reads, it takes
//
//	10.9.0.1-10.9.0.20    10.9.0.1-20
//	10.9.0.0/255.255.0.0  10.9.0.0 255.255.0.0  10.9.0.0 0.0.255.255
//	10.9.*.*
func ParseRange(text string) ([]Network, bool) {
	if network, ok := ParseNetwork(text); ok {
		return []Network{network}, true
	}
	if m := fromTo.FindStringSubmatch(text); m != nil {
		return parseInterval(m[1], m[2])
	}
	if m := withMask.FindStringSubmatch(text); m != nil {
		return parseMasked(m[1], m[2])
	}
	if m := withWildcards.FindStringSubmatch(text); m != nil && strings.Count(text, ".") <= 3 {
		octets := strings.Count(m[1], ".")
		addr, err := netip.ParseAddr(m[1] + "0" + strings.Repeat(".0", 3-octets))
		if err == nil {
			return []Network{netip.PrefixFrom(addr, 8*octets)}, true
		}
	}
	return nil, false
}

// parseInterval returns the networks that cover an inclusive range. For IPv4, the end may be just the last octet.
func parseInterval(from, to string) (all []Network, ok bool) {
	first, err := netip.ParseAddr(from)
	if err != nil {
		return nil, false
	}
	if first.Is4() && !strings.Contains(to, ".") {
		to = from[:strings.LastIndexByte(from, '.')+1] + to
	}
	last, err := netip.ParseAddr(to)
	first = first.Unmap()
	last = last.Unmap()
	if err != nil || first.Is4() != last.Is4() || last.Less(first) {
		return nil, false
	}
	for first.IsValid() && !last.Less(first) {
		network := netip.PrefixFrom(first, 0)
		for network != network.Masked() || last.Less(lastAddr(network)) {
			network = netip.PrefixFrom(first, network.Bits()+1)
		}
		all = append(all, network)
		first = lastAddr(network).Next()
	}
	return all, true
}

func lastAddr(network Network) netip.Addr {
	b := network.Addr().AsSlice()
	for i := range b {
		b[i] |= 0xff >> min(max(network.Bits()-8*i, 0), 8)
	}
	addr, _ := netip.AddrFromSlice(b)
	return addr
}

// parseMasked parses an IP address with a netmask or an ACL wildcard mask. It rejects the ambiguous mask 0.0.0.0, which
// means one host in an ACL and all hosts elsewhere.
func parseMasked(address, mask string) ([]Network, bool) {
	addr, err := netip.ParseAddr(address)
	maskAddr, maskErr := netip.ParseAddr(mask)
	if err != nil || maskErr != nil {
		return nil, false
	}
	m := binary.BigEndian.Uint32(maskAddr.AsSlice())
	if strings.HasPrefix(mask, "0.") {
		m = ^m
	}
	ones := bits.OnesCount32(m)
	// Below 8 bits a mask is more likely a second address, like 192.0.0.0.
	if maskAddr.IsUnspecified() || ones < 8 || ones != bits.LeadingZeros32(^m) {
		return nil, false
	}
	return []Network{netip.PrefixFrom(addr, ones).Masked()}, true
}
