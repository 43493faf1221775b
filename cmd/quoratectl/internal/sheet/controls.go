package sheet

import (
	"net/url"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
)

// CSV has no escape sequences, so an export percent-encodes keys with unsafe control characters: a NUL between a and b
// becomes a%00b. A key that is literally a%00b is left unchanged. The row's account id tells the two apart.

// NeedsEncoding reports whether value is unsafe to write unencoded for this audience.
func (a Audience) NeedsEncoding(value string) bool {
	if breaksCopy(value) {
		return true
	}
	harmful := func(r rune) bool { return r != '\t' && r != '\n' && output.IsControl(r) }
	return a != Program && strings.ContainsFunc(value, harmful)
}

// breaksCopy reports whether value would break PostgreSQL's COPY. Its text type cannot hold NUL, and psql treats a line
// with only \. as the end of the data, even inside quotes.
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

// IsExportOf reports whether value contains control characters, and the cell is one of its exported forms.
func (c Cell) IsExportOf(value string) bool {
	if !strings.ContainsFunc(value, output.IsControl) {
		return false
	}
	for _, a := range []Audience{Anybody, Program, Spreadsheet} {
		if c.text == a.Text(EncodeControls(value)) {
			return true
		}
	}
	return c.text == value || c.text == strings.ReplaceAll(value, "\r\n", "\n") // CSV readers normalize line endings
}
