package budget

import (
	"iter"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Selector stands for the keys of a domain that include some entries, in any position: an organisation and all that is
// below it. Without entries it stands for no key. All its texts are spelled as in keys.
type Selector struct {
	Domain string
	Terms  []Term
}

// Term is one entry of a Selector.
type Term struct {
	// Key is empty if any key may have the value.
	Key string
	// Value is the value itself, and Hidden is "=" and its digest. If only the digest is known, both have that.
	Value, Hidden string
}

// Select returns the selector for entries as people type them. A value can be a digest as commands show it.
func Select(domain string, entries []rules.Entry) Selector {
	spelled := func(text string) string { return string(rules.Identity{Domain: text}.Key()) }
	s := Selector{Domain: spelled(domain)}
	for _, e := range entries {
		t := Term{Key: spelled(e.Key), Value: spelled(e.Value), Hidden: "=" + rules.Digest(e.Value)}
		if digest := rules.DigestIn(e.Value); digest != "" {
			t.Value = "=" + digest
			t.Hidden = t.Value
		}
		s.Terms = append(s.Terms, t)
	}
	return s
}

// Includes reports whether the selector stands for a key, which can also be that of a rate.
func (s Selector) Includes(k quota.Key) bool {
	lacksTerm := slices.ContainsFunc(s.Terms, func(t Term) bool { return !t.isIn(k) })
	return !lacksTerm && len(s.Terms) > 0 && domainOf(k) == s.Domain
}

func (t Term) isIn(k quota.Key) bool {
	if !strings.Contains(string(k), t.Value) && !strings.Contains(string(k), t.Hidden) {
		return false // as for most keys, and quicker than reading their entries
	}
	for key, value := range partsOf(k) {
		if (t.Key == "" || t.Key == key) && (value == t.Value || value == t.Hidden) {
			return true
		}
	}
	return false
}

func domainOf(k quota.Key) string {
	if end := strings.IndexAny(string(k), "|#"); end >= 0 {
		return string(k[:end])
	}
	return string(k)
}

// partsOf returns the entries of a key, spelled as in a Term. See rules.Identity.Key for the encoding.
func partsOf(k quota.Key) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		entries, _, _ := strings.Cut(string(k), "#")
		_, rest, more := strings.Cut(entries, "|")
		for more {
			var part string
			part, rest, more = strings.Cut(rest, "|")
			key, value, _ := strings.Cut(part, "=")
			if digest := strings.IndexByte(value, '='); digest >= 0 {
				value = value[digest:]
			}
			if !yield(key, value) {
				return
			}
		}
	}
}
