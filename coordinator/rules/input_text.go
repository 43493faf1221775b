package rules

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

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
