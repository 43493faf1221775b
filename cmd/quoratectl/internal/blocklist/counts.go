package blocklist

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// parseWithCount parses an IP address followed by a hit count. It rejects a number that could be a prefix length or a
// network size, and 0, which could mean "do not block".
func parseWithCount(c sheet.Cell, address, number string, list listFormat) ([]normal.Network, error) {
	network, ok := normal.ParseNetwork(stripMarkup(address))
	if !ok {
		return nil, invalidAddressError(c)
	}
	n, _ := strconv.Atoi(number) // an overflow saturates, which is fine here
	isAmbiguous := mayBeSize(network, n)
	if list.hasCounts {
		isAmbiguous = isAmbiguous && isUsualSize(network, n)
	}
	if n == 0 || isAmbiguous {
		return nil, fmt.Errorf("the number in %s may not be a count; keep only the address, "+
			"or write a network like 203.0.113.0/24", c)
	}
	return []normal.Network{network}, nil
}

// hasCounts reports whether every address is followed by a number, and at least half of those numbers cannot be network
// sizes.
func hasCounts(items []item) bool {
	addresses := 0
	counts := 0
	for _, it := range items {
		text := strings.TrimRight(comment.ReplaceAllString(sanitize(it.text()), ""), ",; \t")
		if text == "" {
			continue
		}
		m := trailingCount.FindStringSubmatch(text)
		if m == nil {
			return false
		}
		addresses++
		network, ok := normal.ParseNetwork(stripMarkup(m[1]))
		n, _ := strconv.Atoi(m[2])
		if ok && n != network.Bits() && !mayBeSize(network, n) {
			counts++
		}
	}
	return 2*counts >= addresses
}

// mayBeSize reports whether address could be the base address of a network, with n as its prefix length or size.
func mayBeSize(address normal.Network, n int) bool {
	return address.IsSingleIP() && (isPrefixLength(address, n) || strings.HasSuffix(address.Addr().String(), ".0"))
}

// isUsualSize reports whether n looks like the size of a network even among counts, as 24 or 256 do after 192.0.2.0.
func isUsualSize(address normal.Network, n int) bool {
	const shortestPrefix, addressesInOctet = 16, 256
	return n >= shortestPrefix && isPrefixLength(address, n) || n%addressesInOctet == 0
}

func isPrefixLength(address normal.Network, n int) bool {
	network, err := address.Addr().Prefix(n)
	return err == nil && network.Addr() == address.Addr() && network != address
}
