package rules

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// HiddenDescriptors warns about descriptors that never match, because a sibling pattern takes all their values. It
// omits those that are hidden in one of the known sets too. Doubts includes all of them.
func (s *Set) HiddenDescriptors(known ...*Set) (warnings Problems) {
	skip := map[string]bool{}
	for _, other := range known {
		other.eachHidden(func(id string, _, _ *node) { skip[id] = true })
	}
	s.eachHidden(func(id string, hidden, by *node) {
		if !skip[id] && len(warnings) < strictyaml.MaxProblems {
			warnings = append(warnings, Problem{File: hidden.file, Line: hidden.line, Message: hiddenWarning(hidden, by)})
		}
	})
	return warnings
}

// eachHidden visits each hidden descriptor with its ID, and the pattern that hides it.
func (s *Set) eachHidden(visit func(id string, hidden, by *node)) {
	for _, domain := range s.Domains() {
		s.domains[domain].walk(func(n *node) {
			if by := n.hiddenBy(); by != nil {
				visit(n.id(domain), n, by)
			}
		})
	}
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
