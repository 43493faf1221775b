package budget

import (
	"iter"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Selector matches the keys of a domain that contain all its terms, in any position. It finds everything of one
// customer, to list or erase it: org=acme matches the keys of org=acme and of org=acme, user=ann. Without terms it
// matches nothing. Its strings are escaped as in keys.
type Selector struct {
	Domain string
	Terms  []Term
}

// Term is one key-value pair of a descriptor that a Selector requires.
type Term struct {
	// Key is the descriptor key, such as "org". If it is empty, the value matches under any.
	Key string
	// Value is the plain value. Hidden is "=" and its digest, for keys that store the value hashed. If only the digest is
	// known, both hold that form.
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

// SelectorOf returns the selector for the customer who has the keys of an account.
func SelectorOf(k quota.Key) Selector {
	s := Selector{Domain: domainOf(k)}
	for key, value := range partsOf(k) {
		s.Terms = append(s.Terms, Term{Key: key, Value: value, Hidden: value})
	}
	return s
}

// Includes reports whether the selector matches a key, of a budget or of a rate limit.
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

// partsOf yields the descriptor's key-value pairs in k, in the form of a Term. See rules.Identity.Key for the encoding.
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
