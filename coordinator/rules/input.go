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
	// Defaults is nil for text that must stay as it is, as in a rollback.
	Defaults *Defaults
}

// builder returns a builder that gives documents the fields that these options imply.
func (in Input) builder() *builder {
	return &builder{outer: in.Dialect, mergeDomains: in.MergeDomains, outerReplacesAll: in.OverrideReplacesAll}
}

// Parse is like the Parse function, with these options. It also returns the documents to store, with the options
// written into their text. Line numbers in problems and rules refer to sources.
func (in Input) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	defaults := newDefaulter(in.Defaults, in.InForce)
	b := in.builder()
	b.defaults = defaults
	b.allowed = allowedAfter(in.InForce)
	b.inForce = in.InForce
	set, err = b.read(sources)
	if defaults != nil && defaults.err != nil {
		return nil, nil, defaults.err
	}
	if err == nil {
		err = in.vet(set)
	}
	if err != nil {
		return nil, nil, err
	}
	rereader := func() *builder {
		again := in.builder()
		again.defaults = defaults
		again.anywhere = true
		return again
	}
	stored = sources
	if implied := b.implied; len(implied) > 0 {
		b = rereader()
		stored, err = b.writeImplied(sources, implied, set)
	}
	if err == nil && defaults != nil && !defaults.Unwritten {
		stored, err = writeDefaults(stored, b.additions, set, rereader)
	}
	if err != nil {
		return nil, nil, err
	}
	return set, stored, nil
}

func (in Input) vet(set *Set) error {
	if in.Defaults != nil && !in.Defaults.AllowSecrets {
		if err := cmp.Or(refuseClearRules(in.InForce, set), refuseSecrets(in.InForce, set)); err != nil {
			return err
		}
	}
	if in.AllowIneffective {
		return vet(in.InForce, set, nil)
	}
	return Vet(in.InForce, set)
}

// writeImplied returns the documents with their implied keys, which are by file. It reads the result, which must have
// the rules of want.
func (b *builder) writeImplied(
	sources []quota.Source, implied map[string][]impliedKey, want *Set,
) ([]quota.Source, error) {
	stored := slices.Clone(sources)
	var last impliedKey
	for i, src := range stored {
		if keys := implied[src.Name]; len(keys) > 0 {
			stored[i].Text = insertKeys(src.Text, keys)
			last = keys[0]
		}
	}
	// insertKeys does not handle every YAML syntax, so verify its output.
	if reparsed, err := b.read(stored); err != nil || len(b.implied) > 0 || len(Diff(want, reparsed)) > 0 {
		return nil, Problems{
			{
				Message: "the " + last.key + " cannot be added to these documents automatically; add `" + last.key + ": " +
					last.value + "` next to each `domain`",
			},
		}
	}
	return stored, nil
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
