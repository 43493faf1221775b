package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxListed bounds how many names a line of a trace lists.
const maxListed = 5

// Explain returns the result of Match, and lines that say how Match found it. Values can be digests: see DigestIn.
func (s *Set) Explain(domain string, entries []Entry) (*Rule, []string) {
	var t trace
	if !s.HasDomain(domain) {
		names := s.Domains()
		t.say("no document defines the domain %s%s%s", quoted(domain), listed("; loaded", names), didYouMean(domain, names))
		return nil, t
	}
	root := s.domains[domain]
	t.say("domain %s: %s:%d", quoted(domain), root.file, root.line)
	if len(entries) == 0 {
		t.say("the descriptor has no entries, so no rule applies")
		return nil, t
	}
	entries = s.Folded(domain, entries)
	shown := root.shownEntries(entries)
	n := root
	for i, e := range entries {
		next := n.child(e)
		if next == nil {
			t.miss(n, e, shown[i], i)
			t.backtrack(root, entries, shown, i)
			t.refusal(s, domain)
			return nil, t
		}
		t.hit(n, next, e, shown[i])
		n = next
	}
	switch {
	case n.rule == nil && len(n.children) > 0:
		t.say("%s has no limit of its own; its rules need another entry with %s", quoted(n.label()), keysOf(n))
		t.refusal(s, domain)
	case n.rule == nil:
		t.say("%s has no limit, so what it matches is not limited", quoted(n.label()))
	default:
		t.say("rule %s: %s", quoted(n.rule.ID), n.rule.facts().summary())
		rule := n.rule.withDigests(entries)
		if own := s.single[n.rule][string(appendEntries(nil, domain, entries, rule.encodings))]; own != nil {
			t.say("the key has a temporary limit or a custom rate limit: %s", own.facts().summary())
			rule = own.withDigests(entries)
		}
		return rule, t
	}
	return nil, t
}

// ExplainAnyOrder is Explain for entries whose order has no meaning. It sorts them with Arrange.
// If the rule matches only in the new order, a line says so.
func (s *Set) ExplainAnyOrder(domain string, entries []Entry) (*Rule, []string) {
	if s.HasDomain(domain) {
		for i, e := range entries {
			entries[i] = s.domains[domain].named(e)
		}
	}
	copy(entries, s.Folded(domain, entries))
	given := slices.Clone(entries)
	s.Arrange(domain, entries)
	rule, t := s.Explain(domain, entries)
	if m := s.Match(domain, given); rule != nil && (m == nil || m.ID != rule.ID) {
		keys := make([]string, len(entries))
		for i, e := range entries {
			keys[i] = quoted(e.Key)
		}
		t = append([]string{"the rule expects the keys in the order " + strings.Join(keys, ", ") +
			"; Envoy must send them in this order"}, t...)
	}
	return rule, t
}

// ExplainOverride returns the result of Overridden, and a line that says whether the override
// applies. The line is empty if there is no override or no document has the domain.
func (s *Set) ExplainOverride(domain string, entries []Entry, o Override) (rule *Rule, limit *Limit, key quota.Key, line string) {
	rule, limit, key = s.overridden(domain, entries, o, digestsIn(entries))
	matched := s.Match(domain, entries)
	switch {
	case o.IsZero() || !s.HasDomain(domain) || len(entries) == 0:
	case limit != nil && matched != nil:
		line = fmt.Sprintf("the request's own limit replaces the rule's: %s", limit)
	case limit != nil:
		line = fmt.Sprintf("no rule matches, so the request's own limit applies: %s", limit)
	case matched != nil:
		line = fmt.Sprintf("the request's own limit is ignored: the rule %s has `allow_override: false`", quoted(matched.ID))
	default:
		line = fmt.Sprintf("the request's own limit is ignored: the domain %s has `allow_override: false`", quoted(domain))
	}
	return rule, limit, key, line
}

type trace []string

func (t *trace) say(format string, args ...any) { *t = append(*t, fmt.Sprintf(format, args...)) }

func (e Entry) String() string { return e.Key + "=" + e.Value }

