package rules

import (
	"slices"
	"strings"
)

// Envoy's :path includes the query, and servers route /login/ to /login or redirect it there. Neither may take a
// request away from the rate limit of its path. So a path without a source is matched again without its query, and then
// with its trailing slash removed or added. It moves only to a narrower descriptor that has a rate limit:
//
//	request          rules                      counted as
//	/login?next=/    /login                     /login
//	/login/          /login and /*              /login
//	/accounts        /accounts/                 /accounts/
//	/export          /export/*                  /export/
//	/export          /export/* and /*           /export, as from a source
//	/search?q=a      /search?q=* and /search    /search?q=a
//	/api/users?a=1   /api/*                     /api/users?a=1, which only rate limits shorten (path_counter.go)

// withoutQuery returns a path without its query and fragment.
func withoutQuery(path string) string {
	if i := strings.IndexAny(path, "?#"); i >= 0 {
		return path[:i]
	}
	return path
}

// barePath returns a path without its query and its trailing slashes. The root keeps its slash.
func barePath(path string) string {
	path = withoutQuery(path)
	return path[:max(1, len(strings.TrimRight(path, "/")))]
}

func hasQueryOrSlash(e Entry) bool { return isPath(e.Value) && barePath(e.Value) != e.Value }

// limitsPath reports whether the descriptor has a path, and a rate limit outside the dialect envoyproxy at or below it.
func (n *node) limitsPath() bool {
	return n.ignoresPathCase() &&
		n.hasRule(func(r *Rule) bool { return r.dialect != DialectEnvoyproxy && r.hasRateLimit() })
}

func (r *Rule) hasRateLimit() bool {
	return slices.ContainsFunc(r.Limits, func(l Limit) bool { return !l.IsBudget() })
}

// notePathLimits records which children of n limit a path, so that other requests skip all of this file.
func (s *Set) notePathLimits(n *node) {
	for _, c := range n.children {
		c.isPathLimit = c.limitsPath()
		n.hasPathLimits = n.hasPathLimits || c.isPathLimit
		hasSlash := strings.HasSuffix(c.value, "/") || isDirectoryPattern(c.value)
		if c.isPathLimit && hasSlash && c.value != "/" && c.value != "/*" {
			n.hasSlashes = true
			s.hasSlashes = true
		}
	}
}

// mayDifferInSlash reports whether some entry may be a path of the rules with a query, or with another trailing slash.
func (s *Set) mayDifferInSlash(entries []Entry) bool {
	return slices.ContainsFunc(entries, func(e Entry) bool {
		return s.hasSlashes && isPath(e.Value) || hasQueryOrSlash(e)
	})
}

// rematched returns the spelling of a path under which a narrower child of n limits it, or else asSent. That is the
// entry as it is counted if nothing but its case changes.
func (n *node) rematched(e, asSent Entry) Entry {
	best := n.child(asSent)
	if best != nil && best.value != "" && (best.pieces == nil || best.asEnvoyproxy || strings.Contains(best.value, "?")) {
		return asSent
	}
	counted := asSent
	// try reports whether the spelling is an exact value of the rules, which ends the search.
	try := func(path string, isAdded bool) bool {
		spelling := n.recased(Entry{e.Key, path}, 0)
		c := n.child(spelling)
		if c == nil || c.value == "" {
			return false
		}
		leavesForDirectory := isAdded && best != nil && strings.HasSuffix(c.value, "*")
		if c.isPathLimit && n.isNarrower(c, best) && !leavesForDirectory {
			best = c
			counted = spelling
		}
		return c.pieces == nil
	}
	path := withoutQuery(e.Value)
	switch bare := barePath(path); {
	case path != e.Value && try(path, false):
	case bare != path && try(bare, false):
	case n.hasSlashes && bare != "/" && len(bare)+1 != len(path):
		try(bare+"/", bare == path)
	}
	return counted
}

// isNarrower reports whether a child of n with a value takes precedence over another, which may be nil.
func (n *node) isNarrower(c, than *node) bool {
	return than == nil || than.value == "" || c.pieces == nil || n.precedes(c, than)
}
