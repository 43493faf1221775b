package sheet

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

var (
	// numbers are the ways to write a whole number, with its digits in the first group.
	numbers = []*regexp.Regexp{
		regexp.MustCompile(`^(\d+)(?:[.,]0+)?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:,\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3})(?:\.0+)?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:\.\d{3})+)(?:,0+)?$`),
		regexp.MustCompile(`^([1-9]\d{0,2}(?:[ _'’\x{a0}\x{202f}]\d{3})+)(?:[.,]0+)?$`),
	}
	// oneMark is a number whose mark can separate thousands or decimals.
	oneMark = regexp.MustCompile(`^([1-9]\d{0,2})([.,])(\d{3})$`)
)

// Number returns the cell as a whole number up to most: 20000, 20,000, 20 000 or 20000.0.
func (c Cell) Number(most uint64) (uint64, error) {
	text := strings.TrimPrefix(strings.TrimSpace(c.text), "+")
	if f, err := strconv.ParseFloat(text, 64); c.kind == jsonNumber && err == nil && f == math.Trunc(f) {
		text = strconv.FormatFloat(f, 'f', 0, 64)
	}
	if m := oneMark.FindStringSubmatch(text); m != nil && c.kind != jsonNumber {
		if m[2] == "." || c.kind == decimalComma {
			return 0, fmt.Errorf("%s can be %s%s, or %s with decimals; write it without a mark", c, m[1], m[3], m[1])
		}
		text = m[1] + m[3]
	}
	if rounded.MatchString(text) {
		return 0, fmt.Errorf("%s is a number that a spreadsheet may have rounded; write all its digits", c)
	}
	for _, form := range numbers {
		m := form.FindStringSubmatch(text)
		if m == nil || c.kind == jsonNumber && !isDigits(text) {
			continue
		}
		n, err := strconv.ParseUint(strings.Map(keepDigit, m[1]), 10, 64)
		if err != nil || n > most {
			return 0, fmt.Errorf("%s is too large: the most is %d", c, most)
		}
		return n, nil
	}
	return 0, fmt.Errorf("%s is no whole number from 0 on; write it like 20000", c)
}

func keepDigit(r rune) rune {
	if r < '0' || r > '9' {
		return -1
	}
	return r
}
