package rules

import (
	"cmp"
	"slices"
	"strings"
)

// traceKeys divides the keys of each rule by what counts them in another set. It calls visit for each
// group, with the other set's rule or nil. Where patterns overlap, a group can have keys that are not in it, but each
// key is in a group with the right rule.
//
// It reports whether it has come to the end. It gives up on the rare sets that would take seconds to compare.
func traceKeys(s, other *Set, visit func(r, other *Rule, keys tracedKeys)) (complete bool) {
	return (&tracer{visit: visit}).run(s, other)
}

func (t *tracer) run(s, other *Set) (complete bool) {
	t.left = maxTraceSteps
	for _, domain := range s.Domains() {
		var root *node
		if other != nil {
			root = other.domains[domain]
		}
		t.below(s.domains[domain], root, tracedKeys{pattern: string(appendEscaped(nil, domain))})
	}
	return t.left > 0
}

const (
	// A step compares two patterns, and the visit of a descriptor costs as much as descriptorSteps of them.
	maxTraceSteps   = 100_000_000
	descriptorSteps = 50
)

// tracedKeys is a group of the keys of a descriptor.
type tracedKeys struct {
	pattern string // see keyPattern
	some    bool   // the descriptor has other keys, too
}

// within returns the pattern that tells the group from the other keys of its descriptor, "" if there are none.
func (k tracedKeys) within() string {
	if k.some {
		return k.pattern
	}
	return ""
}

// with returns the group one level deeper. some says that the part is only one of those that the descriptor has.
func (k tracedKeys) with(part string, some bool) tracedKeys {
	return tracedKeys{k.pattern + part, k.some || some}
}

type tracer struct {
	visit func(r, other *Rule, keys tracedKeys)
	left  int // steps
	// longValues gives values above maxValue a group of their own where that of the short ones does not fit.
	// Generations are replicated state, and do without.
	longValues bool
}

// below follows a group of keys that lead to n in one set. In the other set they lead to other, which may be nil.
func (t *tracer) below(n, other *node, keys tracedKeys) {
	t.left -= descriptorSteps
	if t.left <= 0 {
		return
	}
	if other == nil {
		other = &node{}
	}
	if n.rule != nil {
		t.visit(n.rule, other.rule, keys)
	}
	for _, c := range n.children {
		if !c.open() || c.share {
			t.value(c, other, c.value, keys)
		}
		if n.byKey[c.key][0] == c {
			t.valuesNamedBy(other, n, c.key, keys)
			t.unnamedValues(n, other, c.key, keys)
		}
	}
}

// value follows the keys that have one value of the descriptor c.
func (t *tracer) value(c, otherParent *node, value string, keys tracedKeys) {
	entry := appendEntries(nil, "", []Entry{{c.key, value}}, []encoding{c.encoding()})
	_, parts, _, _, _ := decodeKey(string(entry), nil) // it was just encoded
	t.below(c, otherParent.countedChild(parts[0]), keys.with(string(entry), c.namesCustomer()))
}

// valuesNamedBy follows the values of a key that have a descriptor of their own in other, and none in n.
func (t *tracer) valuesNamedBy(other, n *node, key string, keys tracedKeys) {
	for _, named := range other.byKey[key] {
		if t.left--; named.open() {
			continue
		}
		if c := n.child(Entry{key, named.value}); c != nil && c.namesCustomer() {
			t.value(c, other, named.value, keys)
		}
	}
}

// unnamedValues follows the values of a key that neither set names.
func (t *tracer) unnamedValues(n, other *node, key string, keys tracedKeys) {
	others := other.openChildren(key)
	for _, c := range n.openChildren(key) {
		switch {
		case c.share: // it has a single key
		case c.hash:
			hidden := c.digestPart()
			t.below(c, other.countedChild(hidden), keys.with(string(appendPart(nil, key, "", hidden.Value))+"=*", false))
		default:
			ofShort := t.among(c, others, keys)
			t.long(c, other, ofShort, keys)
		}
		others = withoutValue(others, c.value) // c takes all these values, so later descriptors have none
		if t.left <= 0 {
			return
		}
	}
}

// among follows the values of an open descriptor to those of the other set, of which the first that fits has a value.
// It returns the descriptor that has the values which no narrower one takes, or nil.
func (t *tracer) among(c *node, others []*node, keys tracedKeys) *node {
	for _, o := range others {
		t.left--
		counting := o
		if o.share || o.hash { // it has the values in another form
			counting = nil
		}
		switch {
		case o.pieces == nil || fits(o.pieces, cmp.Or(c.value, "*")):
			t.below(c, counting, keys.with(c.partPattern(), false))
			return counting
		case c.pieces == nil || overlap(c.pieces, o.pieces):
			t.below(c, counting, keys.with(o.partPattern(), true))
		}
	}
	t.below(c, nil, keys.with(c.partPattern(), false))
	return nil
}

// long follows the long values of an open descriptor. Their keys name its pattern, so they never move to another one.
func (t *tracer) long(c, otherParent, ofShort *node, keys tracedKeys) {
	if !t.longValues {
		return
	}
	part := c.digestPart()
	counting := otherParent.countedChild(part)
	coversDigests := strings.HasSuffix(c.partPattern(), "*")
	if counting != ofShort || !coversDigests {
		pattern := appendHidden(appendPart(nil, c.key, "", part.Value), part.Value)
		t.below(c, counting, keys.with(string(pattern)+"*", true))
	}
}

// digestPart returns the part that an open descriptor gives a hashed or long value which no descriptor names.
func (n *node) digestPart() Part {
	return Part{Key: n.key, Value: n.encoding().pattern, Pattern: n.pieces != nil, Digest: Digest("")}
}

// openChildren returns the children with a key that accept several values, in the order in which Match tries them.
func (n *node) openChildren(key string) []*node {
	open := slices.Clone(n.wild[key])
	if c := n.exact[Entry{Key: key}]; c != nil {
		open = append(open, c)
	}
	return open
}

// withoutValue deletes the node with a value, in place. That is quick if it is among the first.
func withoutValue(all []*node, value string) []*node {
	i := slices.IndexFunc(all, func(n *node) bool { return n.value == value })
	if i < 0 {
		return all
	}
	copy(all[1:], all[:i])
	return all[1:]
}

// partPattern returns the part of a keyPattern that matches the plain values of an open descriptor.
func (n *node) partPattern() string {
	if strings.Trim(n.value, "*") == "" { // the part of an empty value has no `=`
		return string(appendPart(nil, n.key, "", "")) + "*"
	}
	return string(appendPart(nil, n.key, "", n.value))
}
