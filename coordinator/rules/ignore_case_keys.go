package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/internal/caseless"
)

// With `ignore_case`, values are compared without letter case and surrounding space. It holds for the descriptor's key
// in the whole domain, because blocks, counters and erasures name a customer by key and value, and by no rule.
//
// Values are folded where they come in: those of rules when they are read, and those of requests and commands in
// Resolve. All that follows compares bytes. So a key from before the edit, like login=Ann, stays a key that its rule
// counts, although no request has it any more.

// caselessKeys has the keys of a domain that ignore case, each with the first descriptor that says so.
type caselessKeys map[string]*node

// Folded returns entries with the values as the domain compares them: see `ignore_case`. If none differs, it returns
// entries itself. It never changes them.
func (s *Set) Folded(domain string, entries []Entry) []Entry {
	keys := s.caselessIn(domain)
	if keys == nil {
		return entries
	}
	var folded []Entry
	for i, e := range entries {
		if spelled := keys.folded(e); spelled != e {
			if folded == nil {
				folded = slices.Clone(entries)
			}
			folded[i] = spelled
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

// foldedEntries has the entries that folding changes, for a search that looks at each of them many times.
type foldedEntries map[Entry]Entry

func (keys caselessKeys) spellingsOf(entries []Entry) (all foldedEntries) {
	for i := 0; keys != nil && i < len(entries); i++ {
		if spelled := keys.folded(entries[i]); spelled != entries[i] {
			if all == nil {
				all = foldedEntries{}
			}
			all[entries[i]] = spelled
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

// misses reports whether no request has a part any more, because its value is not folded.
func (keys caselessKeys) misses(p Part) bool {
	e := Entry{p.Key, p.Value}
	return keys.folded(e) != e
}

// folded returns the value of the entry at a depth as the rule compares it.
func (r *Rule) folded(depth int, value string) string {
	if depth < len(r.encodings) && r.encodings[depth].caseless {
		return caseless.Value(value)
	}
	return value
}

// ignoreCase reads the key `ignore_case` of a descriptor that has its key and value. In the first reading it only
// notes the key: see builder.read.
func (b *builder) ignoreCase(n *node, domain string, f, value field) {
	asks := b.since(quota.EnforcementVersion, f).Bool()
	if asks {
		b.set.noteCaseless(domain, n)
	}
	first := b.caseless[domain][n.key]
	if first == nil {
		return
	}
	n.caseless = true
	n.asksCaseless = asks
	if f.Exists() && !asks {
		f.Problem("`ignore_case` is true for %s %s, which applies to the whole domain; rename one of the keys",
			quoted(n.key), b.place(first))
	}
	if n.value == "" {
		return
	}
	spelled, ok := caseless.Pattern(n.value)
	switch {
	case !ok:
		value.Problem("`value` has a character that `ignore_case` reads as `*`; use `*` for a pattern")
	case spelled == "":
		value.Problem("`value` contains only whitespace, which `ignore_case` removes; omit it to match all values")
	default:
		n.value = spelled
	}
}

func (s *Set) noteCaseless(domain string, n *node) {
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

// doubtCaseless doubts the keys below n that ignore case only because of a descriptor in another place.
func (b *builder) doubtCaseless(domain string, n *node) {
	for _, c := range n.children {
		rivals := n.byKey[c.key]
		if !c.caseless || rivals[0] != c || slices.ContainsFunc(rivals, func(r *node) bool { return r.asksCaseless }) {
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

// losesSpelling reports whether requests may not reach an account any more, because one of its keys begins to ignore
// case. Nobody knows how a hidden value was spelled.
func (e *Edit) losesSpelling(k quota.Key) bool {
	if e.new == nil || e.new.caseless == nil {
		return false
	}
	id, _ := DecodeBudgetKey(k) // a key that does not decode has no parts
	was, now := e.old.caselessIn(id.Domain), e.new.caselessIn(id.Domain)
	return slices.ContainsFunc(id.Parts, func(p Part) bool {
		begins := was[p.Key] == nil && now[p.Key] != nil
		return begins && (p.Digest != "" || now.misses(p))
	})
}
