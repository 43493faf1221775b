package sheet

import (
	"errors"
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

// numberPatterns matches a number, by decimal separator. The groups capture the integer and fractional parts.
var numberPatterns = map[string]*regexp.Regexp{
	".": regexp.MustCompile(`^(\d+|` + spaceGroups + `|` + commaGroups + `)(?:\.(\d+))?$`),
	",": regexp.MustCompile(`^(\d+|` + spaceGroups + `|` + periodGroups + `)(?:,(\d+))?$`),
}

// Numbers parses numbers, inferring their format from the whole file: 1.500.000 implies that 20.000 is an integer. Call
// Observe on every cell before parsing any. The zero value parses each cell in isolation.
type Numbers struct {
	// Mark is the decimal separator, "." or ",". If it is empty, it is inferred from the cells.
	Mark string

	// point and comma are set if some cell is valid only with that decimal separator.
	point, comma bool
	// hasShortInteger is set if an integer column contains a value like 500, which shows that integers are not padded
	// to three decimals.
	hasShortInteger bool
}

// Observe narrows down the format with one cell. isInteger is set if its column allows only integers.
func (n *Numbers) Observe(c Cell, isInteger bool) {
	if c.kind == jsonNumber {
		return
	}
	text, _ := cutSign(c.Plain())
	if isDigits(text) {
		n.hasShortInteger = n.hasShortInteger || isInteger && len(text) <= 3 && text[0] != '0'
		return
	}
	point := normalizeDecimal(text, ".")
	comma := normalizeDecimal(text, ",")
	n.point = n.point || point != "" && comma == ""
	n.comma = n.comma || comma != "" && point == ""
}

func cutSign(text string) (rest string, negative bool) {
	return strings.CutPrefix(strings.TrimPrefix(text, "+"), "-")
}

// normalizeDecimal converts a number with the given decimal separator to the form 1234.5, or returns "" if it is
// invalid.
func normalizeDecimal(text, mark string) string {
	m := numberPatterns[mark].FindStringSubmatch(text)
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

// read normalizes a cell to the form -1234.5, or returns "" if it is not a number.
func (n Numbers) read(c Cell, isInteger bool) (string, error) {
	if c.kind == jsonNumber {
		f, _ := strconv.ParseFloat(c.text, 64) // an overflow yields infinity, which is clamped below
		return strconv.FormatFloat(max(min(f, math.MaxFloat64), -math.MaxFloat64), 'f', -1, 64), nil
	}
	text, negative := cutSign(c.Plain())
	if rounded.MatchString(text) {
		return "", fmt.Errorf("%s is a number that a spreadsheet may have rounded; write all its digits", c)
	}
	number, err := n.unsigned(c, text, isInteger)
	if negative && number != "" {
		number = "-" + number
	}
	return number, err
}

func (n Numbers) unsigned(c Cell, text string, isInteger bool) (string, error) {
	if isDigits(text) {
		return text, nil
	}
	if n.Mark != "" {
		return normalizeDecimal(text, n.Mark), nil
	}
	point := normalizeDecimal(text, ".")
	comma := normalizeDecimal(text, ",")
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
	case isInteger && n.hasShortInteger, point == grouped && c.groupsByCommas(isInteger):
		return grouped, nil
	}
	fraction := point
	if point == grouped {
		fraction = comma
	}
	return "", fmt.Errorf("%s could be %s, or %s with decimals; write it without a thousands separator, "+
		"and with more or fewer than three decimals", c, grouped, fraction)
}

// groupsByCommas reports whether 20,000 means twenty thousand in the absence of other evidence.
func (c Cell) groupsByCommas(isInteger bool) bool {
	return c.kind == typedText || isInteger && c.kind != decimalComma
}

// Ambiguous reports whether a cell is a number that cannot be parsed without an explicit Mark.
func (n Numbers) Ambiguous(c Cell, isInteger bool) bool {
	text, _ := cutSign(c.Plain())
	_, err := n.unsigned(c, text, isInteger)
	return err != nil
}

// ErrTooLarge means that a number exceeds its limit.
var ErrTooLarge = errors.New("too large")

// Whole parses a cell as an integer from 0 to limit: 20000, 20,000, 20 000 or 20000.0.
func (n Numbers) Whole(c Cell, limit uint64) (uint64, error) {
	text, err := n.read(c, true)
	if err != nil {
		return 0, err
	}
	if !isDigits(text) {
		return 0, fmt.Errorf("%s is not a non-negative integer; use a value like 20000", c)
	}
	number, err := strconv.ParseUint(text, 10, 64)
	if err != nil || number > limit {
		return 0, fmt.Errorf("%s is %w: the maximum is %d", c, ErrTooLarge, limit)
	}
	return number, nil
}

// Amount parses a cell as a decimal number from -limit to limit: 12.5 or 12,5.
func (n Numbers) Amount(c Cell, limit uint64) (float64, error) {
	text, err := n.read(c, false)
	if err != nil {
		return 0, err
	}
	if text == "" {
		return 0, fmt.Errorf("%s is not a number; use a value like 20000 or 12.5, without a unit", c)
	}
	number, err := strconv.ParseFloat(text, 64)
	if err != nil || math.Abs(number) > float64(limit) {
		return 0, fmt.Errorf("%s is %w: the maximum is %d", c, ErrTooLarge, limit)
	}
	return number, nil
}

// Number is like Numbers.Whole for a single cell.
func (c Cell) Number(limit uint64) (uint64, error) { return Numbers{}.Whole(c, limit) }

// Amount is like Numbers.Amount for a single cell.
func (c Cell) Amount(limit uint64) (float64, error) { return Numbers{}.Amount(c, limit) }
