package rules

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Descriptor is a read-only view of a descriptor, or of a domain, which is the root of its descriptors. It is for
// package lint.
type Descriptor struct {
	// Entry has the key, or the name of the domain, and the value or pattern. The value is empty if there is none.
	Entry
	File string
	Line int
	// Ranged and Hashed say that the descriptor has a `range`, and that it has `hash_value`.
	Ranged, Hashed bool
	// IgnoresCase says that the key has `ignore_case` in this domain, so that the value is folded.
	IgnoresCase bool
	// Open says that it matches several values, and PerValue that it also counts each of them separately.
	Open, PerValue bool
	// AsEnvoyproxy says that it and all below it have the dialect envoyproxy, so values count as sent.
	AsEnvoyproxy bool

	node *node
}

func (n *node) view() Descriptor {
	return Descriptor{
		Entry: Entry{n.key, n.value}, File: n.file, Line: n.line, Ranged: n.ranged, Hashed: n.hash,
		IgnoresCase: n.caseless,
		Open:        n.open(), PerValue: n.identifiesCustomer(), AsEnvoyproxy: n.asEnvoyproxy, node: n,
	}
}

// Root returns the root of a domain's descriptors. The set must have the domain.
func (s *Set) Root(domain string) Descriptor { return s.domains[domain].view() }

// Descriptors returns the descriptors from the top level down to the rule.
func (r *Rule) Descriptors() (path []Descriptor) {
	for _, n := range r.node.path() {
		path = append(path, n.view())
	}
	return path
}

// Children yields the descriptors directly below d, in document order.
func (d Descriptor) Children(yield func(Descriptor) bool) {
	for _, c := range d.node.children {
		if !yield(c.view()) {
			return
		}
	}
}

// Child returns the descriptor directly below d that matches an entry.
func (d Descriptor) Child(e Entry) (child Descriptor, ok bool) {
	if c := d.node.child(e); c != nil {
		return c.view(), true
	}
	return Descriptor{}, false
}

// Network parses the value or the range as a network.
func (d Descriptor) Network() (normal.Network, bool) { return d.node.network() }

// Hides reports whether some descriptor of the domain hashes the values of a key. d must be a root.
func (d Descriptor) Hides(key string) bool { return d.node.hides[key] }

// HasIneffectiveValue reports whether Set.Ineffective warns about the text of the key or the value.
func (d Descriptor) HasIneffectiveValue() bool {
	return d.node.variableFlaw() != "" || d.node.maskFlaw() != ""
}

// SpellingWarning returns a warning if the value is an IPv6 address that Envoy spells differently, or else "".
func (d Descriptor) SpellingWarning() string { return d.node.spellingWarning() }

// Allowlist indexes the addresses and networks below d that have no limit, except those that the rules hash. It
// returns a function that finds one of a key which lies within a network, or contains it.
func (d Descriptor) Allowlist() (overlap func(key string, network normal.Network) (normal.Network, bool)) {
	byKey := map[string]*networkIndex{}
	d.node.walk(func(n *node) {
		isExempt := n.endsMatch() && (n.rule == nil || n.rule.Unlimited)
		if network, ok := n.network(); ok && isExempt && !n.hash {
			getOrCreate(byKey, n.key).add(network, n)
		}
	})
	for _, index := range byKey {
		index.sort()
	}
	return func(key string, network normal.Network) (normal.Network, bool) {
		if index := byKey[key]; index != nil {
			if exempt := cmp.Or(index.firstSubnet(network), index.longestPrefixMatch(network)); exempt != nil {
				return exempt.network()
			}
		}
		return normal.Network{}, false
	}
}
