package blocklist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

var (
	plainKey = regexp.MustCompile(`^[\pL\d_:][^"'\x60,;]*$`)
	// punctuated is a value with the quotes or the separators of another notation.
	punctuated = regexp.MustCompile(`^["']|[,;]$|[,;&]\w+=`)
)

// pairsIn reads a line like `plan=free, user=mallory`.
func pairsIn(line string) ([][]rules.Entry, error) {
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
	case text == "", isRange, rules.DigestIn(text) != "":
		return text, nil
	case isGuarded(text):
		return c.Value()
	case normal.IsAddressKey(key):
		return "", noAddress(c)
	case punctuated.MatchString(text):
		return "", fmt.Errorf("%s has quotes or a separator; put only spaces between pairs, "+
			"or write %s=%s if that is the value", c, key, c.Exactly())
	}
	return valueOf(new(sheet.Keys), c)
}

// Expand returns the blocks that some entries stand for: a range of addresses becomes its networks.
func Expand(entries []rules.Entry) (keys [][]rules.Entry) {
	for _, e := range entries {
		values := []string{e.Value}
		if networks := rangeIn(e); networks != nil {
			values = textsOf(networks)
		}
		keys = withEach(keys, e.Key, values)
	}
	return keys
}

// HasRange reports whether Expand changes some entries.
func HasRange(entries []rules.Entry) bool {
	return slices.ContainsFunc(entries, func(e rules.Entry) bool { return rangeIn(e) != nil })
}

// rangeIn returns the networks of a value that a block would take for a text, and otherwise nil. Something like 2.1.*
// can be a version, so it needs a key that is about addresses.
func rangeIn(e rules.Entry) []normal.Network {
	if _, ok := normal.ParseNetwork(e.Value); ok || strings.Contains(e.Value, "*") && !normal.IsAddressKey(e.Key) {
		return nil
	}
	networks, _ := normal.ParseRange(e.Value)
	return networks
}

// withEach returns each of some blocks with each value of one more key. It stops beyond the most blocks there can be.
func withEach(keys [][]rules.Entry, key string, values []string) (all [][]rules.Entry) {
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