// shownEntries returns the entries of a request for a trace. It replaces a value by its digest if
// its key is hidden anywhere in the domain, because it may be a secret in the wrong place.
func (root *node) shownEntries(entries []Entry) []string {
	shown := make([]string, len(entries))
	for i, e := range entries {
		if root.hides[e.Key] && e.Value != "" && DigestIn(e.Value) == "" {
			e.Value = "=" + Digest(e.Value)
		}
		shown[i] = quoted(e.String())
	}
	return shown
}

// hit says which descriptor matched an entry, and how.
func (t *trace) hit(at, found *node, e Entry, shown string) {
	where := fmt.Sprintf("%s:%d", found.file, found.line)
	if found.caseless {
		where = "ignoring case and surrounding whitespace, " + where
	}
	switch {
	case found.value == "":
		var passed []string
		for _, c := range at.children {
			if c.key == e.Key && c != found {
				passed = append(passed, c.shown())
			}
		}
		if len(passed) > 0 {
			t.say("entry %s: no value or pattern matches%s; key only, %s", shown, listed("", passed), where)
			return
		}
		t.say("entry %s: key only, %s", shown, where)
	case found.value == e.Value:
		t.say("entry %s: exact value, %s", shown, where)
	case found.ranged:
		t.say("entry %s: the smallest range that contains the address, %s", shown, where)
	default:
		t.say("entry %s: first matching pattern is %s, %s", shown, quoted(found.value), where)
	}
}

// miss says why no child of at matches the entry.
func (t *trace) miss(at *node, e Entry, shown string, depth int) {
	what := "the domain"
	if depth > 0 {
		what = quoted(at.label())
	}
	var values []string
	for _, c := range at.children {
		if c.key == e.Key {
			values = append(values, c.shown())
		}
	}
	switch {
	case len(at.children) == 0 && depth > 0:
		t.say("entry %s: %s has no descriptors below it, and a rule never applies to a longer descriptor", shown, what)
	case len(at.children) == 0:
		t.say("entry %s: the domain has no descriptors", shown)
	case len(values) > 0:
		t.say("entry %s: %s expects a different value%s", shown, what, listed("", values))
	default:
		t.say("entry %s: %s has no descriptor with the key %s, only with %s%s", shown, what, quoted(e.Key), keysOf(at), didYouMean(e.Key, at.keys()))
	}
}

// backtrack names a rule that would have matched if an earlier entry had not matched another
// descriptor first.
func (t *trace) backtrack(root *node, entries []Entry, shown []string, failed int) {
	n := root
	for i := range failed {
		taken := n.child(entries[i])
		for _, c := range n.children {
			if c == taken || c.key != entries[i].Key || c.value != "" && (c.pieces == nil || !fits(c.pieces, entries[i].Value)) {
				continue
			}
			m := c
			for _, e := range entries[i+1:] {
				if m = m.child(e); m == nil {
					break
				}
			}
			if m != nil && m.rule != nil {
				t.say("rule %s would have matched, but entry %s is taken by %s, and the lookup does not backtrack",
					quoted(m.rule.ID), shown[i], quoted(taken.label()))
				return
			}
		}
		n = taken
	}
}

// keys returns the keys of the children, each once, in document order.
func (n *node) keys() []string {
	var keys []string
	for _, c := range n.children {
		if n.byKey[c.key][0] == c {
			keys = append(keys, c.key)
		}
	}
	return keys
}

func keysOf(n *node) string {
	return strings.TrimSuffix(strings.TrimPrefix(listed("", n.keys()), " ("), ")")
}

// listed returns " (`a`, `b`, … 7 more)", or "intro: `a`, `b`, … 7 more" with an intro. It returns
// nothing if there are no names.
func listed(intro string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	out := make([]string, 0, maxListed+1)
	for i, n := range names {
		if i == maxListed {
			out = append(out, fmt.Sprintf("… %d more", len(names)-i))
			break
		}
		out = append(out, quoted(n))
	}
	if intro != "" {
		return intro + ": " + strings.Join(out, ", ")
	}
	return " (" + strings.Join(out, ", ") + ")"
}
