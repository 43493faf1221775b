package dates

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Order is the order of day, month and year in a date like 3/4/26.
type Order string

// The supported orders.
const (
	DayFirst   Order = "dmy"
	MonthFirst Order = "mdy"
	YearFirst  Order = "ymd"
)

var orders = []Order{MonthFirst, DayFirst, YearFirst}

var (
	yearFirst = regexp.MustCompile(`^(\d{4}) ?[-/.年년] ?(\d\d?) ?[-/.月월] ?(\d\d?)[.日일]?$`)
	// numeric matches an all-numeric date, whose order is ambiguous.
	numeric = regexp.MustCompile(`^(\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4}|\d\d)\.?$`)
)

// numericDate is a match of numeric.
type numericDate struct{ first, separator, second, third string }

func toNumeric(text string) (numericDate, bool) {
	m := numeric.FindStringSubmatch(text)
	if m == nil {
		return numericDate{}, false
	}
	return numericDate{m[1], m[2], m[3], m[4]}, true
}

func (n numericDate) form() string { return n.separator + strconv.Itoa(len(n.third)) }

// inOrder interprets the date in the given order. It returns "" if the result is not a valid date.
func (n numericDate) inOrder(o Order) string {
	switch {
	case o == DayFirst:
		return calendarDate(n.third, n.second, n.first)
	case o == MonthFirst:
		return calendarDate(n.third, n.first, n.second)
	case len(n.first) == 2 && len(n.third) == 2:
		return calendarDate(n.first, n.second, n.third)
	}
	return ""
}

// validOrders returns the candidates in which the date is valid. It rules out YearFirst if that would put the date far
// in the future.
func (n numericDate) validOrders(candidates []Order) []Order {
	return slices.DeleteFunc(slices.Clone(candidates), func(o Order) bool {
		date := n.inOrder(o)
		return date == "" || o == YearFirst && date > strconv.Itoa(time.Now().Year()+2)
	})
}

// calendarDate returns a date like 2026-01-17, or "" if it is invalid. Two-digit years range from 1969 to 2068.
func calendarDate(year, month, day string) string {
	layout := "2006 1 2"
	if len(year) == 2 {
		layout = "06 1 2"
	}
	date, err := time.Parse(layout, year+" "+month+" "+day)
	if err != nil {
		return ""
	}
	return date.Format(time.DateOnly)
}

// candidates returns the orders that a date can have, before the column has narrowed them down.
func (c *Column) candidates(n numericDate) []Order {
	if c.Among == nil || n.separator == "." {
		return orders
	}
	return c.Among
}

// Observe narrows down the column's format with one value.
func (c *Column) Observe(text string) {
	day, _ := cutClock(text)
	n, ok := toNumeric(day)
	if !ok || len(n.validOrders(orders)) == 0 {
		return
	}
	if c.possible == nil {
		c.possible = map[string][]Order{}
	}
	before, seen := c.possible[n.form()]
	if !seen {
		before = c.candidates(n)
	}
	c.possible[n.form()] = n.validOrders(before)
}

// day returns the date part of a value in the form 2026-01-17, and its order if only one fits.
func (c *Column) day(text string) (date string, only Order, err error) {
	if n, ok := toNumeric(text); ok {
		return c.resolve(n)
	}
	serial, _, _ := strings.Cut(strings.ReplaceAll(text, ",", "."), ".")
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		date = calendarDate(m[1], m[2], m[3])
	} else if year, month, day, ok := namedDate(text, c.Order); ok {
		date = calendarDate(year, month, day)
	} else if len(text) == 8 && isDigits(text) {
		date = calendarDate(text[:4], text[4:6], text[6:])
	} else if len(serial) == 5 && isDigits(serial) {
		return "", "", errors.New("is a spreadsheet serial date; format the column as dates like 2026-01-17")
	} else {
		return "", "", errors.New("is not a date; use a value like 2026-01-17, 2026-01-17T09:30:00Z or a Unix timestamp")
	}
	if date == "" {
		return "", "", errInvalid
	}
	return date, "", nil
}

var errInvalid = errors.New("is not a valid date")

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// resolve returns the only reading of a numeric date that is consistent with its column. Dotted dates default to day
// first.
func (c *Column) resolve(n numericDate) (date string, only Order, err error) {
	if c.Order != "" {
		if date := n.inOrder(c.Order); date != "" {
			return date, c.Order, nil
		}
		return "", "", fmt.Errorf("%w in the order %s", errInvalid, c.Order)
	}
	possible, observed := c.possible[n.form()]
	isMixed := observed && len(possible) == 0
	if len(possible) == 0 {
		possible = c.candidates(n)
	}
	possible = n.validOrders(possible)
	if n.separator == "." && !isMixed && slices.Contains(possible, DayFirst) {
		return n.inOrder(DayFirst), "", nil
	}
	var readings []string
	for _, o := range possible {
		if date := n.inOrder(o); !slices.Contains(readings, date) {
			readings = append(readings, date)
		}
	}
	switch {
	case len(possible) == 0:
		return "", "", errInvalid
	case len(possible) == 1:
		return readings[0], possible[0], nil
	case len(readings) == 1:
		return readings[0], "", nil
	}
	return "", "", &OrderError{readings: readings, isMixed: isMixed, shortYear: len(n.third) == 2}
}

// OrderError means that a date is ambiguous without an explicit Order.
type OrderError struct {
	readings           []string
	isMixed, shortYear bool
}

func (e *OrderError) Error() string {
	why := ""
	switch {
	case e.isMixed:
		why = ", because the column has dates in several orders"
	case e.shortYear:
		why = ", because its year has two digits"
	}
	return fmt.Sprintf("could be %s%s; write it in that form", strings.Join(e.readings, " or "), why)
}
