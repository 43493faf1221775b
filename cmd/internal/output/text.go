package output

import (
	"fmt"
	"io"
	"strings"
	"unicode"
)

// printable replaces a control character with '?'. Names and values come from customers and from the cluster, and must
// not be able to inject terminal escape sequences.
func printable(r rune) rune {
	if IsControl(r) {
		return '?'
	}
	return r
}

// IsControl reports whether r is a control character, a line separator or a bidirectional control.
func IsControl(r rune) bool {
	if r <= unicode.MaxLatin1 {
		return unicode.IsControl(r)
	}
	return unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Line sanitizes a name or value for printing on a single line.
func Line(text string) string { return strings.Map(printable, text) }

// Lines is like Line, but keeps line feeds and tabs.
func Lines(text string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return printable(r)
	}, text)
}

// forPeople is a writer that sanitizes its text with Lines. A write must not split a UTF-8 sequence.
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
		_, _ = fmt.Fprintln(w, "warning:", Line(warning.String())) // there is nowhere to report the error
	}
}
