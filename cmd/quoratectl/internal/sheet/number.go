package sheet

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

const (
	spaceGroups  = `[1-9]\d{0,2}(?:[ _'’\x{a0}\x{2009}\x{202f}]\d{3})+`
	commaGroups  = `[1-9]\d{0,2}(?:,\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3}`
	periodGroups = `[1-9]\d{0,2}(?:\.\d{3})+`
)

// forms has the ways to write a number, by its decimal mark. The groups have the whole part and the decimals.
var forms = map[string]*regexp.Regexp{
	".": regexp.MustCompile(`^(\d+|` + spaceGroups + `|` + commaGroups + `)(?:\.(\d+))?$`),
	",": regexp.MustCompile(`^(\d+|` + spaceGroups + `|` + periodGroups + `)(?:,(\d+))?$`),
}

// Numbers judges the numbers of a file as a whole: 1.500.000 says that 20.000 has no decimals. Observe all cells before
// you read any. The zero value judges each alone.
type Numbers struct {
	// Mark is the decimal mark, "." or ",". If it is empty, the cells decide.
	Mark string

	// point and comma say that some cell can have only this decimal mark.
	point, comma bool
	// bare says that a column of whole numbers has one like 500, so they are not written with three decimals.
	bare bool
}

// Observe takes note of a cell. whole says that its column can have no decimals.
func (n *Numbers) Observe(c Cell, whole bool) {
	if c.kind == jsonNumber {
		return
	}
	text, _ := cutSign(c.Plain())
	if isDigits(text) {
		n.bare = n.bare || whole && len(text) <= 3 && text[0] != '0'
		return
	}
	point, comma := decimal(text, "."), decimal(text, ",")
	n.point = n.point || point != "" && comma == ""
	n.comma = n.comma || comma != "" && point == ""
}

func cutSign(text string) (rest string, negative bool) {
	return strings.CutPrefix(strings.TrimPrefix(text, "+"), "-")
}

// decimal returns a number with a decimal mark like 1234.5, and "" if it is none.
func decimal(text, mark string) string {
	m := forms[mark].FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	return strings.TrimSuffix(strings.Map(keepDigit, m[1])+"."+strings.TrimRight(m[2], "0"), ".")
}

func keepDigit(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}

// read returns a cell like -1234.5, and "" if it is no number.
func (n Numbers) read(c Cell, whole bool) (string, error) {
	if c.kind == jsonNumber {
		f, _ := strconv.ParseFloat(c.text, 64) // a number that is too large is infinite
		return strconv.FormatFloat(max(min(f, math.MaxFloat64), -math.MaxFloat64), 'f', -1, 64), nil
	}
	text, negative := cutSign(c.Plain())
	if rounded.MatchString(text) {
		return "", fmt.Errorf("%s is a number that a spreadsheet may have rounded; write all its digits", c)
	}
	number, err := n.unsigned(c, text, whole)
	if negative && number != "" {
		number = "-" + number
	}
	return number, err
}

func (n Numbers) unsigned(c Cell, text string, whole bool) (string, error) {
	if isDigits(text) {
		return text, nil
	}
	if n.Mark != "" {
		return decimal(text, n.Mark), nil
	}
	point, comma := decimal(text, "."), decimal(text, ",")
	grouped := strings.Map(keepDigit, text)
	switch {
	case comma == "", point == comma:
		return point, nil
	case point == "":
		return comma, nil
	case n.point && n.comma: // the file has both kinds
	case n.point:
		return point, nil
	case n.comma:
		return comma, nil
	case whole && n.bare, point == grouped && c.groupsByCommas(whole):
		return grouped, nil
	}
	fraction := point
	if point == grouped {
		fraction = comma
	}
	return "", fmt.Errorf("%s could be %s, or %s with decimals; write it without a thousands separator, "+
		"and with more or fewer than three decimals", c, grouped, fraction)
}

// groupsByCommas reports whether 20,000 is twenty thousand if nothing else decides.
func (c Cell) groupsByCommas(whole bool) bool {
	return c.kind == typedText || whole && c.kind != decimalComma
}

// Ambiguous reports whether a cell is a number that only a Mark would settle.
func (n Numbers) Ambiguous(c Cell, whole bool) bool {
	text, _ := cutSign(c.Plain())
	_, err := n.unsigned(c, text, whole)
	return err != nil
}

// Whole returns a cell as a whole number up to most: 20000, 20,000, 20 000 or 20000.0.
func (n Numbers) Whole(c Cell, most uint64) (uint64, error) {
	text, err := n.read(c, true)
	if err != nil {
		return 0, err
	}
	if !isDigits(text) {
		return 0, fmt.Errorf("%s is not a non-negative integer; use a value like 20000", c)
	}
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil || number > most {
		return 0, fmt.Errorf("%s is too large: the maximum is %d", c, most)
	}
	return number, nil
}

// Amount returns a cell as a number from -most to most, which may have decimals: 12.5 or 12,5.
func (n Numbers) Amount(c Cell, most uint64) (float64, error) {
	text, err := n.read(c, false)
	if err != nil {
		return 0, err
	}
	if text == "" {
		return 0, fmt.Errorf("%s is not a number; use a value like 20000 or 12.5, without a unit", c)
	}
	number, err := strconv.ParseFloat(text, 64)
	if err != nil || math.Abs(number) > float64(most) {
		return 0, fmt.Errorf("%s is too large: the maximum is %d", c, most)
	}
	return number, nil
}

// Number is Numbers.Whole for a cell by itself.
func (c Cell) Number(most uint64) (uint64, error) { return Numbers{}.Whole(c, most) }

// Amount is Numbers.Amount for a cell by itself.
func (c Cell) Amount(most uint64) (float64, error) { return Numbers{}.Amount(c, most) }
