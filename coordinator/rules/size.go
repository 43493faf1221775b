package rules

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// measure is a dimension of a rule set's size that costs time or memory, summed over all documents during parsing. New
// input is rejected as soon as it exceeds allowedAfter. Stored rules are never rejected.
type measure int

const (
	separators measure = iota
	expandedBytes
	descriptorCount
	limitCount
	idBytes
	patternPairs
	numMeasures
)

const (
	// maxName is the maximum length in bytes of a file name, domain or key, and of a rule, limit or counter name.
	maxName = 1024
	// maxRuleValue is the maximum length in bytes of a value or pattern in a rule.
	maxRuleValue = 4096
	// valueOverhead is the fixed overhead that each YAML value adds to expandedBytes.
	valueOverhead = 16
)

const fewerRulesAdvice = "Match many values with a pattern or a key without a value, " +
	"and have requests specify a plan or a limit override"

var bounds = [numMeasures]struct {
	maximum int
	message string
}{
	separators: {strictyaml.MaxSeparators, "with this file the rules have more than 500,000 list items and keys, counted by their commas, colons, dashes and brackets; " +
		"that is enough for the maximum of 20,000 limits. " + fewerRulesAdvice},
	expandedBytes: {
		32 << 20, "with this document the rules are larger than 32 MiB when their aliases are expanded. " +
			"Use fewer aliases, or shorten what they refer to",
	},
	descriptorCount: {
		50_000, "the rules have more than 50,000 domains and descriptors at this point. " + fewerRulesAdvice,
	},
	limitCount: {20_000, "the rules have more than 20,000 limits at this point. " + fewerRulesAdvice},
	idBytes: {
		16 << 20, "at this point the fully qualified names of all descriptors and limits total more than 16 MiB. " +
			"Shorten domains, keys and values, or reduce nesting",
	},
	patternPairs: {2000 * 2000, "too many similar patterns. A pattern is indexed by its rarest part between " +
		"wildcards; 2,000 patterns can share that part, " +
		"or 200 in each of 100 groups. Give each pattern a unique part, or split the value into nested descriptors"},
}

// size holds a set's total for each measure.
type size [numMeasures]int

// allowedAfter returns the size limits for an edit of inForce, which may be nil. Stored rules that already exceed a
// limit may grow by a tenth of that limit, so that routine edits remain possible.
func allowedAfter(inForce *Set) *size {
	var allowed size
	if inForce != nil {
		allowed = inForce.size
	}
	for m, b := range bounds {
		if allowed[m] > b.maximum {
			allowed[m] += b.maximum / 10
		} else {
			allowed[m] = b.maximum
		}
	}
	return &allowed
}

// grow adds to a measure and reports whether parsing may continue. Parsing stops at the first exceeded limit.
func (b *builder) grow(m measure, delta int, file string, line int) bool {
	b.set.size[m] += delta
	if b.allowed != nil && b.set.size[m] > b.allowed[m] {
		b.Problems = append(b.Problems, Problem{File: file, Line: line, Message: bounds[m].message})
		b.allowed = nil
		b.tooLarge = true
	}
	return !b.tooLarge
}

// admit accounts for a node and its limits, and reports whether parsing may continue.
func (b *builder) admit(n *node) bool {
	if b.tooLarge {
		return false
	}
	id := 0
	limits := 0
	for step := n; step != nil; step = step.parent {
		id += len(step.key) + len(step.value)
	}
	if n.rule != nil {
		limits = len(n.rule.Limits)
	}
	if b.grow(descriptorCount, 1, n.file, n.line) && b.grow(limitCount, limits, n.file, n.line) && b.grow(idBytes, id*max(1, limits), n.file, n.line) {
		return true
	}
	for step := n; step != nil; step = step.parent { // a long name is the likely cause
		b.Problems = append(b.Problems, step.longNames()...)
	}
	return false
}

// expansion measures a YAML document with its aliases expanded.
type expansion struct {
	bytes int
	left  int // values that may still be visited; the reader itself refuses a file with more
}

func (e *expansion) add(n *yaml.Node, depth int) {
	const maxNesting = 8 * MaxDepth // stops recursive aliases
	e.left--
	if e.left < 0 || depth > maxNesting {
		return
	}
	if n.Alias != nil {
		n = n.Alias
	}
	e.bytes += valueOverhead + len(n.Value)
	for _, c := range n.Content {
		if e.left > 0 {
			e.add(c, depth+1)
		}
	}
}

// checkLength returns an error message if name exceeds maxBytes, or else "".
func checkLength(kind, name string, maxBytes int) string {
	if len(name) <= maxBytes {
		return ""
	}
	return fmt.Sprintf("the %s %s is %d bytes long, but the maximum is %d; shorten it", kind, quoted(name), len(name),
		maxBytes)
}

// longNames reports an oversized domain for a root, or an oversized key or value for a descriptor.
func (n *node) longNames() (problems Problems) {
	kind := "key"
	if n.parent == nil {
		kind = "domain"
	}
	if message := checkLength(kind, n.key, maxName); message != "" {
		problems = append(problems, Problem{File: n.file, Line: n.line, Message: message})
	}
	if len(n.value) > maxRuleValue { // it is not quoted, because it may be a secret
		problems = append(problems, Problem{File: n.file, Line: n.line, Message: fmt.Sprintf(
			"the value of %s is %d bytes long, but the maximum is %d; replace part of it with `*`", quoted(n.key),
			len(n.value), maxRuleValue)})
	}
	return problems
}

// newLongNames returns the longNames of the nodes in n's subtree that do not exist in old, which may be nil.
func (n *node) newLongNames(old *node) (problems Problems) {
	if old == nil {
		problems = n.longNames()
		old = new(node)
	}
	for _, c := range n.children {
		problems = append(problems, c.newLongNames(old.exact[Entry{c.key, c.value}])...)
	}
	return problems
}

// longRuleNames rejects oversized rule, limit and counter names. It applies only to new rules (see vet.go).
func longRuleNames(r *Rule) string {
	names := append([]string{r.Name}, r.Replaces...)
	for _, l := range r.Limits {
		names = append(names, l.Name, l.Counter)
	}
	for _, name := range names {
		if len(name) > maxName {
			return checkLength("name", name, maxName)
		}
	}
	return ""
}

// checkFileName rejects an oversized file name in new input, because every error message would repeat it.
func (b *builder) checkFileName(name string) (ok bool) {
	if len(name) <= maxName || b.allowed == nil || b.inForce != nil && slices.Contains(b.inForce.files, name) {
		return true
	}
	b.Problems = append(b.Problems, Problem{Message: checkLength("file name", name, maxName)})
	return false
}
