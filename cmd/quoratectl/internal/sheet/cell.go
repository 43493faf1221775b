package sheet

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// KeyPrefix begins the name of a column that is a key of the descriptor, whatever its name means otherwise.
const KeyPrefix = "key:"

// Cell is the text in one column of a row.
type Cell struct {
	// Name is that of the column.
	Name string
	text string
	kind kind
}

// kind says how a cell was written.
type kind uint8

const (
	typedText    kind = iota // by a person or a spreadsheet
	decimalComma             // typedText between semicolons, as countries with a decimal comma save it
	exactText
	jsonNumber
	jsonOther
)

// Typed returns a cell with a text that somebody has typed.
func Typed(text string) Cell { return Cell{text: text} }

// Blank reports whether the cell has nothing but space.
func (c Cell) Blank() bool { return strings.TrimSpace(c.text) == "" }

// Is reports whether the cell has one of some words in lower case, in any case.
func (c Cell) Is(words ...string) bool {
	return slices.Contains(words, strings.ToLower(strings.TrimSpace(c.text)))
}

// Missing reports whether the cell is blank, or has what databases write for that.
func (c Cell) Missing() bool { return c.Is("", "null", `\n`) }

var (
	// rounded is a long number as a spreadsheet shows and saves it.
	rounded = regexp.MustCompile(`^\d([.,]\d+)?[Ee]\+\d+$`)
	// doubtful is what programs put into a column of names: errors, missing values, sums, and numbers in another form.
	doubtful = regexp.MustCompile(`^(?i:#[a-z/0]+[!?]|#n/a|##+|null|nan|\\n|(grand |sub)?totals?:?|sum|\d+[.,]0+|\d{1,3}(,\d{3})+)$`)
)

// Value returns the cell as the value of a key.
func (c Cell) Value() (string, error) {
	text := strings.TrimSpace(c.text)
	switch {
	case !utf8.ValidString(text):
		return "", errors.New("the value is not in UTF-8; save the file as CSV UTF-8")
	case c.kind == exactText:
		return c.text, nil
	case c.kind == jsonOther, c.kind == jsonNumber && !isDigits(strings.TrimPrefix(text, "-")):
		return "", fmt.Errorf("%s is no text and no whole number; write the value in quotes", c)
	case rounded.MatchString(text):
		return "", fmt.Errorf("%s is a number that a spreadsheet has rounded; export the column as text, or write '%s if that is the value", c, text)
	case doubtful.MatchString(text):
		return "", fmt.Errorf("%s looks like a sum, an error or a number that a program has rewritten; correct it, or write '%s if that is the value", c, text)
	}
	if rest, marked := strings.CutPrefix(strings.TrimLeft(c.text, " "), "'"); marked && (needsMark(rest) || doubtful.MatchString(rest)) {
		return rest, nil
	}
	return text, nil
}

// Text returns a value so that a spreadsheet takes it as text, not as a formula, and Value reads it back.
func Text(value string) string {
	if needsMark(value) {
		return "'" + value
	}
	return value
}

func needsMark(value string) bool {
	bare := strings.TrimLeft(value, "'")
	switch {
	case bare == "":
		return false
	case strings.IndexByte("=+-@", bare[0]) >= 0, strings.TrimSpace(bare) != bare:
		return true
	}
	return strings.Contains(bare, "+") && rounded.MatchString(bare) || bare != value && doubtful.MatchString(bare)
}

// String returns the cell for a message: on one line, and not too long.
func (c Cell) String() string {
	quoted := fmt.Sprintf("%.60q", strings.TrimSpace(c.text))
	return "`" + quoted[1:len(quoted)-1] + "`"
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
