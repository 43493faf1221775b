package rules

import (
	"slices"
	"sync"
	"weak"
)

// This file is frozen: only the ledger's guesses from before quota.StrictVersion use it.

// GainsKeysSince reports whether the rule may match keys that it did not match in old. It is false for a new rule whose
// keys all share the same history: either there is only one, or none was limited before.
func (r *Rule) GainsKeysSince(old *Set) bool {
	path := r.node.path()
	root := old.domains[r.Domain]
	gains := false
	if root == nil || len(path) == 0 {
		return false
	}
	c := root.comparison
	c.mu.Lock()
	defer c.mu.Unlock()
	if newer := path[0].parent; c.newer.Value() != newer {
		c.newer = weak.Make(newer)
		c.keeps = map[siblingGroup]bool{}
		c.counts = map[string]bool{}
	}
	oldParent := root
	for _, n := range path {
		oldNode := oldParent.exact[Entry{n.key, n.value}]
		if oldNode == nil {
			return slices.ContainsFunc(path, (*node).open) && c.mayCount(root, path)
		}
		encodingChanged := oldNode.share != n.share || oldNode.hash != n.hash
		gains = gains || encodingChanged || n.open() && !c.keepsChildren(n.parent, oldParent, n.key)
		oldParent = oldNode
	}
	return gains
}

// comparison memoizes comparisons between a domain and its version in one newer set. The ledger queries every rule and
// each query scans all siblings, so without the cache an edit would take quadratic time.
type comparison struct {
	mu sync.Mutex
	// newer is the root in the newer set. With a strong pointer, one old set would keep all later ones in memory.
	newer  weak.Pointer[node]
	keeps  map[siblingGroup]bool // by the node of the older set
	counts map[string]bool       // by the keys and exact values of a path
	// accepts holds the key and exact value of every descriptor in the old domain. Wildcards have an empty value.
	accepts map[Entry]bool
}

type siblingGroup struct {
	parent *node
	key    string
}

// open reports whether the node accepts more than one value.
func (n *node) open() bool { return n.value == "" || n.pieces != nil }

// step returns the node's key and, if it matches a single value, that value.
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
		steps[i] = n.step()
		if !n.open() && !c.accepts[steps[i]] && !c.accepts[Entry{Key: n.key}] {
			return false
		}
	}
	cacheKey := string(appendEntries(nil, "", steps, nil))
	counts, cached := c.counts[cacheKey]
	if !cached {
		counts = root.mayCount(path)
		c.counts[cacheKey] = counts
	}
	return counts
}

// mayCount reports whether a limit below n may apply to requests that match a path from another set.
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
	keeps, cached := c.keeps[siblingGroup{old, key}]
	if !cached {
		keeps = n.keepsChildren(old, key)
		c.keeps[siblingGroup{old, key}] = keeps
	}
	return keeps
}

// keepsChildren reports whether n retains all of old's children for a key, with the patterns in the same order.
func (n *node) keepsChildren(old *node, key string) bool {
	for _, c := range old.byKey[key] {
		if n.exact[Entry{key, c.value}] == nil {
			return false
		}
	}
	isNew := func(c *node) bool { return old.exact[Entry{key, c.value}] == nil }
	patterns := slices.DeleteFunc(slices.Clone(n.wild[key]), isNew)
	return slices.EqualFunc(patterns, old.wild[key], func(a, b *node) bool { return a.value == b.value })
}
