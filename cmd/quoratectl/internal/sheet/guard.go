package sheet

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// Audience is the intended consumer of a CSV file. It implements pflag.Value.
type Audience string

// The supported audiences.
const (
	// Anybody gets values unchanged, unless a spreadsheet would run them as a formula or lose their spaces.
	Anybody Audience = ""
	// Program gets all values without text guards.
	Program Audience = "program"
	// Spreadsheet also gets a text guard on values that it would convert to a number, a date or an error.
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
	numberChars = `[\d\s.,:/()%$€£¥+-]`
	monthWord   = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|mär|mai|okt|dez)[a-z]*`
)

var (
	// autoConverted matches values that a spreadsheet converts to a number, date, time or boolean.
	autoConverted = regexp.MustCompile(`^(?i:true|false|wahr|falsch|vrai|faux|` +
		numberChars + `*(?:` + monthWord + `)?` + numberChars + `*\d` + numberChars + `*` +
		`(?:e[+-]?\d+|[ap]m?|` + monthWord + `)?)$`)
	// A spreadsheet that splits at semicolons or tabs ignores the quotes of a cell that follows a comma. A formula can
	// therefore start after any of these characters.
	formulaInside = regexp.MustCompile(`([;\t\r\n])([ "']*[=+@-])`)
	guardedInside = regexp.MustCompile(`([;\t\r\n])'([ "']*[=+@-])`)
	// textFormula is a text guard that many exports write: ="007".
	textFormula = regexp.MustCompile(`^= ?"((?:[^"]|"")*)"$`)
)

// Text escapes a value for a text cell. It adds an apostrophe (a text guard) wherever the audience would not treat the
// value as text. Keys.Value reverses this.
func (a Audience) Text(value string) string {
	if a == Program {
		return value
	}
	text := value
	if strings.ContainsAny(value, ";\t\r\n") {
		text = formulaInside.ReplaceAllString(value, "$1'$2")
	}
	looksGuarded := strings.HasPrefix(value, "'") && mayBeGuarded(value)
	isConverted := a == Spreadsheet && (autoConverted.MatchString(value) || spreadsheetArtifact.MatchString(value))
	if needsGuard(value) || looksGuarded || isConverted {
		return "'" + text
	}
	return text
}

// needsGuard reports whether value, ignoring leading apostrophes, is a formula, has surrounding white space, or looks
// like scientific notation.
func needsGuard(value string) bool {
	bare := strings.TrimLeft(value, "'")
	switch {
	case bare == "":
		return false
	case strings.IndexByte("=+-@", bare[0]) >= 0, strings.TrimSpace(bare) != bare:
		return true
	}
	return strings.Contains(bare, "+") && rounded.MatchString(bare)
}

// mayBeGuarded reports whether an apostrophe before value would be read as a text guard.
func mayBeGuarded(value string) bool {
	bare := strings.TrimLeft(value, "'")
	if bare == "" {
		return false
	}
	return needsGuard(bare) || isDigits(bare[:1]) || autoConverted.MatchString(bare) ||
		spreadsheetArtifact.MatchString(bare)
}

func removeInnerGuards(text string) string {
	if !strings.Contains(text, "'") {
		return text
	}
	return guardedInside.ReplaceAllString(text, "$1$2")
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

// Write writes rows as CSV. Unlike encoding/csv, it also quotes cells that contain a semicolon or tab, because
// spreadsheets may split at those.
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
			_, _ = out.WriteString(cell) // Flush reports any error
		}
		fmt.Fprintln(out)
	}
	return out.Flush() //nolint:wrapcheck // the callers add the context
}
