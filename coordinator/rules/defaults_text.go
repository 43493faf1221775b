package rules

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// addition is a default that has to be written into a mapping of a document.
type addition struct {
	to *yaml.Node
	// under is the key of a new mapping for the settings. Without it, they go into the mapping itself.
	under    string
	settings []Entry
}

func (b *builder) add(a addition) { b.additions[b.file] = append(b.additions[b.file], a) }

// writeDefaults returns the documents with their additions, which are by file. want is what they must then mean. reader
// returns a builder like the one that has found the additions.
//
// The text keeps its layout and comments, unless that gives a wrong result. An example is a `quota` that an hourly and
// a monthly limit share through an alias. Then the files are written anew, without aliases.
func writeDefaults(
	sources []quota.Source, additions map[string][]addition, want *Set, reader func() *builder,
) ([]quota.Source, error) {
	if len(additions) == 0 {
		return sources, nil
	}
	if stored, err := insertAndVerify(sources, additions, want); err == nil {
		return stored, nil
	}
	plain := slices.Clone(sources)
	for i, src := range sources {
		if len(additions[src.Name]) == 0 {
			continue
		}
		text, err := withoutAliases(src.Text)
		if err != nil {
			return nil, unwritable(err)
		}
		plain[i].Text = text
	}
	b := reader()
	if _, err := b.read(plain); err != nil {
		return nil, unwritable(err)
	}
	return insertAndVerify(plain, b.additions, want)
}

func unwritable(why error) Problems {
	return Problems{{Message: fmt.Sprintf("the defaults cannot be added to these documents automatically (%v); "+
		"set `algorithm` in limits of a day or more, `counts` in meters, and `hash_value` for credentials", why)}}
}

func insertAndVerify(sources []quota.Source, additions map[string][]addition, want *Set) ([]quota.Source, error) {
	stored := slices.Clone(sources)
	for i, src := range sources {
		if all := additions[src.Name]; len(all) > 0 {
			stored[i].Text = insertAdditions(src.Text, all)
		}
	}
	have, err := Accepted(stored)
	if err != nil {
		return nil, unwritable(err)
	}
	if changes := Diff(want, have); len(changes) > 0 {
		return nil, unwritable(errors.New("that would change " + changes[0].RuleID))
	}
	return stored, nil
}

// insertion is text that goes before a character of a file. Its line and column count from 0.
type insertion struct {
	line, column int
	text         string
}

// insertAdditions does not handle every YAML syntax, so its result must be verified.
func insertAdditions(text string, additions []addition) string {
	body := strings.TrimPrefix(text, "\uFEFF")
	lines := yamlLine.FindAllString(body, -1)
	newline := cmp.Or(lineEnd(lines[0]), "\n")
	byLine := map[int][]insertion{}
	for _, a := range additions {
		in := a.insertion(newline)
		byLine[in.line] = append(byLine[in.line], in)
	}
	var out strings.Builder
	out.WriteString(text[:len(text)-len(body)])
	for i, line := range lines {
		rest := byLine[i]
		slices.SortStableFunc(rest, func(x, y insertion) int { return x.column - y.column })
		rest = slices.Compact(rest) // aliases repeat a mapping
		for column, r := range []rune(line) {
			for len(rest) > 0 && rest[0].column == column {
				out.WriteString(rest[0].text)
				rest = rest[1:]
			}
			out.WriteRune(r)
		}
	}
	return out.String()
}

// insertion puts the addition before the second key of its mapping, because the first one usually says what that is.
func (a addition) insertion(newline string) insertion {
	if len(a.to.Content) == 0 { // {}
		return insertion{a.to.Line - 1, a.to.Column, strings.Join(a.fields(true), ", ")}
	}
	next := a.to.Content[min(2, len(a.to.Content)-2)]
	isFlow := a.to.Style&yaml.FlowStyle != 0
	separator := ", "
	if !isFlow {
		separator = newline + strings.Repeat(" ", next.Column-1)
	}
	isJSON := isFlow && next.Style&yaml.DoubleQuotedStyle != 0
	return insertion{next.Line - 1, next.Column - 1, strings.Join(a.fields(isJSON), separator) + separator}
}

// fields returns the addition as `key: value` pairs.
func (a addition) fields(asJSON bool) (all []string) {
	quote := func(text string) string {
		if asJSON && text != "true" {
			return strconv.Quote(text)
		}
		return text
	}
	for _, s := range a.settings {
		all = append(all, quote(s.Key)+": "+quote(s.Value))
	}
	if a.under == "" {
		return all
	}
	return []string{quote(a.under) + ": {" + strings.Join(all, ", ") + "}"}
}

// withoutAliases writes a valid file anew, with a copy in place of each alias.
func withoutAliases(text string) (string, error) {
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		var doc yaml.Node
		err := decoder.Decode(&doc)
		if errors.Is(err, io.EOF) {
			err = encoder.Close()
			return out.String(), err
		}
		if err != nil {
			return "", err
		}
		if err := encoder.Encode(strictyaml.Expanded(&doc)); err != nil {
			return "", err
		}
	}
}
