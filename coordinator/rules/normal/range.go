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
	// withStars has the octets before the stars.
	withStars = regexp.MustCompile(`^((?:\d+\.){1,3})\*(?:\.\*){0,2}$`)

	addressKey = regexp.MustCompile(`(?:^|[^A-Za-z])(?i:ips?|ipv[46]|ipaddr(?:ess)?|clientip|cidr)(?:$|[^A-Za-z])|` +
		`[a-z]I[Pp](?:$|[^a-z])|(?i:(?:remote|client|peer).?addr|forwarded.?for)`)
)

// IsAddressKey reports whether the name of a key says that its values are IP addresses, like ip or remote_address.
func IsAddressKey(key string) bool { return addressKey.MatchString(key) }

// ParseRange reads addresses as people write them, and returns the fewest networks that have just these. Besides what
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
		return between(m[1], m[2])
	}
	if m := withMask.FindStringSubmatch(text); m != nil {
		return masked(m[1], m[2])
	}
	if m := withStars.FindStringSubmatch(text); m != nil && strings.Count(text, ".") <= 3 {
		octets := strings.Count(m[1], ".")
		addr, err := netip.ParseAddr(m[1] + "0" + strings.Repeat(".0", 3-octets))
		if err == nil {
			return []Network{netip.PrefixFrom(addr, 8*octets)}, true
		}
	}
	return nil, false
}

// between returns the networks from one address to another. Of an IPv4 address, the last octet is enough for the end.
func between(from, to string) (all []Network, ok bool) {
	first, err := netip.ParseAddr(from)
	if err != nil {
		return nil, false
	}
	if first.Is4() && !strings.Contains(to, ".") {
		to = from[:strings.LastIndexByte(from, '.')+1] + to
	}
	last, err := netip.ParseAddr(to)
	first, last = first.Unmap(), last.Unmap()
	if err != nil || first.Is4() != last.Is4() || last.Less(first) {
		return nil, false
	}
	for first.IsValid() && !last.Less(first) {
		network := netip.PrefixFrom(first, 0)
		for network != network.Masked() || last.Less(lastOf(network)) {
			network = netip.PrefixFrom(first, network.Bits()+1)
		}
		all = append(all, network)
		first = lastOf(network).Next()
	}
	return all, true
}

func lastOf(network Network) netip.Addr {
	b := network.Addr().AsSlice()
	for i := range b {
		b[i] |= 0xff >> min(max(network.Bits()-8*i, 0), 8)
	}
	addr, _ := netip.AddrFromSlice(b)
	return addr
}

// masked returns the network of an address with a netmask, or with the inverted mask of a router's access list.
// 0.0.0.0 is no mask: it means one address there, and all addresses elsewhere.
func masked(address, mask string) ([]Network, bool) {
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
