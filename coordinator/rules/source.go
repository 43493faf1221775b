package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A value from a source has a normal form, and a rule may spell the same thing otherwise. The coordinator finds rules by
// keys, and cannot know where a value came from. So the second try does not change Match. It gives the value the
// rule's spelling, and all that follows sees a value that matches as written:
//
//	request      from the source   rule                  counted as
//	/docs/       /docs             value: /docs/         /docs/
//	A.Shop.test  a.shop.test       value: "*.Shop.test"  a.Shop.test
//	10.9.1.1     10.9.1.1          value: 10.9.0.0/16    10.9.0.0/16
//	10.9.1.1     10.9.1.1          range: 10.9.0.0/16    10.9.1.1@10.9.0.0/16

// Source says that the value of a descriptor's key comes from a source like client:ip, and so has a normal form.
type Source struct {
	Key  string
	Form normal.Form
}

func formOf(sources []Source, key string) normal.Form {
	for _, s := range sources {
		if s.Key == key {
			return s.Form
		}
	}
	return 0
}

// Resolve returns the entries under which a request is matched and counted. They differ from the given ones if a rule
// names the value of a source in another spelling, has an address in its `range`, or ignores case. Otherwise Resolve
// returns entries itself and allocates nothing. It never changes them.
func (s *Set) Resolve(domain string, entries []Entry, sources []Source) []Entry {
	entries = s.Folded(domain, entries)
	if s == nil || len(sources) == 0 && !s.ranges {
		return entries
	}
	n, resolved := s.domains[domain], entries
	for i := 0; n != nil && i < len(entries); i++ {
		e := n.respelled(entries[i], formOf(sources, entries[i].Key))
		if e != entries[i] {
			if &resolved[0] == &entries[0] {
				resolved = slices.Clone(entries)
			}
			resolved[i] = e
		}
		n = n.child(e)
	}
	return resolved
}

// Readings returns what entries can mean that somebody has typed, in any order. The first reading is as written, as
// Envoy would send them. The second is as sources would give them. Each is arranged and resolved. A reading is left
// out if no rule matches it or if it has the key of the other, but there is always one.
func (s *Set) Readings(domain string, typed []Entry) [][]Entry {
	typed = s.Folded(domain, typed)
	written := slices.Clone(typed)
	if !s.HasDomain(domain) {
		return [][]Entry{written}
	}
	var sources []Source
	sourced := slices.Clone(typed)
	for i, e := range typed {
		form := normal.Guess(e.Key, e.Value)
		if form != 0 {
			sources = append(sources, Source{e.Key, form})
		}
		written[i] = s.domains[domain].named(e)
		sourced[i].Value = form.Of(written[i].Value, normal.IPv6Bits)
		written[i] = withPrefixLength(written[i])
	}
	s.Arrange(domain, written)
	written = s.Resolve(domain, written, nil)
	s.ArrangeFrom(domain, sourced, sources)
	sourced = s.Resolve(domain, sourced, sources)
	first, second := s.Match(domain, written), s.Match(domain, sourced)
	switch {
	case second == nil:
		return [][]Entry{written}
	case first == nil:
		return [][]Entry{sourced}
	case string(appendEntries(nil, domain, written, first.encodings)) == string(appendEntries(nil, domain, sourced, second.encodings)):
		return [][]Entry{written}
	}
	return [][]Entry{written, sourced}
}
