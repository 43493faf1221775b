package rules

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Set is the rules of all documents. It is immutable and safe for concurrent
// use; the zero Set, and a nil one, have no rules.
type Set struct {
	domains map[string]*node
	names   []string // of the domains, sorted
	rules   []*Rule  // in document order
	doubts  []Problem
	unnamed []unnamedAlgorithm
	needs   quota.ClusterVersion
	budgets budgets
	ranges  bool // some descriptor has a `range`
	size    size
	files   []string // the names of the sources
	// single has the rules for single keys that have limits of their own, by the rule of the document and by
	// EntriesOf. It is nil if there are none.
	single map[*Rule]map[string]*Rule
	// spellings has the descriptors with a path among those, by their folded key. It is nil if there are none.
	spellings map[string][]storedSpelling
	// expiries has the temporary rate limits among those that agents end. It is nil if there are none.
	expiries *expiries
	// strict has the result of Refusal for each domain with `strict: true`.
	strict map[string]*Rule
	// caseless has the keys with ignore_case by domain. It is nil if there are none.
	caseless map[string]caselessKeys
	// These say that some node has the flag of the same name.
	hasPaths, hasCapitals, hasSlashes, hasNetworks bool
	hasAllowlist                                   bool
	// digestValues has the keys and values of the descriptors that match by digest. It is nil if there are none.
	digestValues map[Entry]bool
}

// node is one descriptor of a document, or the domain itself (the root). The tree has the
// structure of the document.
type node struct {
	key, value string
	// pieces are the literal parts around each `*` of value; nil if value has no `*`.
	pieces []string
	// emptyValue says that `value` is written but empty, which means the same as none.
	emptyValue bool
	// shadow and quotaMode are as written, even without a limit.
	shadow, quotaMode bool
	// hasParts says of a root that some document of the domain has `merge: true`.
	hasParts bool
	// share is share_threshold: all values that match the pattern share one bucket.
	share bool
	// valued is value_to_metric: metrics of rules at and below this node show its value.
	valued bool
	// hash is hash_value: keys have the digest of the value.
	hash bool
	// hashWritten says that the descriptor has `hash_value`, whether true or false.
	hashWritten bool
	// caseless says that the key ignores case, so that value is folded. asksCaseless says that it is written here.
	caseless, asksCaseless bool
	// ranged says that value is the pattern of a `range`, and hasRanges that some child has one.
	ranged, hasRanges bool
	// hasPaths says that some child matches paths in any case, and hasCapitals that such a child is not in lowercase
	// ASCII. hasNetworks says that some `remote_address` child has a network or an IPv6 address as its value.
	hasPaths, hasCapitals, hasNetworks bool
	// isPathLimit caches limitsPath, and hasPathLimits says that it holds for some child. hasSlashes says that such a
	// child matches a path only with a trailing slash.
	isPathLimit, hasPathLimits, hasSlashes bool
	// digest is set if value is the digest of the secret that the descriptor matches. hasDigestValues says that some
	// child has one.
	digest          string
	hasDigestValues bool
	// asEnvoyproxy says that the descriptor and all below it have the dialect envoyproxy, so values count as sent.
	asEnvoyproxy bool
	// Only roots have hides, unmatched and comparison. hides has the keys whose values are hidden
	// anywhere in the domain. unmatched is the rule for overrides if no other rule matches.
	hides      map[string]bool
	unmatched  *Rule
	comparison *comparison

	parent   *node
	children []*node // in document order
	// exact has all children by key and value. The value of a child without value is empty,
	// and the value of a pattern is its text.
	exact map[Entry]*node
	// wild has the children with a pattern by key, in document order.
	wild map[string][]*node
	// indexes has an index for each key of wild with more than fewPatterns.
	indexes map[string]*patternIndex
	// byKey has all children by key, in document order.
	byKey map[string][]*node
	// digests has children by key and digest of their value. It has only long values, and keys for
	// which a child has hash_value.
	digests map[Entry]*node
	spelled spellings
	rule    *Rule // nil for a descriptor without limit

	file string
	line int
}

// Domains returns the names of the domains, sorted.
func (s *Set) Domains() []string {
	if s == nil {
		return nil
	}
	return slices.Clone(s.names)
}

// HasDomain reports whether a document defines the domain.
func (s *Set) HasDomain(domain string) bool { return s != nil && s.domains[domain] != nil }

