package output

import (
	"fmt"
	"io"
	"strings"
	"unicode"
)

// printable replaces the characters that control a terminal, end a line or turn text around. Names and values come from
// customers and from the cluster.
func printable(r rune) rune {
	if IsControl(r) {
		return '?'
	}
	return r
}

// IsControl reports whether a character controls a terminal, ends a line or reverses text.
func IsControl(r rune) bool {
	if r <= unicode.MaxLatin1 {
		return unicode.IsControl(r)
	}
	return unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Line returns a name or a value as it can be printed within a line.
func Line(text string) string { return strings.Map(printable, text) }

// Lines is Line for a text that has line feeds and tabs of its own.
func Lines(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return printable(r)
	}, text)
}

// forPeople passes text through Lines. Each write has whole characters.
type forPeople struct{ io.Writer }

func (w forPeople) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.Writer, Lines(string(text))); err != nil {
		return 0, err //nolint:wrapcheck // Write wraps it
	}
	return len(text), nil
}

// Warnings prints one line for each warning.
func Warnings[T fmt.Stringer](w io.Writer, warnings []T) {
	for _, warning := range warnings {
		_, _ = fmt.Fprintln(w, "warning:", Line(warning.String())) // nobody could be told
	}
}
