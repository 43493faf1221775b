package sheet

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	// rule is a line that a database or Markdown draws around the header and the rows.
	rule = regexp.MustCompile(`^[ \t+|:,;\x{2500}-\x{257f}]*[-=─═━]{2}[-= \t+|:,;\x{2500}-\x{257f}]*$`)
	// footer ends the table of psql in any language, or of mysql. One of its groups has the number of rows.
	footer = regexp.MustCompile(`^(?:\((\d+) ?[\pL ]+\)|(\d+) rows? (?:in set|selected).*)$`)
	// chatter is what else these programs print after a table, or the end of a block of code in Markdown.
	chatter = regexp.MustCompile(`^(?:Time: [\d.,]+ ms.*|Bye|` + "```" + `|\w+(?:=\*?[#>]| \[.*\]>|>) *)$`)
	// vertical begins a record that has a line for each column.
	vertical = regexp.MustCompile(`(?m)^(?:-\[ RECORD 1 \]|\*+ 1\. row \*+)`)
)

var (
	errVertical = errors.New(`the table has one line per cell; print it without \x in psql, or without \G in mysql`)
	errWrapped  = errors.New("a cell continues on the next line; print the table with psql --csv")
)

// IsRule reports whether a line is one that tables have around their header.
func IsRule(line string) bool { return rule.MatchString(line) }

// splitDrawn returns the first record of a text in a drawn table, which has no quotes. A cell may have a bar, because
// the real ones stand below those of the header.
func splitDrawn(text, header, separator string) (record, error) {
	r, _ := split(text, separator, unquoted)
	line, _ := firstLine(text)
	if len(r.texts) > 1+strings.Count(header, separator) {
		if texts, ok := cutBelow(line, header, separator); ok {
			r.texts = texts
		}
	}
	isWrapped := func(cell string) bool { return strings.HasPrefix(cell, " ") && strings.HasSuffix(cell, "+") }
	if slices.ContainsFunc(r.texts[:len(r.texts)-1], isWrapped) {
		return r, errWrapped
	}
	return r, nil
}

// cutBelow cuts a line where the header has its separators. ok says that it has one at each of these places.
func cutBelow(line, header, separator string) (texts []string, ok bool) {
	letters := []rune(line)
	from := 0
	for i, r := range []rune(header) {
		if string(r) != separator {
			continue
		}
		if i >= len(letters) || letters[i] != r {
			return nil, false
		}
		texts = append(texts, string(letters[from:i]))
		from = i + 1
	}
	return append(texts, string(letters[from:])), true
}
