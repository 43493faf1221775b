package sheet

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// Audience is who reads a CSV file. It is a flag.
type Audience string

// The audiences.
const (
	// Anybody gets values unchanged, unless a spreadsheet would run them as a formula or lose their spaces.
	Anybody Audience = ""
	// Program gets all values without marks.
	Program Audience = "program"
	// Spreadsheet gets a mark also on the values that it would take for a number, a date or an error.
	Spreadsheet Audience = "spreadsheet"
)

// Set implements pflag.Value.
func (a *Audience) Set(text string) error {
	if Audience(text) != Program && Audience(text) != Spreadsheet {
		return fmt.Errorf("%q is neither program nor spreadsheet", text)
	}
	*a = Audience(text)
	return nil
}

// String implements pflag.Value.
func (a *Audience) String() string { return string(*a) }

// Type implements pflag.Value.
func (*Audience) Type() string { return "program|spreadsheet" }

const (
	numberSigns = `[\d\s.,:/()%$€£¥+-]`
	monthWord   = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|mär|mai|okt|dez)[a-z]*`
)

var (
	// converted is what a spreadsheet takes for a number, a date, a time or a truth value.
	converted = regexp.MustCompile(`^(?i:true|false|wahr|falsch|vrai|faux|` +
		numberSigns + `*(?:` + monthWord + `)?` + numberSigns + `*\d` + numberSigns + `*` +
		`(?:e[+-]?\d+|[ap]m?|` + monthWord + `)?)$`)
	// A spreadsheet that expects semicolons or tabs does not see the quotes of a cell that follows a comma. For it, a
	// new cell begins after each of these signs.
	formulaInside = regexp.MustCompile(`([;\t\r\n])([ "']*[=+@-])`)
	markedInside  = regexp.MustCompile(`([;\t\r\n])'([ "']*[=+@-])`)
	// textFormula is a text guard that many exports write: ="007".
	textFormula = regexp.MustCompile(`^= ?"((?:[^"]|"")*)"$`)
)

// Text returns a value for a cell of text. It marks with an apostrophe what would not stay text for the audience, and
// Keys.Value removes these marks again.
func (a Audience) Text(value string) string {
	if a == Program {
		return value
	}
	text := value
	if strings.ContainsAny(value, ";\t\r\n") {
		text = formulaInside.ReplaceAllString(value, "$1'$2")
	}
	looksMarked := strings.HasPrefix(value, "'") && mayBeMarked(value)
	isConverted := a == Spreadsheet && (converted.MatchString(value) || doubtful.MatchString(value))
	if needsMark(value) || looksMarked || isConverted {
		return "'" + text
	}
	return text
}

// needsMark reports whether a value, after any apostrophes, is a formula, has spaces around it, or looks rounded.
func needsMark(value string) bool {
	bare := strings.TrimLeft(value, "'")
	switch {
	case bare == "":
		return false
	case strings.IndexByte("=+-@", bare[0]) >= 0, strings.TrimSpace(bare) != bare:
		return true
	}
	return strings.Contains(bare, "+") && rounded.MatchString(bare)
}

// mayBeMarked reports whether an apostrophe before a value is a text guard.
func mayBeMarked(value string) bool {
	bare := strings.TrimLeft(value, "'")
	if bare == "" {
		return false
	}
	return needsMark(bare) || isDigits(bare[:1]) || converted.MatchString(bare) || doubtful.MatchString(bare)
}

func unmarkInside(text string) string {
	if !strings.Contains(text, "'") {
		return text
	}
	return markedInside.ReplaceAllString(text, "$1$2")
}

// cutFormula returns the text in a textFormula.
func cutFormula(text string) (inner string, ok bool) {
	if !strings.HasPrefix(text, "=") {
		return "", false
	}
	m := textFormula.FindStringSubmatch(text)
	if m == nil {
		return "", false
	}
	return strings.ReplaceAll(m[1], `""`, `"`), true
}

// Write writes rows as CSV. Unlike encoding/csv, it also puts quotes around cells with a semicolon or a tab, at which
// spreadsheets split, too.
func Write(w io.Writer, rows [][]string) error {
	out := bufio.NewWriter(w)
	for _, row := range rows {
		for i, cell := range row {
			if i > 0 {
				fmt.Fprint(out, ",")
			}
			if strings.ContainsAny(cell, ",;\t\"\r\n") || strings.HasPrefix(cell, " ") || cell == `\.` {
				cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			}
			_, _ = out.WriteString(cell) // Flush has the error
		}
		fmt.Fprintln(out)
	}
	return out.Flush() //nolint:wrapcheck // the callers know what they write
}
