package settings

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/cmd/internal/suggest"
)

// applyFile reads the settings from a YAML file. It does not decode into the struct, because that
// would lose line numbers and stop at the first mistake.
func (s *Settings) applyFile(path string) Problems {
	b, err := smallfile.Read(path, smallfile.Settings)
	if err != nil {
		return Problems{{"--config", err.Error()}}
	}
	d := yaml.NewDecoder(bytes.NewReader(b))
	var doc yaml.Node
	switch err := d.Decode(&doc); {
	case errors.Is(err, io.EOF): // empty, or comments only
		return nil
	case err != nil && strings.Contains(err.Error(), "unknown anchor"): // it would show the value, which may be a secret
		return Problems{{path, "a value starts with *, which YAML treats as an alias; put it in quotes"}}
	case err != nil:
		return Problems{{path, err.Error()}}
	}
	at := func(n *yaml.Node, format string, args ...any) Problem {
		return Problem{fmt.Sprintf("%s:%d:%d", path, n.Line, n.Column), fmt.Sprintf(format, args...)}
	}
	var second yaml.Node
	if err := d.Decode(&second); !errors.Is(err, io.EOF) {
		return Problems{{path, "the file contains more than one YAML document; keep only one"}}
	}
	root := resolve(doc.Content[0])
	if root.Tag == "!!null" {
		return nil
	}
	if root.Kind != yaml.MappingNode {
		return Problems{at(root, "expected settings as `key: value` lines")}
	}
	byKey := map[string]*field{}
	var known []string
	for _, f := range s.fields {
		for _, k := range f.keys() {
			byKey[k] = f
			known = append(known, k)
		}
	}
	var all Problems
	first := map[string]int{}
	for i := 0; i+1 < len(root.Content); i += 2 {
		k, v := root.Content[i], resolve(root.Content[i+1])
		if line, twice := first[k.Value]; twice {
			all = append(all, at(k, "key %q is already set on line %d; remove one", k.Value, line))
			continue
		}
		first[k.Value] = k.Line
		f := byKey[k.Value]
		if f == nil {
			all = append(all, at(k, "unknown key %q%s", k.Value, suggest.DidYouMean(k.Value, known)))
			continue
		}
		if f.secret != open && first[f.key] > 0 && first[f.key+"_file"] > 0 {
			all = append(all, at(k, "%s and %s_file cannot both be set; remove one", f.key, f.key))
			continue
		}
		origin := fmt.Sprintf("%s:%d", path, k.Line)
		if k.Value != f.key { // key_file
			if v.Kind != yaml.ScalarNode || v.Tag == "!!null" {
				all = append(all, at(v, "key %s: expected a file path", k.Value))
				continue
			}
			all = append(all, f.setFromFile(v.Value, origin, fmt.Sprintf("%s:%d:%d: key %s", path, v.Line, v.Column, k.Value))...)
			continue
		}
		texts, wrong := f.textsOf(v)
		if wrong == "" {
			if err := f.set(texts...); err != nil {
				wrong = f.guard(err)
			}
		}
		if wrong != "" {
			all = append(all, at(v, "key %s: %s", k.Value, wrong))
			continue
		}
		f.origin = origin
	}
	return all
}

// textsOf turns the YAML value v into texts for set, or says what is wrong with it.
func (f *field) textsOf(v *yaml.Node) (texts []string, wrong string) {
	if v.Tag == "!!null" {
		return nil, "has no value; remove the key to use the default"
	}
	want := "expected a single value"
	switch f.value.Interface().(type) {
	case []string:
		want = "expected a list like [a, b]"
		if v.Kind == yaml.SequenceNode {
			texts = []string{""} // an empty list is a value
			for _, e := range v.Content {
				e = resolve(e)
				if e.Kind != yaml.ScalarNode || e.Tag == "!!null" {
					return nil, want
				}
				texts = append(texts, e.Value)
			}
			return texts, ""
		}
	case map[string]int64:
		want = "expected a map of names to numbers, like {eu: 1, us: 2}"
		if v.Kind == yaml.MappingNode {
			texts = []string{""}
			for i := 0; i+1 < len(v.Content); i += 2 {
				n := resolve(v.Content[i+1])
				if v.Content[i].Kind != yaml.ScalarNode || n.Kind != yaml.ScalarNode {
					return nil, want
				}
				texts = append(texts, v.Content[i].Value+"="+n.Value)
			}
			return texts, ""
		}
	}
	if v.Kind != yaml.ScalarNode {
		return nil, want
	}
	return []string{v.Value}, ""
}

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}
