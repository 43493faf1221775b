package rules

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

// Parse is the function Parse for documents that have this dialect unless they name their own. It also returns the
// documents to store, which say so themselves. The lines in problems and rules are those of sources.
func (d Dialect) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	b := &builder{outer: d}
	if set, err = b.read(sources); err == nil {
		err = Vet(nil, set)
	}
	if err != nil {
		return nil, nil, err
	}
	if d != DialectEnvoyproxy || len(b.unnamed) == 0 {
		return set, sources, nil
	}
	set.needs = max(set.needs, quota.DialectVersion)
	stored = slices.Clone(sources)
	for i, src := range stored {
		lines := yamlLine.FindAllString(src.Text, -1)
		for _, root := range slices.Backward(b.unnamed[src.Name]) {
			lines = d.addTo(lines, root)
		}
		stored[i].Text = strings.Join(lines, "")
	}
	// YAML has more forms than addTo knows.
	b = &builder{anywhere: true}
	if again, err := b.read(stored); err != nil || len(b.unnamed) > 0 || len(Diff(set, again)) > 0 {
		return nil, nil, Problems{{Message: "the dialect cannot be added to these documents as they are written; write `dialect: " + d.String() + "` beside each `domain`"}}
	}
	return set, stored, nil
}

// yamlLine matches a line with its end.
var yamlLine = regexp.MustCompile(`[^\r\n]*(\r\n?|\n)|[^\r\n]+`)

func lineEnd(line string) string { return line[len(strings.TrimRight(line, "\r\n")):] }

// addTo adds the key `dialect` to a document in the lines of a file. No line of this document moves.
func (d Dialect) addTo(lines []string, root *yaml.Node) []string {
	at := min(root.Line, len(lines)) - 1
	if root.Style&yaml.FlowStyle != 0 {
		lines[at] = strings.Replace(lines[at], "{", `{"dialect": "`+d.String()+`", `, 1)
		return lines
	}
	end := at + 1
	for end < len(lines) && !isMarker(lines[end], "---") && !isMarker(lines[end], "...") {
		end++
	}
	newline := cmp.Or(lineEnd(lines[0]), "\n")
	if lineEnd(lines[end-1]) == "" {
		lines[end-1] += newline
	}
	return slices.Insert(lines, end, strings.Repeat(" ", root.Content[0].Column-1)+"dialect: "+d.String()+newline)
}
