package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
)

// With `ignore_case`, comparisons ignore letter case and surrounding whitespace. The setting applies to the
// descriptor's key throughout the domain, because blocks, counters and erasures identify a customer by key and value,
// not by rule.
//
// Values are folded on input: rule values during parsing, and request and command values in Resolve. Everything
// downstream compares bytes. A key that predates the setting, like login=Ann, therefore still belongs to its rule,
// although no request produces it.

// caselessKeys maps each case-insensitive key of a domain to the first descriptor that sets `ignore_case`.
type caselessKeys map[string]*node

// Folded applies the domain's `ignore_case` settings to entries. It never modifies the slice, and returns it as is if
// no value changes.
func (s *Set) Folded(domain string, entries []Entry) []Entry {
	keys := s.caselessIn(domain)
	if keys == nil {
		return entries
	}
	var folded []Entry
	for i, e := range entries {
		if canonical := keys.folded(e); canonical != e {
			if folded == nil {
				folded = slices.Clone(entries)
			}
			folded[i] = canonical
		}
	}
	if folded == nil {
		return entries
	}
	return folded
}

func (s *Set) caselessIn(domain string) caselessKeys {
	if s == nil || s.caseless == nil {
		return nil
	}
	return s.caseless[domain]
}

func (keys caselessKeys) folded(e Entry) Entry {
	if keys[e.Key] != nil {
		e.Value = caseless.Value(e.Value)
	}
	return e
}

// foldedEntries caches the entries that folding changes, for searches that visit each entry many times.
type foldedEntries map[Entry]Entry

func (keys caselessKeys) spellingsOf(entries []Entry) (all foldedEntries) {
	for i := 0; keys != nil && i < len(entries); i++ {
		if canonical := keys.folded(entries[i]); canonical != entries[i] {
			if all == nil {
				all = foldedEntries{}
			}
			all[entries[i]] = canonical
		}
	}
	return all
}

func (all foldedEntries) of(e Entry) Entry {
	if all == nil {
		return e
	}
	return cmp.Or(all[e], e)
}

// misses reports whether a part is unreachable because its value is not folded.
func (keys caselessKeys) misses(p Part) bool {
	e := Entry{p.Key, p.Value}
	return keys.folded(e) != e
}

// folded returns the value at the given depth, case-folded if the rule requires it.
func (r *Rule) folded(depth int, value string) string {
	if depth < len(r.encodings) && r.encodings[depth].caseless {
		return caseless.Value(value)
	}
	return value
}

// ignoreCase parses the `ignore_case` field, once the descriptor's key and value are set. The first pass only records
// the key (see builder.read).
func (b *builder) ignoreCase(n *node, domain string, f, value field) {
	enabled := b.since(quota.EnforcementVersion, f).Bool()
	if enabled {
		b.set.recordCaseless(domain, n)
	}
	first := b.caseless[domain][n.key]
	if first == nil {
		return
	}
	n.caseless = true
	n.asksCaseless = enabled
	if f.Exists() && !enabled {
		f.Problem("`ignore_case` is true for %s %s, which applies to the whole domain; rename one of the keys",
			quoted(n.key), b.place(first))
	}
	if n.value == "" {
		return
	}
	canonical, ok := caseless.Pattern(n.value)
	switch {
	case !ok:
		value.Problem("`value` has a character that `ignore_case` reads as `*`; use `*` for a pattern")
	case canonical == "":
		value.Problem("`value` contains only whitespace, which `ignore_case` removes; omit it to match all values")
	default:
		n.value = canonical
	}
}

func (s *Set) recordCaseless(domain string, n *node) {
	if s.caseless == nil {
		s.caseless = map[string]caselessKeys{}
	}
	if s.caseless[domain] == nil {
		s.caseless[domain] = caselessKeys{}
	}
	if s.caseless[domain][n.key] == nil {
		s.caseless[domain][n.key] = n
	}
}

// doubtCaseless warns about children of n that are case-insensitive only because of a descriptor elsewhere.
func (b *builder) doubtCaseless(domain string, n *node) {
	for _, c := range n.children {
		siblings := n.byKey[c.key]
		if !c.caseless || siblings[0] != c || slices.ContainsFunc(siblings, func(r *node) bool { return r.asksCaseless }) {
			continue
		}
		first := b.set.caseless[domain][c.key]
		b.doubt(c, "%s ignores case here too, because it does at %s:%d. If that is intended, set `ignore_case: true` "+
			"here; otherwise rename one of the keys", quoted(c.key), first.file, first.line)
	}
}

// caselessText lists the keys on the path to r that ignore case.
func (r *Rule) caselessText() string {
	var keys []string
	for _, step := range r.node.path() {
		if step.caseless {
			keys = append(keys, step.key)
		}
	}
	return strings.Join(keys, ", ")
}

// orphansByFolding reports whether the edit may orphan an account by enabling `ignore_case` on one of its keys. Hashed
// values are assumed to be affected, because their case is unknown.
func (e *Edit) orphansByFolding(k quota.Key) bool {
	if e.new == nil || e.new.caseless == nil {
		return false
	}
	id, _ := DecodeBudgetKey(k) // a key that does not decode has no parts
	oldKeys := e.old.caselessIn(id.Domain)
	newKeys := e.new.caselessIn(id.Domain)
	return slices.ContainsFunc(id.Parts, func(p Part) bool {
		newlyCaseless := oldKeys[p.Key] == nil && newKeys[p.Key] != nil
		return newlyCaseless && (p.Digest != "" || newKeys.misses(p))
	})
}
