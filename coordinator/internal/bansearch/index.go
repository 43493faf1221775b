// Package bansearch finds a client's bans from a partial or differently spelled descriptor.
//
// Agents match bans literally, because the client controls the values. Support staff rarely know the exact values: they
// search for org=acme when the ban is on "plan=free, org=acme", or for 192.0.2.7 when it is on ::ffff:192.0.2.7. This
// package bridges that gap for the CLI and the console. It is never on the request path.
package bansearch

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
)

// Scope says how the keys of a ban compare with those of a search.
type Scope uint8

const (
	// SameKeys is a ban with exactly the keys of the search.
	SameKeys Scope = iota
	// FewerKeys is a ban with only some of them, which denies other descriptors too.
	FewerKeys
	// MoreKeys is a ban with a key that the search lacks, so it denies only some of the client's requests.
	MoreKeys
)

// Match is a search result.
type Match[B any] struct {
	Ban   B
	Scope Scope
	// Inside is set if the search names a network and the ban covers only part of it.
	Inside bool
}

// Denies reports whether the ban denies a request with exactly the searched entries.
func (m Match[B]) Denies() bool { return m.Scope != MoreKeys && !m.Inside }

// Index holds the bans of one domain, as values of type B. It is not safe for concurrent use.
type Index[B any] struct {
	set    *rules.Set
	domain string
	// clientKeys is true for keys that identify a client, and false for others, such as the plan.
	clientKeys map[string]bool
	tables     []*table[B]
}

// table holds all bans that have the same keys. Row i of each column belongs to bans[i].
type table[B any] struct {
	columns []*column
	bans    []B
}

// New returns an empty index. If set is nil, matching is case-sensitive and no key is known to name a plan.
func New[B any](set *rules.Set, domain string) *Index[B] {
	return &Index[B]{set: set, domain: domain, clientKeys: set.EntryKeys(domain)}
}

// Add adds a ban. Its entries are as rules.BlockedBy returns them.
func (x *Index[B]) Add(ban B, entries []rules.Entry) {
	t := x.tableFor(entries)
	t.bans = append(t.bans, ban)
	for i, e := range x.set.Folded(x.domain, entries) {
		t.columns[i].add(e.Value)
	}
}

func (x *Index[B]) tableFor(entries []rules.Entry) *table[B] {
	for _, t := range x.tables {
		if slices.EqualFunc(t.columns, entries, func(c *column, e rules.Entry) bool { return c.key == e.Key }) {
			return t
		}
	}
	t := &table[B]{}
	for _, e := range entries {
		t.columns = append(t.columns, newColumn(e.Key))
	}
	x.tables = append(x.tables, t)
	return t
}

// Find returns the bans on the client that entries identify. If a key is repeated, its first value is used.
func (x *Index[B]) Find(entries []rules.Entry) (all []Match[B]) {
	folded := x.set.Folded(x.domain, entries)
	for _, t := range x.tables {
		scope, isRelated := x.scopeOf(t, entries)
		if !isRelated {
			continue
		}
		var filters []filter
		for _, c := range t.columns {
			if i := indexOfKey(entries, c.key); i >= 0 {
				filters = append(filters, c.filterFor(entries[i], folded[i]))
			}
		}
		all = append(all, t.matches(filters, scope)...)
	}
	return all
}

// Hidden returns the bans whose value for key is hashed, and so cannot be tested against a network.
func (x *Index[B]) Hidden(key string) (all []B) {
	for _, t := range x.tables {
		if c := t.column(key); c != nil {
			for _, row := range c.hidden {
				all = append(all, t.bans[row])
			}
		}
	}
	return all
}

// scopeOf compares the keys of a table with those of a search. If each has a key that the other lacks, they can still
// name one client: "tokens=free, org=acme" and "requests=free, org=acme" do, but "path=/, user=ann" and
// "path=/, ip=192.0.2.1" do not.
func (x *Index[B]) scopeOf(t *table[B], entries []rules.Entry) (scope Scope, isRelated bool) {
	var shared, onlyInBan, onlyInSearch []string
	for _, c := range t.columns {
		if indexOfKey(entries, c.key) < 0 {
			onlyInBan = append(onlyInBan, c.key)
		} else {
			shared = append(shared, c.key)
		}
	}
	for _, e := range entries {
		if t.column(e.Key) == nil {
			onlyInSearch = append(onlyInSearch, e.Key)
		}
	}
	switch {
	case len(shared) == 0:
		return MoreKeys, false
	case len(onlyInBan) == 0 && len(onlyInSearch) == 0:
		return SameKeys, true
	case len(onlyInBan) == 0:
		return FewerKeys, true
	case len(onlyInSearch) == 0:
		return MoreKeys, true
	case x.namesClient(onlyInBan) && x.namesClient(onlyInSearch):
		return MoreKeys, false
	}
	return MoreKeys, x.namesClient(shared)
}

func (x *Index[B]) namesClient(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return x.clientKeys[key] })
}

func indexOfKey(entries []rules.Entry, key string) int {
	return slices.IndexFunc(entries, func(e rules.Entry) bool { return e.Key == key })
}

// column returns nil if the table lacks the key.
func (t *table[B]) column(key string) *column {
	for _, c := range t.columns {
		if c.key == key {
			return c
		}
	}
	return nil
}

// matches returns the bans that pass all filters. It reads only the rows of the most selective one, because a list
// can search for thousands of clients who all have plan=free.
func (t *table[B]) matches(filters []filter, scope Scope) (all []Match[B]) {
	selective := slices.MinFunc(filters, func(a, b filter) int { return a.size() - b.size() })
	for _, row := range selective.rows() {
		worst := sameClient
		for _, f := range filters {
			worst = max(worst, f.compare(row))
		}
		if worst != otherClient {
			all = append(all, Match[B]{Ban: t.bans[row], Scope: scope, Inside: worst == insideNetwork})
		}
	}
	return all
}
