package sheet

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	// rounded is a long number as a spreadsheet shows and saves it.
	rounded = regexp.MustCompile(`^\d([.,]\d+)?[Ee]\+\d+$`)
	// doubtful is what programs put into a column of names: errors, missing values, sums, and numbers in another form.
	doubtful = regexp.MustCompile(
		`^(?i:#[\pL/0]+[!?]|#n/?[av]|##+|null|nan|\\n|(grand |sub)?totals?:?|sum|\d+[.,]0+|\d{1,3}(,\d{3})+)$`)
	// garbled is UTF-8 that was read as Windows-1252 and saved again, or a letter that a conversion has lost.
	garbled = regexp.MustCompile(`[ÃÂ][\x{80}-\x{bf}Ÿœ„–]|â€|\x{fffd}`)
)

// Keys judges a column of keys as a whole. Observe all its cells before you read any. The zero value judges each alone.
type Keys struct {
	// cells counts those that have a text, and apostrophes those of them that begin with one.
	cells, apostrophes int
}

// Observe takes note of a cell.
func (k *Keys) Observe(c Cell) {
	if text := strings.TrimSpace(c.text); text != "" {
		k.cells++
		if text[0] == '\'' {
			k.apostrophes++
		}
	}
}

// Value returns the cell as the value of a key.
func (c Cell) Value() (string, error) { return Keys{}.Value(c) }

// Value returns a cell as the value of a key, without a spreadsheet's text guard.
func (k Keys) Value(c Cell) (string, error) {
	text := strings.TrimSpace(c.text)
	switch {
	case c.flaw == foreign:
		return "", fmt.Errorf("%s is not in UTF-8, and does not look like Windows-1252; "+
			"save the file as CSV UTF-8, or name its --encoding", c)
	case c.kind == exactText:
		return c.text, nil
	case c.kind == jsonOther, c.kind == jsonNumber && !isDigits(strings.TrimPrefix(text, "-")):
		return "", fmt.Errorf("%s is no text and no whole number; write the value in quotes", c)
	}
	if inner, ok := cutFormula(text); ok {
		return inner, nil
	}
	if rest, ok := strings.CutPrefix(strings.TrimLeft(c.text, " "), "'"); ok {
		return k.afterApostrophe(c, rest)
	}
	if why := c.doubt(text); why != "" {
		return "", fmt.Errorf("%s %s, or write %s if that is the value", c, why, c.Exactly())
	}
	return unmarkInside(text), nil
}

// afterApostrophe returns the value of a cell that begins with one. That is a text guard if the rest needs one, or if
// the whole column has it.
func (k Keys) afterApostrophe(c Cell, rest string) (string, error) {
	text := strings.TrimSpace(c.text)
	inWholeColumn := k.cells > 0 && k.apostrophes == k.cells
	switch {
	case inWholeColumn && len(text) > 2 && strings.HasSuffix(text, "'") && !needsMark(rest):
		return "", fmt.Errorf("%s is in single quotes; remove them, or write %s if they belong to the value", c,
			c.Exactly())
	case mayBeMarked(rest) && c.kind == betweenTabs && !needsMark(rest):
		return unmarkInside(text[1:]), nil // a drawn table pads its cells
	case mayBeMarked(rest):
		return unmarkInside(rest), nil
	case !inWholeColumn:
		return unmarkInside(text), nil
	case k.cells == 1:
		return "", fmt.Errorf("%s may begin with a spreadsheet's mark for text; remove it, "+
			"or write %s if it belongs to the value", c, c.Exactly())
	}
	return unmarkInside(text[1:]), nil
}

// doubt says why a text may not be the key that was meant, and what to do. It returns "" for most.
func (c Cell) doubt(text string) string {
	switch {
	case c.flaw == misquoted:
		return "begins with a quote that does not enclose it; correct it"
	case rounded.MatchString(text):
		return "is a number that a spreadsheet has rounded; export the column as text"
	case doubtful.MatchString(text):
		return "looks like a sum, an error or a number that a program has rewritten; correct it"
	case garbled.MatchString(text):
		return "has letters that another encoding has garbled; export the file again as CSV UTF-8"
	case c.kind == betweenTabs && strings.Contains(text, `\\`):
		return "has a backslash that a database may have doubled; export it as CSV"
	}
	return ""
}

// Exactly returns how to write the text of a cell so that Value has no doubts about it.
func (c Cell) Exactly() string {
	return fmt.Sprintf(`="%.60s"`, strings.ReplaceAll(strings.TrimSpace(c.text), `"`, `""`))
}
