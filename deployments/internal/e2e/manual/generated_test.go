package manual

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// partFromCode is a part of a page that comes from the code. Its first line names a generator and its argument.
var partFromCode = regexp.MustCompile(`(?s)(<!-- from the code: (\w+) ?([^\n]*) -->\n).*?(<!-- end -->\n)`)

// generators return Markdown.
var generators = map[string]func(t *testing.T, argument string) string{
	"settings":   settingsTable,
	"commands":   commandSections,
	"metrics":    metricsTable,
	"routes":     routesTable,
	"operation":  operationSection,
	"parameters": queryParameters,
	"fields":     schemaTable,
	"headers":    headersTable,
	"api":        coordinatorAPISections,
}

var generatedPages = []string{"settings.md", "commands.md", "metrics.md", "http-api.md"}

// The reference says what the help texts, the metrics and the OpenAPI documents say. To change a generated part, edit
// its source, and run this test with -update.
func TestGeneratedPages(t *testing.T) {
	for _, name := range generatedPages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := readPage(t, referenceDir+name)
			if !partFromCode.MatchString(p.text) {
				t.Fatalf("%s has no generated part", p.path)
			}
			want := partFromCode.ReplaceAllStringFunc(p.text, func(part string) string {
				m := partFromCode.FindStringSubmatch(part)
				generate, ok := generators[m[2]]
				if !ok {
					t.Fatalf("%s: there is no generator %q", p.path, m[2])
				}
				return m[1] + "\n" + strings.TrimSpace(generate(t, m[3])) + "\n\n" + m[4]
			})
			if *update {
				harness.Write(t, referenceDir, name, want)
			} else if p.text != want {
				t.Errorf("%s differs from the code; run\n"+
					"go test ./deployments/internal/e2e/manual -run TestGeneratedPages -update", p.path)
			}
		})
	}
}

// markdownTable returns a table and a blank line, or nothing if there are no rows.
func markdownTable(header []string, rows [][]string) string {
	if len(rows) == 0 {
		return ""
	}
	var table strings.Builder
	writeRow := func(cells []string) {
		table.WriteString("|")
		for _, cell := range cells {
			fmt.Fprintf(&table, " %s |", strings.ReplaceAll(cell, "|", `\|`))
		}
		table.WriteString("\n")
	}
	writeRow(header)
	table.WriteString(strings.Repeat("|---", len(header)) + "|\n")
	for _, row := range rows {
		writeRow(row)
	}
	return table.String() + "\n"
}

// sentenceEnd is the end of a sentence that another one follows.
var sentenceEnd = regexp.MustCompile(`\. [A-Z]`)

// firstSentence returns the beginning of a help text, which says what a thing is.
func firstSentence(help string) string {
	if end := sentenceEnd.FindStringIndex(help); end != nil {
		return help[:end[0]+1]
	}
	return help
}

// asCode returns names as a list in code font.
func asCode(names ...string) string {
	if len(names) == 0 {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}

// codeLike matches text in quotes or backquotes, which stays as it is, and what becomes code: an object in braces, and
// a word that is a flag, an identifier, a path or a pattern.
var codeLike = regexp.MustCompile("`[^`]*`" + `|"[^"]*"|\{[^}]*\}|(?:--|[^\s(]*[_*/=<]|[\w-]*:\b)(?:\S*[^\s.,;:)])?`)

// asProse returns a plain help text as one line of Markdown.
func asProse(help string) string {
	return codeLike.ReplaceAllStringFunc(strings.Join(strings.Fields(help), " "), func(word string) string {
		if strings.Contains(word, "`") || word[0] == '"' || word == "envoyproxy/ratelimit" {
			return word
		}
		return asCode(word)
	})
}
