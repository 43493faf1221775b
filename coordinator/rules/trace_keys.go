package rules

import (
	"cmp"
	"slices"
	"strings"
)

// traceKeys groups the keys of each rule by the rule that matches them in another set, and calls visit for each group
// with that rule, or nil. Overlapping patterns can make a group too broad, but every key is in some group with the
// correct rule. That is the first group of its rule that has the key, or else the last one.
//
// It reports whether it finished. It gives up on the rare sets that would take seconds to compare.
func traceKeys(s, other *Set, visit func(r, other *Rule, keys tracedKeys)) (complete bool) {
	return (&tracer{visit: visit}).run(s, other)
}

func (t *tracer) run(s, other *Set) (complete bool) {
	t.stepsLeft = maxTraceSteps
	for _, domain := range s.Domains() {
		var root *node
		if other != nil {
			root = other.domains[domain]
		}
		t.traceSubtree(s.domains[domain], root, tracedKeys{pattern: string(appendEscaped(nil, domain))})
	}
	return t.stepsLeft > 0
}

const (
	// Comparing two patterns costs one step, and visiting a descriptor costs descriptorSteps.
	maxTraceSteps   = 100_000_000
	descriptorSteps = 50
)

// tracedKeys is a subset of a descriptor's keys.
type tracedKeys struct {
	pattern string // see keyPattern
	partial bool   // the descriptor also has other keys
}

// within returns the pattern that selects the group, or "" if the group covers the whole descriptor.
func (k tracedKeys) within() string {
	if k.partial {
		return k.pattern
	}
	return ""
}

// with extends the group by one level. partial is true if part covers only some of the descriptor's values.
func (k tracedKeys) with(part string, partial bool) tracedKeys {
	return tracedKeys{k.pattern + part, k.partial || partial}
}

type tracer struct {
	visit     func(r, other *Rule, keys tracedKeys)
	stepsLeft int
	// longValues traces values longer than maxValue separately when the group of short values does not cover them. It
	// is off for generations, which are replicated state and must not change.
	longValues bool
	// exact makes the first group of every key the correct one. So it traces long values before the short ones.
	exact bool
}

// traceSubtree traces a group of keys that reach n in one set and other, which may be nil, in the other set.
func (t *tracer) traceSubtree(n, other *node, keys tracedKeys) {
	t.stepsLeft -= descriptorSteps
	if t.stepsLeft <= 0 {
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
			t.traceExactValues(other, n, c.key, keys)
			t.traceIrregularValues(n, other, c.key, keys)
			t.traceWildcardValues(n, other, c.key, keys)
		}
	}
}

// value traces the keys with one specific value of the descriptor c.
func (t *tracer) value(c, otherParent *node, value string, keys tracedKeys) {
	entry := appendEntries(nil, "", []Entry{{c.key, value}}, []encoding{c.encoding()})
	_, parts, _, _, _ := decodeKey(string(entry), nil) // it was just encoded
	t.traceSubtree(c, otherParent.countedChild(parts[0]), keys.with(string(entry), c.identifiesCustomer()))
}

// traceExactValues traces the values that have an exact descriptor in other but not in n.
func (t *tracer) traceExactValues(other, n *node, key string, keys tracedKeys) {
	for _, named := range other.byKey[key] {
		t.stepsLeft--
		if named.open() {
			continue
		}
		if c := n.child(Entry{key, named.value}); c != nil && c.identifiesCustomer() {
			t.value(c, other, named.value, keys)
		}
		if (t.longValues || t.exact) && other.digests != nil {
			t.traceDigestOf(named, n, keys)
		}
	}
}

// traceDigestOf traces the digest of a value that has an exact descriptor in the other set. To a descriptor of n
// without a value it looks like that of a long value, so the key keeps its past while its own descriptor is gone.
// Under a pattern it is a new key, which must not get the past of that pattern's other keys.
func (t *tracer) traceDigestOf(named, n *node, keys tracedKeys) {
	digest := named.valueDigest()
	t.traceDigest(Part{Key: named.key, Digest: digest}, n, named.parent, keys)
	if !t.exact {
		return
	}
	for _, c := range n.wild[named.key] {
		t.stepsLeft--
		if fits(c.pieces, named.value) {
			t.traceDigest(Part{Key: c.key, Value: c.value, Pattern: true, Digest: digest}, n, named.parent, keys)
		}
	}
}

// traceDigest traces the keys with one digest, if a wildcard descriptor of n counts them.
func (t *tracer) traceDigest(part Part, n, other *node, keys tracedKeys) {
	if c := n.countedChild(part); c != nil && c.open() {
		entry := Identity{Parts: []Part{part}}.Key()
		t.traceSubtree(c, other.countedChild(part), keys.with(string(entry), true))
	}
}

