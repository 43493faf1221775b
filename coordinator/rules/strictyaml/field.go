package strictyaml

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Field is a value in a file. The zero Field is a missing key: its methods return zeros, and report
// nothing.
type Field struct {
	// Key is the name in the mapping. It is empty for items of lists and for documents.
	Key string
	// KeyNode is where a message about the whole field points to. Aliases of Value are resolved.
	KeyNode, Value *yaml.Node

	r     *Reader
	up    *Field
	index int // in a list
}

// Fields are the fields of a mapping.
type Fields []Field

// Get returns the field with a key, the zero Field if there is none.
func (all Fields) Get(key string) Field {
	for _, f := range all {
		if f.Key == key {
			return f
		}
	}
	return Field{}
}

// Exists reports whether f is in the file.
func (f Field) Exists() bool { return f.Value != nil }

// IsMapping reports whether f has fields that were read. Only then report a missing one.
func (f Field) IsMapping() bool {
	return f.Exists() && f.r.budget >= 0 && f.Value.Kind == yaml.MappingNode
}

// IsNull reports whether f has no value.
func (f Field) IsNull() bool { return f.Exists() && isNull(f.Value) }

// Path returns the keys to the field, like "descriptors[0].rate_limit.unit".
func (f Field) Path() string {
	switch {
	case f.up == nil:
		return ""
	case f.Key == "":
		return f.up.Path() + "[" + strconv.Itoa(f.index) + "]"
	case f.up.up == nil:
		return f.Key
	}
	return f.up.Path() + "." + f.Key
}

// String returns the field as messages call it.
func (f Field) String() string {
	switch {
	case f.r.Name != nil:
		return f.r.Name(f)
	case f.up == nil:
		return "the document"
	case f.Key == "":
		return "each item of " + f.up.String()
	}
	return Quote(f.Key)
}

// Problem reports a wrong value.
func (f Field) Problem(format string, args ...any) { f.problem(f.Value, format, args...) }

// KeyProblem reports a field that should not be there, or not with this value.
func (f Field) KeyProblem(format string, args ...any) { f.problem(f.KeyNode, format, args...) }

func (f Field) problem(n *yaml.Node, format string, args ...any) {
	f.r.report(Problem{Line: n.Line, Col: n.Column, Key: f.Path(), Message: fmt.Sprintf(format, args...)})
}

// Want reports that the value must be something else.
func (f Field) Want(what string) { f.Problem("%s must be %s, not %s", f, what, Describe(f.Value)) }

// with returns f with another value. It follows an alias and counts the visit.
func (f Field) with(n *yaml.Node) Field {
	for hops := 0; n.Kind == yaml.AliasNode && n.Alias != nil && hops < maxMerged; hops++ {
		n = n.Alias
	}
	f.Value = n
	if f.r.budget--; f.r.budget == -1 {
		f.Problem("the aliases in this file expand to more than %d values; inline them or use fewer", MaxAliased)
	}
	return f
}

// Mapping returns the fields of a mapping in document order, and merged fields (`<<: *name`) last. It
// reports values that are not mappings, repeated keys and, if there are known keys, all others.
func (f Field) Mapping(known ...string) Fields {
	if !f.Exists() {
		return nil
	}
	return f.merged(known, map[string]bool{}, 0)
}

// merged does the work of Mapping. It skips the keys in seen, which an outer mapping has set.
func (f Field) merged(known []string, seen map[string]bool, depth int) (fields Fields) {
	switch {
	case f.r.budget < 0:
		return nil
	case depth > maxMerged:
		f.Problem("merge keys are nested deeper than %d; does a mapping merge itself?", maxMerged)
		return nil
	case f.Value.Kind != yaml.MappingNode:
		f.Want("a mapping (`key: value`)")
		return nil
	}
	var merges []*yaml.Node
	own := map[string]*yaml.Node{}
	for i := 0; i+1 < len(f.Value.Content); i += 2 {
		at := f.with(f.Value.Content[i])
		key := at.Value
		switch {
		case f.r.budget < 0:
			return nil
		case key.ShortTag() == "!!merge":
			merges = append(merges, f.Value.Content[i+1])
			continue
		case key.Kind != yaml.ScalarNode:
			at.Problem("a key must be a string, not %s", Describe(key))
			continue
		case key.ShortTag() != "!!str" && known != nil:
			at.Problem("the key %s is not a string; put it in quotes", Describe(key))
			continue
		}
		g := Field{Key: key.Value, KeyNode: key, r: f.r, up: &f}
		if first := own[g.Key]; first != nil {
			g.KeyProblem("the key %s appears twice; it is already on line %d", Quote(g.Key), first.Line)
			continue
		}
		own[g.Key] = key
		if seen[g.Key] {
			continue // an outer mapping overrides merged fields
		}
		if g = g.with(f.Value.Content[i+1]); known != nil && !slices.Contains(known, g.Key) {
			message := UnknownKey
			if f.r.UnknownKey != nil {
				message = f.r.UnknownKey
			}
			g.KeyProblem("%s", message(g.Key, known))
			continue
		}
		fields = append(fields, g)
	}
	for name := range own {
		seen[name] = true
	}
	for _, n := range merges {
		// A merge key has a mapping or a list of mappings. The first one that has a key wins.
		m := f.with(n)
		list := []*yaml.Node{m.Value}
		if m.Value.Kind == yaml.SequenceNode {
			list = m.Value.Content
		}
		for _, item := range list {
			fields = append(fields, f.with(item).merged(known, seen, depth+1)...)
		}
	}
	return fields
}

// List returns the items of a list. An empty value is an empty list.
func (f Field) List() []Field {
	if !f.Exists() || f.IsNull() || f.r.budget < 0 {
		return nil
	}
	if f.Value.Kind != yaml.SequenceNode {
		f.Want("a list (`- …` items)")
		return nil
	}
	items := make([]Field, 0, len(f.Value.Content))
	for i, n := range f.Value.Content {
		item := Field{r: f.r, up: &f, index: i}.with(n)
		if f.r.budget < 0 {
			return nil
		}
		item.KeyNode = item.Value
		items = append(items, item)
	}
	return items
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

// Describe says what a node is, for a message.
func Describe(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	case yaml.AliasNode:
		return "an alias of itself"
	}
	switch {
	case isNull(n) && n.Value == "":
		return "empty"
	case n.Style&yaml.TaggedStyle != 0:
		return Quote(n.Value) + " with the tag " + n.ShortTag()
	case n.ShortTag() == "!!str" && n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0:
		return "the string " + strconv.Quote(shorten(n.Value))
	}
	return Quote(n.Value)
}

// Quote puts text from a document into a message: in backquotes, on one line
// and not too long.
func Quote(text string) string {
	q := strconv.Quote(shorten(text))
	return "`" + q[1:len(q)-1] + "`"
}

func shorten(text string) string {
	const most = 80
	if len(text) <= most {
		return text
	}
	cut := most
	for cut > 0 && text[cut]&0xC0 == 0x80 { // not inside a character
		cut--
	}
	return text[:cut] + "…"
}

// UnknownKey returns the message for a key that a mapping does not have.
func UnknownKey(name string, known []string) string {
	if near := DidYouMean(name, known); near != "" {
		return "unknown key " + Quote(name) + near
	}
	return "unknown key " + Quote(name) + "; valid keys: " + strings.Join(known, ", ")
}
