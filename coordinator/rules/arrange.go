package rules

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// maxArranged bounds how many descriptors Arrange visits. If many nested rules have the same key,
// it would otherwise try every order of the values.
const maxArranged = 1000

// Arrange sorts the entries of a descriptor for Match, if their order has no meaning, as in the
// query of a URL. It looks for an order that matches a rule. If there are several rules, it
// prefers the rule with the most values, then with the most patterns, then with the first ID in
// the alphabet.
//
// The result does not depend on the given order, so the same entries are always counted in the
// same bucket. A descriptor without limit and children exempts requests, and Arrange treats it as
// a rule. If no rule matches, the result is the order that matches the most entries.
func (s *Set) Arrange(domain string, entries []Entry) { s.ArrangeFrom(domain, entries, nil) }

// ArrangeFrom is Arrange for entries of which some come from sources. Resolve comes after it.
func (s *Set) ArrangeFrom(domain string, entries []Entry, sources []Source) {
	if len(entries) < 2 {
		return
	}
	folded := s.caselessIn(domain).spellingsOf(entries)
	slices.SortFunc(entries, func(a, b Entry) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(folded.of(a).Value, folded.of(b).Value))
	})
	if !s.HasDomain(domain) || len(entries) > MaxDepth {
		return
	}
	start := arrangement{domain: domain, entries: entries, sources: sources, folded: folded, at: s.domains[domain]}
	best, matched := start.search(normal.Path)
	if !matched && hasPath(sources) { // as in Resolve
		if asDirectory, ok := start.search(normal.Directory); ok {
			best = asDirectory
		}
	}
	copy(entries, best)
}

// search returns the best order, and whether it matches. It works on a copy of a, so it can be repeated.
func (a arrangement) search(pathForm normal.Form) (best []Entry, matched bool) {
	a.pathForm = pathForm
	a.best = slices.Clone(a.entries)
	a.visit(a.at, score{})
	return a.best, a.score.matches == 1
}

// arrangement is a search through all orders.
type arrangement struct {
	domain  string
	entries []Entry // first the matched entries, then the others, sorted
	sources []Source
	folded  foldedEntries
	best    []Entry
	at      *node // the descriptor that best matches
	score   score // of best
	visited int
	// pathForm is the form of paths that were sent without a trailing slash.
	pathForm normal.Form
}

// score says how well a descriptor matches the entries.
type score struct {
	matches                 int // 1 if it is a rule or an exemption and matches all entries
	taken, values, patterns int
}

func (f score) compare(g score) int {
	return cmp.Or(cmp.Compare(f.matches, g.matches), cmp.Compare(f.taken, g.taken),
		cmp.Compare(f.values, g.values), cmp.Compare(f.patterns, g.patterns))
}

func (a *arrangement) visit(n *node, f score) {
	if a.visited++; a.visited > maxArranged {
		return
	}
	if f.taken == len(a.entries) && n.endsMatch() {
		f.matches = 1
	}
	c := f.compare(a.score)
	if c > 0 || c == 0 && n != a.at && n.id(a.domain) < a.at.id(a.domain) {
		a.score, a.at = f, n
		copy(a.best, a.entries)
	}
	rest := a.entries[f.taken:]
	for i, e := range rest {
		if i > 0 && e == rest[i-1] {
			continue
		}
		child := n.child(n.respelled(a.folded.of(e), a.sources, a.pathForm))
		if child == nil {
			continue
		}
		next := score{taken: f.taken + 1, values: f.values, patterns: f.patterns}
		switch {
		case child.pieces != nil:
			next.patterns++
		case child.value != "":
			next.values++
		}
		copy(rest[1:i+1], rest[:i])
		rest[0] = e
		a.visit(child, next)
		copy(rest[:i], rest[1:i+1])
		rest[i] = e
	}
}
