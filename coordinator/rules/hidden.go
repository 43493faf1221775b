package rules

import (
	"fmt"
	"strings"
)

// hiddenFlaw finds a descriptor that never matches, because a sibling pattern takes all its values.
func (n *node) hiddenFlaw() string {
	by := n.hiddenBy()
	if by == nil {
		return ""
	}
	return hiddenWarning(n, by)
}

// hiddenBy returns the sibling pattern that takes every value of the descriptor, or nil.
//
// No pattern has a literal `*`, so only a wildcard can match one. A pattern therefore matches all values of another
// exactly if it matches that pattern's text: /api/* matches the text /api/login*.
func (n *node) hiddenBy() *node {
	if n.parent == nil || !n.open() {
		return nil // an exact value wins wherever it stands
	}
	first := n.parent.pattern(Entry{n.key, n.coveringPattern()})
	if first == n {
		return nil
	}
	return first
}

// coveringPattern returns a pattern that matches at least the values of a descriptor that has no exact value. For a
// range, those are the addresses as requests have them: any pattern that matches one takes precedence over the range.
func (n *node) coveringPattern() string {
	if n.value == "" {
		return "*"
	}
	network, _ := n.network()
	switch {
	case !n.ranged || network.IsSingleIP():
		return n.value
	case !network.Addr().Is4():
		return "*:*"
	}
	octets := strings.SplitAfter(network.Addr().String(), ".")
	return strings.Join(octets[:network.Bits()/8], "") + "*"
}

func hiddenWarning(hidden, by *node) string {
	place := fmt.Sprintf("on line %d", by.line)
	if by.file != hidden.file {
		place = fmt.Sprintf("at %s:%d", by.file, by.line)
	}
	switch {
	case hidden.ranged:
		network, _ := hidden.network()
		return fmt.Sprintf("`range: %s` never matches, because the pattern %s %s takes precedence; "+
			"write that as a `range` too, or omit its `value`", network, quoted(by.value), place)
	case hidden.value == "":
		return fmt.Sprintf("%s without a `value` never matches, because the pattern %s %s matches every value; "+
			"remove one of them", quoted(hidden.key), quoted(by.value), place)
	}
	return fmt.Sprintf("%s never matches, because %s %s comes first and matches all its values; "+
		"put the narrower pattern first", quoted(hidden.value), quoted(by.value), place)
}
