package rulefiles

import (
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// entryMark stands between the names of a manifest and of an entry of a ConfigMap in it.
const entryMark = "#"

// manifest reads the rules in the ConfigMaps of a file of Kubernetes objects, as kubectl and helm print it. It does nothing
// with another file.
func (c *collection) manifest(d document) (isManifest bool, err error) {
	if !strings.Contains(d.text, "apiVersion") && !strings.Contains(d.text, "ConfigMap") {
		return false, nil
	}
	var r strictyaml.Reader
	objects, _ := mappings(&r, d.path, d.text)
	if len(objects) == 0 || slices.ContainsFunc(objects, func(o strictyaml.Fields) bool { return kindOf(o) == "" }) {
		return false, nil
	}
	m := unpacked{collection: c, file: d, lines: strings.Split(d.text, "\n")}
	for _, o := range objects {
		m.object(o)
		for _, item := range o.Get("items").List() {
			m.object(item.Mapping())
		}
	}
	if m.inPlace.Len() > 0 {
		d.text, d.role = m.inPlace.String(), required
		m.apart = slices.Insert(m.apart, 0, d)
	}
	switch {
	case len(r.Problems) > 0 && (len(m.apart) > 0 || d.role != optional):
		return true, r.Problems.Sorted()
	case len(m.apart) == 0 && d.role == required:
		return true, c.add(d) // its parser says what it is
	}
	for _, entry := range m.apart {
		if err := c.add(entry); err != nil {
			return true, err
		}
	}
	return true, nil
}

// isKustomization reports whether a file of a folder belongs to Kustomize, which needs no `kind` in it.
func isKustomization(d document) bool {
	name := path.Base(d.name)
	return d.role == expected && (name == "kustomization.yaml" || name == "kustomization.yml")
}

// kindOf returns the kind of a Kubernetes object, or nothing for another document.
func kindOf(object strictyaml.Fields) string {
	kind := object.Get("kind")
	if !kind.Exists() || object.Get("domain").Exists() || !object.Get("apiVersion").Exists() && kind.Value.Value != "ConfigMap" {
		return ""
	}
	return kind.Value.Value
}

// unpacked has the rules of a manifest, and nothing else of it: it may have secrets. Entries that are written as blocks keep
// their lines and columns in one text, so that messages point into the file. Each entry in quotes is a document of its own.
type unpacked struct {
	*collection
	file    document
	lines   []string // of the file
	inPlace strings.Builder
	written int // lines of inPlace
	apart   []document
}

func (m *unpacked) object(o strictyaml.Fields) {
	switch kind := kindOf(o); {
	case kind == "" || strings.HasSuffix(kind, "List"):
		return
	case kind != "ConfigMap":
		m.skip(m.file.path, o.Get("kind").KeyNode.Line, "a Kubernetes %s has no rules; only a ConfigMap does", strictyaml.Quote(kind))
		return
	}
	entries := func(key string) strictyaml.Fields {
		if !o.Get(key).IsMapping() {
			return nil
		}
		return o.Get(key).Mapping()
	}
	data, binary := entries("data"), entries("binaryData")
	if len(data)+len(binary) == 0 {
		m.skip(m.file.path, o.Get("kind").KeyNode.Line, "the ConfigMap has no `data`")
	}
	for _, f := range data {
		m.entry(f)
	}
	for _, f := range binary {
		m.skip(m.file.path, f.KeyNode.Line, "%s is in `binaryData`; rules belong in `data`", strictyaml.Quote(f.Key))
	}
}

func (m *unpacked) entry(f strictyaml.Field) {
	switch n := f.Value; {
	case n.Kind != yaml.ScalarNode || n.Anchor != "" && n.Line < f.KeyNode.Line:
		m.skip(m.file.path, f.KeyNode.Line, "%s is not a string; if rules follow, add `|` after its colon",
			strictyaml.Quote(f.Key))
	case !hasRules(n.Value):
		m.skip(m.file.path, f.KeyNode.Line, "%s: %s", strictyaml.Quote(f.Key), notRules)
	case n.Style == yaml.LiteralStyle && n.Line > m.written && n.Line < len(m.lines):
		m.block(n)
	default:
		name := entryMark + path.Base(f.Key)
		if !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) {
			name += ".yaml" // so that it is read again after `quoratectl rules get --dir`
		}
		m.apart = append(m.apart, document{name: m.file.name + name, path: m.file.path + name, text: n.Value})
	}
}

// block writes an entry on the lines that it has in the file, with `---` on the line of its key.
func (m *unpacked) block(n *yaml.Node) {
	m.inPlace.WriteString(strings.Repeat("\n", n.Line-1-m.written) + "---\n")
	m.written = n.Line
	for line := range strings.Lines(n.Value) {
		line = strings.TrimSuffix(line, "\n")
		if m.written < len(m.lines) && !strings.HasPrefix(line, "---") && !strings.HasPrefix(line, "...") {
			if indented := strings.TrimSuffix(m.lines[m.written], "\r"); strings.HasSuffix(indented, line) {
				line = indented
			}
		}
		m.inPlace.WriteString(line + "\n")
		m.written++
	}
}
