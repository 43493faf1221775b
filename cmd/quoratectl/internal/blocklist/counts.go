package blocklist

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// counted reads an address with a number after it, unless that can be the size of a network, or say no.
func counted(c sheet.Cell, address, number string, list listForm) ([]normal.Network, error) {
	network, ok := normal.ParseNetwork(unwrapped(address))
	if !ok {
		return nil, noAddress(c)
	}
	n, _ := strconv.Atoi(number) // too large is as good as large
	isDoubtful := mayBeSize(network, n)
	if list.hasCounts {
		isDoubtful = isDoubtful && isUsualSize(network, n)
	}
	if n == 0 || isDoubtful {
		return nil, fmt.Errorf("the number in %s may not be a count; keep only the address, "+
			"or write a network like 203.0.113.0/24", c)
	}
	return []normal.Network{network}, nil
}

// hasCounts reports whether each address of a list has a number, and at least half of these cannot be sizes.
func hasCounts(items []item) bool {
	addresses := 0
	counts := 0
	for _, it := range items {
		text := strings.TrimRight(comment.ReplaceAllString(cleaned(it.text()), ""), ",; \t")
		if text == "" {
			continue
		}
		m := trailingCount.FindStringSubmatch(text)
		if m == nil {
			return false
		}
		addresses++
		network, ok := normal.ParseNetwork(unwrapped(m[1]))
		n, _ := strconv.Atoi(m[2])
		if ok && n != network.Bits() && !mayBeSize(network, n) {
			counts++
		}
	}
	return 2*counts >= addresses
}

// mayBeSize reports whether an address may be the first of a network, and n its prefix length or its size.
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
