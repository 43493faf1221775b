package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// LimitOf returns the limit of a key and its rule, or nil. They are the same that the region
// found for the request with Match or Overridden.
func (s *Set) LimitOf(k quota.Key) (*Rule, *Limit) {
	var buf [8]Part
	domain, parts, limit, span, ok := decodeKey(string(k), buf[:0])
	if !ok || s == nil {
		return nil, nil
	}
	n := s.domains[domain]
	for i := 0; n != nil && i < len(parts); i++ {
		n = n.countedChild(parts[i])
	}
	if !span.Override.IsZero() && s.domains[domain] != nil && limit == "" {
		rule, l := s.domains[domain].overriddenOf(n, parts, span.Override)
		if l == nil || GenerationOf(k) != l.overrideGeneration() {
			return nil, nil
		}
		return rule, l
	}
	if n == nil || n.rule == nil {
		return nil, nil
	}
	rule := n.rule
	if s.single != nil {
		if own := s.single[rule][EntriesOf(k)]; own != nil {
			rule = own
		}
	}
	for i := range rule.Limits {
		l := &rule.Limits[i]
		if l.KeyName() == limit && l.canHave(span.Window) && l.Window == span.Sliding && span.Override.IsZero() {
			if GenerationOf(k) != l.generation.of(EntriesOf(k)) {
				break
			}
			return rule, l
		}
	}
	return nil, nil
}

// StillLimits reports whether a limit counts the requests that had this key. They may have another key
// now, for example because the limit has another window.
func (s *Set) StillLimits(k quota.Key) bool {
	if _, l := s.LimitOf(k); l != nil {
		return true
	}
	domain, parts, limit, _, ok := decodeKey(string(k), nil)
	if !ok || s == nil {
		return false
	}
	n := s.domains[domain]
	for i := 0; n != nil && i < len(parts); i++ {
		p := parts[i]
		next := n.countedChild(p)
		switch e := (Entry{p.Key, p.Value}); {
		case next != nil:
		case p.Pattern || p.Digest != "": // the value itself is not known
			next = n.exact[e]
		default:
			next = n.child(e)
		}
		n = next
	}
	return n != nil && n.rule.limitByKeyName(limit) != nil
}

// countedChild returns the child whose requests have this part in their keys. It returns nil if
// an edit has changed share_threshold or hash_value of the child: then no request has this key.
func (n *node) countedChild(p Part) *node {
	if p.Digest != "" {
		return n.hashedChild(p)
	}
	e := Entry{p.Key, p.Value}
	var c *node
	if p.Pattern {
		c = n.exact[e]
	} else {
		c = n.child(e)
	}
	if c == nil || c.share != p.Pattern || c.hash && p.Value != "" || !c.share && len(p.Value) > maxValue {
		return nil
	}
	return c
}

// Sample returns a key that r.Limits[limit] counts. If a descriptor has a pattern or no value,
// Sample invents a value that leads to the rule. That is not always possible, because other
// patterns can match all its values first. If possible, the key has no limit of its own in the given sets. The key of a
// rule for a single key is the one since the last reset.
func (r *Rule) Sample(limit int, sets ...*Set) quota.Key {
	k := quota.Key(r.Only)
	for tried := 0; r.Only == "" && tried < len(placeholders); tried++ {
		d := Identity{Domain: r.Domain}
		for _, n := range r.node.path() {
			d.Parts = append(d.Parts, n.sample(tried))
		}
		if k = d.Key(); !slices.ContainsFunc(sets, func(s *Set) bool { return s.isSingle(string(k)) }) {
			break
		}
	}
	if limit < len(r.Limits) {
		l, w := &r.Limits[limit], r.Limits[limit].AnyWindow()
		if !l.resetWindow.IsZero() {
			w = l.resetWindow
		}
		key, named := appendName([]byte(k), l.KeyName(), l.generation.of(string(k)))
		k = l.Renamed(quota.Key(appendSpan(key, Span{Window: w, Sliding: l.Window}, named)))
	}
	return k
}

func (n *node) sample(tried int) Part {
	p := Part{Key: n.key, Value: n.value}
	switch {
	case n.share:
		p.Pattern = true
	case n.pieces != nil:
		p.Value = n.parent.placeholder(n, tried, func(s string) string { return strings.Join(n.pieces, s) })
	case n.value == "":
		p.Value = n.parent.placeholder(n, tried, func(s string) string { return s })
	}
	if n.hash && p.Value != "" || !n.share && len(p.Value) > maxValue {
		p.Digest, p.Value = n.encoding().digestOf(p.Value), ""
		if p.Pattern = n.pieces != nil; p.Pattern {
			p.Value = n.value
		}
	}
	return p
}

var placeholders = [...]string{"any", "", "0", "A", "~", "any-other", "0.0.0.0", "any value at all"}

// placeholder tries a few texts and returns the first value that selects the child want. If there
// is none, it returns the text of the child's pattern, which selects the child, or the first
// value that it tried. It leaves out the texts that were tried before.
func (n *node) placeholder(want *node, tried int, value func(string) string) string {
	for _, text := range placeholders[tried:] {
		if v := value(text); n.child(Entry{want.key, v}) == want {
			return v
		}
	}
	return cmp.Or(want.value, value(placeholders[0]))
}
