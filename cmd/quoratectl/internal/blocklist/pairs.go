package blocklist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

var (
	plainKey = regexp.MustCompile(`^[\pL\d_:][^"'\x60,;]*$`)
	// punctuated matches a value that contains the quotes or separators of another syntax.
	punctuated = regexp.MustCompile(`^["']|[,;]$|[,;&]\w+=`)
)

// parsePairs parses a line like `plan=free, user=mallory`.
func parsePairs(line string) ([][]rules.Entry, error) {
	if !utf8.ValidString(line) {
		return nil, errNotUTF8
	}
	var entries []rules.Entry
	pairs := strings.Fields(line)
	for i, pair := range pairs {
		if i < len(pairs)-1 {
			pair = strings.TrimSuffix(pair, ",")
		}
		key, text, ok := strings.Cut(pair, "=")
		if !ok || !plainKey.MatchString(key) || sheet.Unseen(key) != "" {
			return nil, errors.New("expected key=value, like customer=ann. " +
				"For a file of values, or for values with spaces, use --key")
		}
		value, err := pairValue(key, sheet.Typed(text))
		if err != nil {
			return nil, err
		}
		entries = append(entries, rules.Entry{Key: key, Value: value})
	}
	return Expand(entries), nil
}

func pairValue(key string, c sheet.Cell) (string, error) {
	text := c.Raw()
	_, isRange := normal.ParseRange(text)
	switch {
	case text == "", isRange, rules.IsTypedDigest(text):
		return text, nil
	case isGuarded(text):
		return c.Value()
	case normal.IsAddressKey(key):
		return "", invalidAddressError(c)
	case punctuated.MatchString(text):
		return "", fmt.Errorf("%s has quotes or a separator; put only spaces between pairs, "+
			"or write %s=%s if that is the value", c, key, c.Exactly())
	}
	return parseValue(new(sheet.Keys), c)
}

// Expand returns the blocks that entries stand for. An IP range expands to the CIDR networks that cover it.
func Expand(entries []rules.Entry) (keys [][]rules.Entry) {
	for _, e := range entries {
		values := []string{e.Value}
		if networks := rangeNetworks(e); networks != nil {
			values = formatNetworks(networks)
		}
		keys = crossProduct(keys, e.Key, values)
	}
	return keys
}

// HasRange reports whether any entry has an IP range that Expand would replace.
func HasRange(entries []rules.Entry) bool {
	return slices.ContainsFunc(entries, func(e rules.Entry) bool { return rangeNetworks(e) != nil })
}

// rangeNetworks returns the networks of an IP range that a block would otherwise match as literal text, or nil. A
// wildcard like 2.1.* could be a version, so it counts only under an IP address key.
func rangeNetworks(e rules.Entry) []normal.Network {
	if _, ok := normal.ParseNetwork(e.Value); ok || strings.Contains(e.Value, "*") && !normal.IsAddressKey(e.Key) {
		return nil
	}
	networks, _ := normal.ParseRange(e.Value)
	return networks
}

// crossProduct extends every block in keys with every value of one more key. It stops once the result exceeds
// ledger.MaxBlocks.
func crossProduct(keys [][]rules.Entry, key string, values []string) (all [][]rules.Entry) {
	if keys == nil {
		keys = [][]rules.Entry{nil}
	}
	for _, entries := range keys {
		for _, value := range values {
			all = append(all, append(slices.Clone(entries), rules.Entry{Key: key, Value: value}))
		}
		if len(all) > ledger.MaxBlocks {
			break
		}
	}
	return all
}