// traceIrregularValues traces the values that do not follow the groups of wildcards. The empty value is never hashed,
// and a value that is spelt like a pattern matches that descriptor, whichever others precede it.
func (t *tracer) traceIrregularValues(n, other *node, key string, keys tracedKeys) {
	if !t.exact {
		return
	}
	ours := n.wildcardChildren(key)
	theirs := other.wildcardChildren(key)
	var values []string
	hashes := func(c *node) bool { return c.hash }
	if slices.ContainsFunc(ours, hashes) || slices.ContainsFunc(theirs, hashes) {
		values = append(values, "")
	}
	same := 0
	for same < min(len(ours), len(theirs)) && ours[same].matchesLike(theirs[same]) {
		same++
	}
	for _, c := range slices.Concat(ours[same:], theirs[same:]) {
		values = append(values, c.value)
	}
	slices.Sort(values)
	for _, value := range slices.Compact(values) {
		if c := n.child(Entry{key, value}); c != nil && c.identifiesCustomer() {
			t.value(c, other, value, keys)
		}
	}
}

// traceWildcardValues traces the values that have no exact descriptor in either set.
func (t *tracer) traceWildcardValues(n, other *node, key string, keys tracedKeys) {
	others := other.wildcardChildren(key)
	for _, c := range n.wildcardChildren(key) {
		switch {
		case c.share: // it has a single key
		case c.hash:
			hashed := c.digestPart()
			t.traceSubtree(c, other.countedChild(hashed), keys.with(string(appendPart(nil, key, "", hashed.Value))+"=*", false))
		default:
			if t.exact && !c.tracesLongLikeShort(others) {
				t.traceDigests(c, other.countedChild(c.digestPart()), keys)
			}
			shortMatch := t.traceOverlaps(c, others, keys)
			t.traceLongValues(c, other, shortMatch, keys)
		}
		others = withoutValue(others, c.value) // c shadows these values for later descriptors
		if t.stepsLeft <= 0 {
			return
		}
	}
}

// traceOverlaps splits the values of a wildcard descriptor among those of the other set, where the first match wins.
// It returns
// the descriptor that receives the remaining values, or nil.
func (t *tracer) traceOverlaps(c *node, others []*node, keys tracedKeys) *node {
	for _, o := range others {
		t.stepsLeft--
		match := o
		if o.share || o.hash { // its keys encode the values differently
			match = nil
		}
		switch {
		case o.pieces == nil || fits(o.pieces, cmp.Or(c.value, "*")):
			t.traceSubtree(c, match, keys.with(c.partPattern(), false))
			return match
		case c.pieces == nil || overlap(c.pieces, o.pieces):
			t.traceSubtree(c, match, keys.with(o.partPattern(), true))
		}
	}
	t.traceSubtree(c, nil, keys.with(c.partPattern(), false))
	return nil
}

// traceLongValues traces the long values of a wildcard descriptor. Their keys embed its pattern, so they never move to
// another.
func (t *tracer) traceLongValues(c, otherParent, shortMatch *node, keys tracedKeys) {
	if !t.longValues {
		return
	}
	match := otherParent.countedChild(c.digestPart())
	if match != shortMatch || !c.coversDigests() {
		t.traceDigests(c, match, keys)
	}
}

func (t *tracer) traceDigests(c, match *node, keys tracedKeys) {
	value := c.digestPart().Value
	pattern := appendHidden(appendPart(nil, c.key, "", value), value)
	t.traceSubtree(c, match, keys.with(string(pattern)+"*", true))
}

// coversDigests reports whether partPattern also matches the keys of long values.
func (n *node) coversDigests() bool { return strings.HasSuffix(n.partPattern(), "*") }

// tracesLongLikeShort reports whether all values of a wildcard descriptor form one group, given the other set's.
func (n *node) tracesLongLikeShort(others []*node) bool {
	return n.coversDigests() && (len(others) == 0 || n.matchesLike(others[0]))
}

// digestPart returns a wildcard descriptor's key part for an arbitrary hashed or long value.
func (n *node) digestPart() Part {
	return Part{Key: n.key, Value: n.encoding().pattern, Pattern: n.pieces != nil, Digest: Digest("")}
}

// wildcardChildren returns the wildcard children for a key, in the order that Match tries them.
func (n *node) wildcardChildren(key string) []*node {
	open := slices.Clone(n.wild[key])
	if c := n.exact[Entry{Key: key}]; c != nil {
		open = append(open, c)
	}
	return open
}

// withoutValue removes the node with the given value in place. It is fastest near the front of the slice.
func withoutValue(all []*node, value string) []*node {
	i := slices.IndexFunc(all, func(n *node) bool { return n.value == value })
	if i < 0 {
		return all
	}
	copy(all[1:], all[:i])
	return all[1:]
}

// partPattern returns the keyPattern segment that matches a wildcard descriptor's unhashed values.
func (n *node) partPattern() string {
	if strings.Trim(n.value, "*") == "" { // the part of an empty value has no `=`
		return string(appendPart(nil, n.key, "", "")) + "*"
	}
	return string(appendPart(nil, n.key, "", n.value))
}
