package ratemodel

import (
	"net/netip"
	"path"
	"slices"
	"strings"
)

// Key names a customer. In a Rule, Tenant and User are selectors: a value, a wildcard, a network, or Any.
type Key struct{ Domain, Tenant, User string }

// Any selects all values, like a descriptor without a value.
const Any = "*"

func (k Key) String() string { return k.Domain + " tenant=" + k.Tenant + " user=" + k.User }

// IsNetwork reports whether a selector is a CIDR range.
func IsNetwork(selector string) bool { return strings.Contains(selector, "/") }

// Rule gives each key that it selects a counter.
type Rule struct {
	Selector Key
	Limit    Limit
}

// network returns the rule's range, which is a part of its counters' names, or "".
func (r Rule) network() string {
	if IsNetwork(r.Selector.Tenant) {
		return r.Selector.Tenant
	}
	return ""
}

// Rules are in the order of their documents. They are never modified in place.
type Rules []Rule

// Index returns the position of the rule with a selector, or -1.
func (s Rules) Index(selector Key) int {
	return slices.IndexFunc(s, func(r Rule) bool { return r.Selector == selector })
}

// With returns the rules with one replaced or appended.
func (s Rules) With(r Rule) Rules {
	next := slices.Clone(s)
	i := s.Index(r.Selector)
	if i < 0 {
		return append(next, r)
	}
	next[i] = r
	return next
}

// Without returns the rules with one removed.
func (s Rules) Without(selector Key) Rules {
	return slices.DeleteFunc(slices.Clone(s), func(r Rule) bool { return r.Selector == selector })
}

// Match follows "Matching" in docs/rules.md. It returns the zero Rule if none matches.
func (s Rules) Match(k Key) Rule {
	parent := s.best(k.Domain, func(selector Key) int { return rank(selector.Tenant, k.Tenant) })
	return s.best(k.Domain, func(selector Key) int {
		if selector.Tenant != parent.Selector.Tenant {
			return noMatch
		}
		return rank(selector.User, k.User)
	})
}

// best returns the first of a domain's rules with the highest rank.
func (s Rules) best(domain string, rankOf func(selector Key) int) (found Rule) {
	highest := noMatch
	for _, r := range s {
		if n := rankOf(r.Selector); r.Selector.Domain == domain && n > highest {
			highest = n
			found = r
		}
	}
	return found
}

// The ranks of matches leave room for a network's prefix length.
const (
	noMatch = iota * 1000
	anyMatch
	networkMatch
	wildcardMatch
	exactMatch
)

func rank(selector, value string) int {
	switch {
	case selector == Any:
		return anyMatch
	case selector == value:
		return exactMatch
	case IsNetwork(selector):
		network := netip.MustParsePrefix(selector)
		if address, err := netip.ParseAddr(value); err == nil && network.Contains(address) {
			return networkMatch + network.Bits()
		}
	default:
		if fits, _ := path.Match(selector, value); fits {
			return wildcardMatch
		}
	}
	return noMatch
}
