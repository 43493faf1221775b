package rules

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// This file reports the root cause of mistakes that would otherwise produce a cascade of errors. It only affects
// documents that are already invalid.

func keyName(key *yaml.Node) string {
	if key.Alias != nil {
		return key.Alias.Value
	}
	return key.Value
}

// mappingValue returns the value of a key in a mapping, or nil.
func mappingValue(n *yaml.Node, key string) *yaml.Node {
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if keyName(n.Content[i]) == key {
			return n.Content[i+1]
		}
	}
	return nil
}

// ruleSets splits a document that contains several rule sets with no `---` between them. It reports the missing
// separators, and returns every set so that its other errors are found too.
func ruleSets(doc field) []field {
	content := doc.Value.Content
	lastDomain := -1
	for i := 0; doc.Value.Kind == yaml.MappingNode && i+1 < len(content); i += 2 {
		if keyName(content[i]) == "domain" {
			lastDomain = i
		}
	}
	var sets []field
	from := 0
	seen := map[string]bool{}
	for i := 0; i <= lastDomain; i += 2 {
		if key := content[i]; seen[keyName(key)] && seen["domain"] && seen["descriptors"] {
			second := doc
			second.Value = key
			second.Problem("another rule set begins here; add a `---` line before line %d", key.Line)
			sets = append(sets, withContent(doc, content[from:i]))
			from = i
			seen = map[string]bool{}
		}
		seen[keyName(content[i])] = true
	}
	if from == 0 {
		return []field{doc}
	}
	return append(sets, withContent(doc, content[from:]))
}

func withContent(doc field, content []*yaml.Node) field {
	doc.Value = &yaml.Node{Kind: yaml.MappingNode, Line: content[0].Line, Column: content[0].Column, Content: content}
	return doc
}

// misspelt reports whether the descriptor has an unknown field that looks like a typo of key.
func misspelt(descriptor field, key string) bool {
	n := descriptor.Value
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if name := keyName(n.Content[i]); !slices.Contains(descriptorKeys, name) && Nearest(name, descriptorKeys) == key {
			return true
		}
	}
	return false
}

// reportForeign reports a single error for a document meant for another tool, instead of one per unknown field.
func reportForeign(doc field) (foreign bool) {
	n := doc.Value
	merges := slices.ContainsFunc(n.Content, func(c *yaml.Node) bool { return c.ShortTag() == "!!merge" })
	if merges || mappingValue(n, "domain") != nil || mappingValue(n, "descriptors") != nil {
		return false
	}
	if kind := mappingValue(n, "kind"); kind != nil && mappingValue(n, "apiVersion") != nil {
		doc.Problem("this is a Kubernetes %s, not a rule document; rules begin with `domain`, "+
			"even in the `data` of a ConfigMap", quoted(kind.Value))
		return true
	}
	path, line := nestedRules(n, 0)
	if path == nil {
		return false
	}
	doc.Problem("this is not a rule document, but it contains one under %s on line %d, like a Helm values file; "+
		"move that to its own file, or pass the ConfigMap that `helm template` prints", quoted(strings.Join(path, ".")), line)
	return true
}

// nestedRules returns the path and line of the first rule document nested in n, either as a mapping or as a string.
func nestedRules(n *yaml.Node, depth int) (path []string, line int) {
	if depth > 0 && (mappingValue(n, "domain") != nil && mappingValue(n, "descriptors") != nil ||
		strings.Contains(n.Value, "domain:") && strings.Contains(n.Value, "descriptors:")) {
		return []string{}, n.Line
	}
	if depth == MaxDepth || depth == 0 && n.Kind != yaml.MappingNode {
		return nil, 0
	}
	for i, c := range n.Content {
		path, line = nestedRules(c, depth+1)
		if path == nil {
			continue
		}
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			path = slices.Insert(path, 0, n.Content[i-1].Value)
		}
		return path, line
	}
	return nil, 0
}
