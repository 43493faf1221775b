package rules

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// measure is something that costs time or memory, summed over all documents. Every set is measured while it is read.
// New input is refused as soon as it has more than allowedAfter says. Stored rules are never refused.
type measure int

const (
	separators measure = iota
	expandedBytes
	descriptorCount
	limitCount
	idBytes
	patternPairs
	measures
)

const (
	// maxName bounds the bytes of a file name, a domain, a key, and the name of a rule, limit or counter.
	maxName = 1024
	// maxRuleValue bounds the bytes of a value or pattern in a rule.
	maxRuleValue = 4096
	// valueBytes is what each value of a document counts in expandedBytes beside its text.
	valueBytes = 16
)

const fewerRules = "Match many values with a pattern or a key without a value, " +
	"and have requests specify a plan or a limit override"

var bounds = [measures]struct {
	most    int
	refusal string
}{
	separators: {strictyaml.MaxSeparators, "with this file the rules have more than 500,000 list items and keys, counted by their commas, colons, dashes and brackets; " +
		"that is enough for the maximum of 20,000 limits. " + fewerRules},
	expandedBytes: {
		32 << 20, "with this document the rules are larger than 32 MiB when their aliases are expanded. " +
			"Use fewer aliases, or shorten what they refer to",
	},
	descriptorCount: {50_000, "the rules have more than 50,000 domains and descriptors at this point. " + fewerRules},
	limitCount:      {20_000, "the rules have more than 20,000 limits at this point. " + fewerRules},
	idBytes: {
		16 << 20, "at this point the fully qualified names of all descriptors and limits total more than 16 MiB. " +
			"Shorten domains, keys and values, or reduce nesting",
	},
	patternPairs: {2000 * 2000, "too many similar patterns. A pattern is indexed by its rarest part between " +
		"wildcards; 2,000 patterns can share that part, " +
		"or 200 in each of 100 groups. Give each pattern a unique part, or split the value into nested descriptors"},
}

// size has every measure of a set.
type size [measures]int

// allowedAfter returns the size that an edit of these rules can have. inForce may be nil. Stored rules that are past a
// bound can grow by a tenth of it, so that they do not stand in the way of ordinary edits.
func allowedAfter(inForce *Set) *size {
	var allowed size
	if inForce != nil {
		allowed = inForce.size
	}
	for m, b := range bounds {
		if allowed[m] > b.most {
			allowed[m] += b.most / 10
		} else {
			allowed[m] = b.most
		}
	}
	return &allowed
}

// grow adds to a measure, and reports whether reading may go on. The first refusal ends it.
func (b *builder) grow(m measure, by int, file string, line int) bool {
	if b.set.size[m] += by; b.allowed != nil && b.set.size[m] > b.allowed[m] {
		b.Problems = append(b.Problems, Problem{File: file, Line: line, Message: bounds[m].refusal})
		b.allowed, b.tooLarge = nil, true
	}
	return !b.tooLarge
}

// admit measures a descriptor or a root with its limits, and reports whether reading may go on.
func (b *builder) admit(n *node) bool {
	if b.tooLarge {
		return false
	}
	id, limits := 0, 0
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

// expansion adds up a YAML document with its aliases written out.
type expansion struct {
	bytes int
	left  int // values that may still be visited; the reader itself refuses a file with more
}

func (e *expansion) add(n *yaml.Node, depth int) {
	const deepest = 8 * MaxDepth // ends an alias of itself
	if e.left--; e.left < 0 || depth > deepest {
		return
	}
	if n.Alias != nil {
		n = n.Alias
	}
	e.bytes += valueBytes + len(n.Value)
	for _, c := range n.Content {
		if e.left > 0 {
			e.add(c, depth+1)
		}
	}
}

// tooLong returns the mistake of a name with more than most bytes, or nothing.
func tooLong(what, name string, most int) string {
	if len(name) <= most {
		return ""
	}
	return fmt.Sprintf("the %s %s is %d bytes long, but the maximum is %d; shorten it", what, quoted(name), len(name),
		most)
}

// longNames returns the problems of the domain of a root, or of the key and value of a descriptor.
func (n *node) longNames() (problems Problems) {
	what := "key"
	if n.parent == nil {
		what = "domain"
	}
	if mistake := tooLong(what, n.key, maxName); mistake != "" {
		problems = append(problems, Problem{File: n.file, Line: n.line, Message: mistake})
	}
	if len(n.value) > maxRuleValue { // it is not quoted, because it may be a secret
		problems = append(problems, Problem{File: n.file, Line: n.line, Message: fmt.Sprintf(
			"the value of %s is %d bytes long, but the maximum is %d; replace part of it with `*`", quoted(n.key),
			len(n.value), maxRuleValue)})
	}
	return problems
}

// newLongNames returns the longNames at and below n that its older twin does not have. old may be nil.
func (n *node) newLongNames(old *node) (problems Problems) {
	if old == nil {
		problems, old = n.longNames(), new(node)
	}
	for _, c := range n.children {
		problems = append(problems, c.newLongNames(old.exact[Entry{c.key, c.value}])...)
	}
	return problems
}

// longRuleNames is a check of stricter.
func longRuleNames(r *Rule) string {
	names := append([]string{r.Name}, r.Replaces...)
	for _, l := range r.Limits {
		names = append(names, l.Name, l.Counter)
	}
	for _, name := range names {
		if len(name) > maxName {
			return tooLong("name", name, maxName)
		}
	}
	return ""
}

// checkFileName refuses a long name in new input, because every problem of the file repeats it.
func (b *builder) checkFileName(name string) (ok bool) {
	if len(name) <= maxName || b.allowed == nil || b.inForce != nil && slices.Contains(b.inForce.files, name) {
		return true
	}
	b.Problems = append(b.Problems, Problem{Message: tooLong("file name", name, maxName)})
	return false
}
