package rules

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

// Input holds options for parsing new documents. The zero value behaves like the Parse function.
type Input struct {
	// Dialect is the default for documents that do not set one.
	Dialect Dialect
	// MergeDomains sets `merge: true` in documents that omit the field.
	MergeDomains bool
	// InForce is the rule set currently in effect, or nil. Its contents are exempt from newer validation checks.
	InForce *Set
	// OverrideReplacesAll sets `override_replaces: all` in documents that omit the field.
	OverrideReplacesAll bool
	// AllowIneffective accepts descriptors that cannot do what they say. It is for xDS, and for callers who call Vet
	// themselves once they know the rules in effect.
	AllowIneffective bool
}

// builder returns a builder that gives documents the fields that these options imply.
func (in Input) builder() *builder {
	return &builder{outer: in.Dialect, mergeDomains: in.MergeDomains, outerReplacesAll: in.OverrideReplacesAll}
}

// Parse is like the Parse function, with these options. It also returns the documents to store, with the options
// written into their text. Line numbers in problems and rules refer to sources.
func (in Input) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	b := in.builder()
	b.allowed = allowedAfter(in.InForce)
	b.inForce = in.InForce
	set, err = b.read(sources)
	switch {
	case err != nil:
	case in.AllowIneffective:
		err = vet(in.InForce, set, nil)
	default:
		err = Vet(in.InForce, set)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(b.implied) == 0 {
		return set, sources, nil
	}
	stored = slices.Clone(sources)
	var last impliedKey
	for i, src := range stored {
		if keys := b.implied[src.Name]; len(keys) > 0 {
			stored[i].Text = insertKeys(src.Text, keys)
			last = keys[0]
		}
	}
	// insertKeys does not handle every YAML syntax, so verify its output.
	b = in.builder()
	b.anywhere = true
	if reparsed, err := b.read(stored); err != nil || len(b.implied) > 0 || len(Diff(set, reparsed)) > 0 {
		return nil, nil, Problems{
			{
				Message: "the " + last.key + " cannot be added to these documents automatically; add `" + last.key + ": " +
					last.value + "` next to each `domain`",
			},
		}
	}
	return set, stored, nil
}

// Parse calls Input.Parse with d as the default dialect.
func (d Dialect) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	return Input{Dialect: d}.Parse(sources)
}

// impliedKey is a field that an Input adds to a document that omits it.
type impliedKey struct {
	root       *yaml.Node // of the document
	key, value string
}

// imply records a field to add to the stored document, and the cluster version that it requires.
func (b *builder) imply(version quota.ClusterVersion, doc field, key, value string) {
	b.implied[b.file] = append(b.implied[b.file], impliedKey{doc.Value, key, value})
	b.set.needs = max(b.set.needs, version)
}

// yamlLine matches a line, including its terminator.
var yamlLine = regexp.MustCompile(`[^\r\n]*(\r\n?|\n)|[^\r\n]+`)

func lineEnd(line string) string { return line[len(strings.TrimRight(line, "\r\n")):] }

// insertKeys adds fields to the documents of a file, preserving line numbers within each document.
func insertKeys(text string, keys []impliedKey) string {
	lines := yamlLine.FindAllString(text, -1)
	newline := cmp.Or(lineEnd(lines[0]), "\n")
	for _, k := range keys {
		at := min(k.root.Line, len(lines)) - 1
		if k.root.Style&yaml.FlowStyle != 0 {
			value := k.value
			if value != "true" { // keep JSON documents valid
				value = strconv.Quote(value)
			}
			lines[at] = strings.Replace(lines[at], "{", `{"`+k.key+`": `+value+", ", 1)
			continue
		}
		for at+1 < len(lines) && !isMarker(lines[at+1], "---") && !isMarker(lines[at+1], "...") {
			at++
		}
		if lineEnd(lines[at]) == "" {
			lines[at] += newline
		}
		lines[at] += strings.Repeat(" ", k.root.Content[0].Column-1) + k.key + ": " + k.value + newline
	}
	return strings.Join(lines, "")
}
