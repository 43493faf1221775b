package rules

import (
	"slices"
	"sync"
	"weak"
)

// GainsKeysSince reports whether the rule may count keys that it did not count in an older set. A new rule gains none if
// all its keys have the same past: it has a single key, or no limit has counted any of them.
func (r *Rule) GainsKeysSince(old *Set) bool {
	path, root, gains := r.node.path(), old.domains[r.Domain], false
	if root == nil || len(path) == 0 {
		return false
	}
	c := root.comparison
	c.mu.Lock()
	defer c.mu.Unlock()
	if newer := path[0].parent; c.newer.Value() != newer {
		c.newer = weak.Make(newer)
		c.keeps = map[childrenOf]bool{}
		c.counts = map[string]bool{}
	}
	was := root
	for _, n := range path {
		same := was.exact[Entry{n.key, n.value}]
		if same == nil {
			return slices.ContainsFunc(path, (*node).open) && c.mayCount(root, path)
		}
		gains = gains || same.share != n.share || same.hash != n.hash || n.open() && !c.keepsChildren(n.parent, was, n.key)
		was = same
	}
	return gains
}

// comparison belongs to the root of a domain, and remembers answers about the domain in one newer set. The ledger asks
// about every rule, and each answer looks at all siblings, so without it an edit would take quadratic time. It changes no result.
type comparison struct {
	mu sync.Mutex
	// newer is the root in the newer set. With a strong pointer, one old set would keep all later ones in memory.
	newer  weak.Pointer[node]
	keeps  map[childrenOf]bool // by the node of the older set
	counts map[string]bool     // by the keys and exact values of a path
	// accepts has the keys and exact values of all descriptors of the domain itself. An open one has the empty value.
	accepts map[Entry]bool
}

type childrenOf struct {
	parent *node
	key    string
}

// open reports whether the node accepts more than one value.
func (n *node) open() bool { return n.value == "" || n.pieces != nil }

// step returns the key of the node, with its value unless it is open.
func (n *node) step() Entry {
	if n.open() {
		return Entry{Key: n.key}
	}
	return Entry{n.key, n.value}
}

func (c *comparison) mayCount(root *node, path []*node) bool {
	if c.accepts == nil {
		c.accepts = map[Entry]bool{}
		root.walk(func(n *node) { c.accepts[n.step()] = true })
	}
	steps := make([]Entry, len(path))
	for i, n := range path {
		if steps[i] = n.step(); !n.open() && !c.accepts[steps[i]] && !c.accepts[Entry{Key: n.key}] {
			return false
		}
	}
	shape := string(appendEntries(nil, "", steps, nil))
	counts, known := c.counts[shape]
	if !known {
		counts = root.mayCount(path)
		c.counts[shape] = counts
	}
	return counts
}

// mayCount reports whether a limit below n may count requests that follow a path of another set.
func (n *node) mayCount(path []*node) bool {
	if len(path) == 0 {
		return n.rule != nil && len(n.rule.Limits) > 0
	}
	step := path[0]
	if !step.open() {
		c := n.child(Entry{step.key, step.value})
		return c != nil && c.mayCount(path[1:])
	}
	return slices.ContainsFunc(n.byKey[step.key], func(c *node) bool { return c.mayCount(path[1:]) })
}

func (c *comparison) keepsChildren(n, old *node, key string) bool {
	keeps, known := c.keeps[childrenOf{old, key}]
	if !known {
		keeps = n.keepsChildren(old, key)
		c.keeps[childrenOf{old, key}] = keeps
	}
	return keeps
}

// keepsChildren reports whether n has all children with a key that an older node had, and its patterns in the same order.
func (n *node) keepsChildren(old *node, key string) bool {
	for _, c := range old.byKey[key] {
		if n.exact[Entry{key, c.value}] == nil {
			return false
		}
	}
	patterns := slices.DeleteFunc(slices.Clone(n.wild[key]), func(c *node) bool { return old.exact[Entry{key, c.value}] == nil })
	return slices.EqualFunc(patterns, old.wild[key], func(a, b *node) bool { return a.value == b.value })
}
