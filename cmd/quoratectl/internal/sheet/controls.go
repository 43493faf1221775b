package sheet

import (
	"net/url"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
)

// CSV has no escapes, so an export percent-encodes a key whose control characters would do harm: a NUL between a and b
// gives a%00b. A key that really is a%00b stays as it is. The row's account tells the two apart.

// NeedsEncoding reports whether a file for the audience cannot have a value as it is.
func (a Audience) NeedsEncoding(value string) bool {
	if breaksCopy(value) {
		return true
	}
	harmful := func(r rune) bool { return r != '\t' && r != '\n' && output.IsControl(r) }
	return a != Program && strings.ContainsFunc(value, harmful)
}

// breaksCopy reports whether PostgreSQL cannot load a value. Its text has no NUL, and psql takes a line with only \.
// for the end of the data, even between quotes.
func breaksCopy(value string) bool {
	return strings.Contains(value, "\x00") || strings.Contains(value, "\n\\.\n") || strings.Contains(value, "\n\\.\r\n")
}

// EncodeControls percent-encodes the control characters and percent signs of a value.
func EncodeControls(value string) string {
	var b strings.Builder
	for _, r := range value {
		if r == '%' || output.IsControl(r) {
			b.WriteString(url.PathEscape(string(r)))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// IsExportOf reports whether the cell is how some export writes a value with control characters.
func (c Cell) IsExportOf(value string) bool {
	if !strings.ContainsFunc(value, output.IsControl) {
		return false
	}
	for _, a := range []Audience{Anybody, Program, Spreadsheet} {
		if c.text == a.Text(EncodeControls(value)) {
			return true
		}
	}
	return c.text == value || c.text == strings.ReplaceAll(value, "\r\n", "\n") // readers of CSV unify line ends
}
