package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A custom rate limit needs all keys of a rule. An organisation whose API keys are counted below it therefore needs a
// rule of its own, and this file writes that rule for them.

// RatesBelow returns the rules with a rate limit that have these entries, and count by a further key.
func RatesBelow(s *rules.Set, domain string, entries []rules.Entry) (all []*rules.Rule) {
	for _, r := range s.Documents().Rules() {
		path := r.Descriptors()
		isMissing := func(e rules.Entry) bool {
			fits := func(d rules.Descriptor) bool { return d.Key == e.Key && (d.Value == "" || d.Value == e.Value) }
			return !slices.ContainsFunc(path, fits)
		}
		isFurther := func(d rules.Descriptor) bool { return d.PerValue && !hasEntryFor(entries, d.Key) }
		hasRate := slices.ContainsFunc(r.Limits, func(l rules.Limit) bool { return !l.IsBudget() })
		isBelow := !slices.ContainsFunc(entries, isMissing) && slices.ContainsFunc(path, isFurther)
		if r.Domain == domain && hasRate && isBelow {
			all = append(all, r)
		}
	}
	return all
}

func hasEntryFor(entries []rules.Entry, key string) bool {
	return slices.ContainsFunc(entries, func(e rules.Entry) bool { return e.Key == key })
}

// AdviseRate says which descriptor gives all keys of a customer other rates than r does. r is from RatesBelow, and
// rates are from its ParseRate. The advice is empty unless sources are valid with that descriptor.
//
// It is a copy of the customer's level with their value, or its digest if the key is hashed. A counter forbids such a
// value, and then it is a copy of their plan under another name.
func AdviseRate(r *rules.Rule, sources []quota.Source, customer []rules.Entry, rates []quota.KeyLimit) string {
	for depth, d := range slices.Backward(r.Descriptors()) {
		i := slices.IndexFunc(customer, func(e rules.Entry) bool { return e.Key == d.Key })
		if d.Value == "" && i >= 0 {
			value := customer[i].Value
			if d.Hashed && value != "" && rules.DigestIn(value) == "" {
				value = "=" + rules.Digest(value)
			}
			if text := copyOfLevel(r, sources, depth, value, rates); text != "" {
				return fmt.Sprintf("add this beside %s in %s: %s", strictyaml.Quote(d.Key), r.File, text)
			}
		}
		if !d.Open {
			plan := d.Value + "-" + strconv.FormatInt(rates[0].Requests, 10)
			if text := copyOfLevel(r, sources, depth, plan, rates); text != "" {
				return fmt.Sprintf("send their requests with %s=%s, and add this plan beside %s=%s in %s: %s",
					d.Key, plan, d.Key, d.Value, r.File, text)
			}
		}
	}
	return ""
}

// copyOfLevel returns the descriptor at a depth of r's path on one line, with another value and with r's rates
// replaced. It returns "" if the rules would not accept the copy.
func copyOfLevel(r *rules.Rule, sources []quota.Source, depth int, value string, rates []quota.KeyLimit) string {
	file := slices.IndexFunc(sources, func(src quota.Source) bool { return src.Name == r.File })
	if file < 0 {
		return ""
	}
	path := r.Path()
	documents := expandedDocuments(sources[file].Text)
	for _, doc := range documents {
		domain := yamlField(doc, "domain")
		if domain == nil || domain.Value != r.Domain || yamlDescriptor(doc, path) == nil {
			continue
		}
		level := strictyaml.Expanded(yamlDescriptor(doc, path[:depth+1]))
		setRates(yamlDescriptor(level, path[depth+1:]), rates)
		setValue(level, value)
		siblings := yamlField(yamlDescriptor(doc, path[:depth]), "descriptors")
		siblings.Content = append(siblings.Content, level)

		edited := slices.Clone(sources)
		edited[file].Text = ""
		for _, d := range documents {
			edited[file].Text += "---\n" + flowText(d) + "\n"
		}
		if _, err := rules.Accepted(edited); err == nil {
			return flowText(level)
		}
	}
	return ""
}

// expandedDocuments returns the top mapping of each document of an accepted file, without aliases.
func expandedDocuments(text string) (all []*yaml.Node) {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		var doc yaml.Node
		if decoder.Decode(&doc) != nil {
			return all
		}
		all = append(all, strictyaml.Expanded(&doc).Content...)
	}
}

// yamlField returns a value of a mapping, or nil.
func yamlField(mapping *yaml.Node, name string) *yaml.Node {
	for i := 0; mapping != nil && i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == name {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// yamlDescriptor follows a path from a document or a descriptor. It returns nil if that is written in another way.
func yamlDescriptor(from *yaml.Node, path []rules.Entry) *yaml.Node {
	if len(path) == 0 {
		return from
	}
	children := yamlField(from, "descriptors")
	if children == nil {
		return nil
	}
	for _, child := range children.Content {
		if (rules.Entry{Key: yamlText(child, "key"), Value: yamlText(child, "value")}) == path[0] {
			return yamlDescriptor(child, path[1:])
		}
	}
	return nil
}

func yamlText(mapping *yaml.Node, name string) string {
	if field := yamlField(mapping, name); field != nil {
		return field.Value
	}
	return ""
}

func setValue(descriptor *yaml.Node, value string) {
	scalar := func(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text} }
	if old := yamlField(descriptor, "value"); old != nil {
		*old = *scalar(value)
		return
	}
	descriptor.Content = slices.Insert(descriptor.Content, 2, scalar("value"), scalar(value))
}

func setRates(descriptor *yaml.Node, rates []quota.KeyLimit) {
	for _, rate := range rates {
		limit := yamlField(descriptor, "rate_limit")
		if several := yamlField(descriptor, "rate_limits"); several != nil {
			id, _ := rules.DecodeKey(rate.Key) // ParseRate has encoded it
			isNamed := func(l *yaml.Node) bool {
				was := yamlField(yamlField(l, "quota"), "was")
				return yamlText(l, "name") == id.Limit || was != nil && was.Value == id.Limit
			}
			limit = several.Content[max(0, slices.IndexFunc(several.Content, isNamed))] // a single one needs no name
		}
		if limit == nil {
			continue
		}
		if amount := yamlField(limit, "requests_per_unit"); amount != nil {
			amount.Value = strconv.FormatInt(rate.Requests, 10)
		}
	}
}

// flowText writes a node on one line, without its comments.
func flowText(n *yaml.Node) string {
	var flatten func(*yaml.Node)
	flatten = func(n *yaml.Node) {
		n.HeadComment, n.LineComment, n.FootComment = "", "", ""
		if n.Kind != yaml.ScalarNode {
			n.Style = yaml.FlowStyle
		}
		for _, child := range n.Content {
			flatten(child)
		}
	}
	flatten(n)
	text, _ := yaml.Marshal(n) // it was decoded before
	return strings.TrimSpace(string(text))
}