// Rules returns all rules in document order. The slice must not be changed.
func (s *Set) Rules() []*Rule {
	if s == nil {
		return nil
	}
	return s.rules
}

// Unmatched returns one rule for each domain, sorted by domain. It applies to overrides if no
// other rule matches. These rules have no limits and are not in Rules.
func (s *Set) Unmatched() []*Rule {
	if s == nil {
		return nil
	}
	var all []*Rule
	for _, name := range s.names {
		all = append(all, s.domains[name].unmatched)
	}
	return all
}

// Match returns the rule for a descriptor of a request, or nil. For each entry it goes one
// level down, to the first of these children:
//
//  1. the child with this key and value,
//  2. the first pattern in document order that matches the value,
//  3. the child with this key and without value.
//
// It never goes back to try another child. The last entry must lead to a descriptor with a
// limit. Source: envoyproxy/ratelimit, config_impl.go, GetLimit. It allocates nothing.
//
// The entries are those that Resolve returns.
func (s *Set) Match(domain string, entries []Entry) *Rule {
	if s == nil {
		return nil
	}
	n := s.domains[domain]
	for i := 0; n != nil && i < len(entries); i++ {
		n = n.child(entries[i])
	}
	if n == nil {
		return nil
	}
	if s.single != nil {
		return s.singleFor(n.rule, domain, entries)
	}
	return n.rule
}

// child returns the child that matches an entry, or nil.
func (n *node) child(e Entry) *node {
	if e.Value != "" {
		if c := n.exact[e]; c != nil {
			return c
		}
	}
	if c := n.pattern(e); c != nil {
		return c
	}
	return n.exact[Entry{Key: e.Key}]
}

// add appends a child; the caller has checked that it is not there yet.
func (n *node) add(c *node) {
	c.parent = n
	n.children = append(n.children, c)
	if n.exact == nil {
		n.exact, n.byKey = map[Entry]*node{}, map[string][]*node{}
	}
	n.byKey[c.key] = append(n.byKey[c.key], c)
	n.exact[Entry{c.key, c.value}] = c
	if strings.Contains(c.value, "*") {
		c.pieces = strings.Split(c.value, "*")
		if n.wild == nil {
			n.wild = map[string][]*node{}
		}
		n.wild[c.key] = append(n.wild[c.key], c)
	}
}

// path returns the descriptors from the top level down to n.
func (n *node) path() []*node {
	var p []*node
	for ; n.parent != nil; n = n.parent {
		p = append(p, n)
	}
	slices.Reverse(p)
	return p
}

// label returns the descriptor as key=value, for people.
func (n *node) label() string {
	if n.value == "" {
		return n.key
	}
	return n.key + "=" + n.shown()
}

// shown returns the value for people, or its digest if it is hidden. Patterns are not hidden.
func (n *node) shown() string {
	if n.hash && n.value != "" && !strings.Contains(n.value, "*") {
		return "=" + n.valueDigest()
	}
	return n.value
}

// id returns the Rule.ID of the descriptor n. Separators in keys and values are escaped, so that
// each descriptor has another ID. A `=` at the begin of a value is escaped too, because hidden
// values begin with it.
func (n *node) id(domain string) string {
	var b strings.Builder
	b.WriteString(escapeLabel(domain, "/"))
	for i, step := range n.path() {
		if i == 0 {
			b.WriteByte('/')
		} else {
			b.WriteByte('|')
		}
		b.WriteString(escapeLabel(step.key, "|="))
		if step.value != "" {
			b.WriteByte('=')
			shown := step.shown()
			if rest, ok := strings.CutPrefix(step.value, "="); ok && shown == step.value && step.digest == "" {
				b.WriteString("%3D")
				shown = rest
			}
			b.WriteString(escapeLabel(shown, "|"))
		}
	}
	return b.String()
}

// escapeLabel escapes separators, `%` and control characters. Letters of all alphabets stay
// readable.
func escapeLabel(text, separators string) string {
	special := func(c byte) bool {
		return c == '%' || c < ' ' || c == 0x7f || strings.IndexByte(separators, c) >= 0
	}
	var b strings.Builder
	for i := range len(text) {
		if special(text[i]) {
			b.Write(appendEscape(nil, text[i]))
		} else {
			b.WriteByte(text[i])
		}
	}
	return b.String()
}
