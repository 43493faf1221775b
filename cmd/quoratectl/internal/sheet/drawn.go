package sheet

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	// horizontalRule matches a table border drawn by a database shell or in Markdown.
	horizontalRule = regexp.MustCompile(`^[ \t+|:,;\x{2500}-\x{257f}]*[-=─═━]{2}[-= \t+|:,;\x{2500}-\x{257f}]*$`)
	// footer matches the row count that psql (in any language) or mysql prints after a table. One group captures it.
	footer = regexp.MustCompile(`^(?:\((\d+) ?[\pL ]+\)|(\d+) rows? (?:in set|selected).*)$`)
	// shellOutput matches other lines that follow a table: timings, prompts, or a Markdown code fence.
	shellOutput = regexp.MustCompile(`^(?:Time: [\d.,]+ ms.*|Bye|` + "```" + `|\w+(?:=\*?[#>]| \[.*\]>|>) *)$`)
	// vertical matches the start of expanded output, which has one line per column.
	vertical = regexp.MustCompile(`(?m)^(?:-\[ RECORD 1 \]|\*+ 1\. row \*+)`)
)

var (
	errVertical = errors.New(`the table has one line per cell; print it without \x in psql, or without \G in mysql`)
	errWrapped  = errors.New("a cell continues on the next line; print the table with psql --csv")
)

// IsRule reports whether a line is a horizontal table border.
func IsRule(line string) bool { return horizontalRule.MatchString(line) }

// splitDrawn parses the first record of a table with borders, which has no quoting. A cell may contain a pipe, because
// the real separators line up with the header's.
func splitDrawn(text, header, separator string) (record, error) {
	r, _ := split(text, separator, unquoted)
	line, _ := firstLine(text)
	if len(r.texts) > 1+strings.Count(header, separator) {
		if texts, ok := splitAtHeader(line, header, separator); ok {
			r.texts = texts
		}
	}
	isWrapped := func(cell string) bool { return strings.HasPrefix(cell, " ") && strings.HasSuffix(cell, "+") }
	if slices.ContainsFunc(r.texts[:len(r.texts)-1], isWrapped) {
		return r, errWrapped
	}
	return r, nil
}

// splitAtHeader splits a line at the positions of the header's separators. ok is false if the line lacks one of them.
func splitAtHeader(line, header, separator string) (texts []string, ok bool) {
	runes := []rune(line)
	from := 0
	for i, r := range []rune(header) {
		if string(r) != separator {
			continue
		}
		if i >= len(runes) || runes[i] != r {
			return nil, false
		}
		texts = append(texts, string(runes[from:i]))
		from = i + 1
	}
	return append(texts, string(runes[from:])), true
}
