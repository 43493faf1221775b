package sheet

import (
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
	numeric  = regexp.MustCompile(`^(\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4}|\d\d)\.?$`)
	unixTime = regexp.MustCompile(`^(\d{9,10}|\d{12,13})(?:[.,]\d+)?$`)
)

// Dates parses dates, inferring their format from the whole column: 1/17/2026 implies that 3/4/2026 is in March. Call
// Observe on every cell before parsing any. The zero value parses each cell in isolation.
type Dates struct {
	// Order is inferred from the cells if it is empty.
	Order Order
	// Zone is the default for times whose cell and header specify none. If it is nil, they are returned without a zone.
	Zone *time.Location

	// possible holds the orders consistent with all observed dates, keyed by numericDate.form.
	possible map[string][]Order
	// headers caches the time zone found in each column name.
	headers map[string]namedZone
}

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

// Observe narrows down the column's format with one cell.
func (d *Dates) Observe(c Cell) {
	if d.possible == nil {
		d.possible = map[string][]Order{}
		d.headers = map[string]namedZone{}
	}
	if _, seen := d.headers[c.Name]; !seen {
		d.headers[c.Name] = zoneInHeader(c.Name)
	}
	day, _ := cutClock(c.Plain())
	n, ok := toNumeric(day)
	if !ok || len(n.validOrders(orders)) == 0 {
		return
	}
	before, seen := d.possible[n.form()]
	if !seen {
		before = orders
	}
	d.possible[n.form()] = n.validOrders(before)
}

// Date is like Dates.Date for a single cell.
func (c Cell) Date() (string, error) { return new(Dates).Date(c) }

// Date returns a cell as a date like 2026-01-17, or as a time like 2026-01-17T09:30:00. A time whose zone is known, or
// a Unix time in seconds or milliseconds, is in UTC and ends in Z.
func (d *Dates) Date(c Cell) (string, error) {
	text := c.Plain()
	if m := unixTime.FindStringSubmatch(text); m != nil {
		if isPackedTime(m[1]) {
			return "", fmt.Errorf("%s could be a Unix timestamp or a date and time; use a value like 2026-01-17T09:30:00Z", c)
		}
		n, _ := strconv.ParseInt(m[1], 10, 64) // the pattern matches only digits
		if len(m[1]) > 10 {
			n /= 1000
		}
		return time.Unix(n, 0).UTC().Format(time.RFC3339), nil
	}
	day, at := cutClock(text)
	date, err := d.day(c, day)
	if err != nil || at == (clock{}) {
		return date, err
	}
	return d.timestamp(c, date, at)
}

// isPackedTime reports whether digits could be YYYYMMDDhhmm or YYYYMMDDhh.
func isPackedTime(digits string) bool {
	_, err := time.Parse("200601021504"[:min(len(digits), 12)], digits)
	return err == nil && strings.HasPrefix(digits, "20")
}

// day parses the date part of a cell.
func (d *Dates) day(c Cell, text string) (string, error) {
	if n, ok := toNumeric(text); ok {
		return d.resolve(c, n)
	}
	var date string
	m := yearFirst.FindStringSubmatch(text)
	year, month, day, hasName := namedDate(text, d.Order)
	serial, _, _ := strings.Cut(strings.ReplaceAll(text, ",", "."), ".")
	switch {
	case m != nil:
		date = calendarDate(m[1], m[2], m[3])
	case len(text) == 8 && isDigits(text):
		date = calendarDate(text[:4], text[4:6], text[6:])
	case hasName:
		date = calendarDate(year, month, day)
	case len(serial) == 5 && isDigits(serial):
		return "", fmt.Errorf("%s is a spreadsheet serial date; format the column as dates like 2026-01-17", c)
	default:
		return "", fmt.Errorf("%s is not a date; use a value like 2026-01-17, 2026-01-17T09:30:00Z or a Unix timestamp", c)
	}
	if date == "" {
		return "", fmt.Errorf("%s is not a valid date", c)
	}
	return date, nil
}

// resolve returns the only reading of a numeric date that is consistent with its column. Dotted dates default to day
// first.
func (d *Dates) resolve(c Cell, n numericDate) (string, error) {
	if d.Order != "" {
		if date := n.inOrder(d.Order); date != "" {
			return date, nil
		}
		return "", fmt.Errorf("%s is not a valid date in the order %s", c, d.Order)
	}
	possible, observed := d.possible[n.form()]
	isMixed := observed && len(possible) == 0
	if len(possible) == 0 {
		possible = orders
	}
	possible = n.validOrders(possible)
	if n.separator == "." && !isMixed && slices.Contains(possible, DayFirst) {
		return n.inOrder(DayFirst), nil
	}
	var readings []string
	for _, o := range possible {
		if date := n.inOrder(o); !slices.Contains(readings, date) {
			readings = append(readings, date)
		}
	}
	switch len(readings) {
	case 0:
		return "", fmt.Errorf("%s is not a valid date", c)
	case 1:
		return readings[0], nil
	}
	return "", &OrderError{cell: c, readings: readings, isMixed: isMixed, shortYear: len(n.third) == 2}
}

// OrderError means that a date is ambiguous without an explicit Order.
type OrderError struct {
	cell               Cell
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
	return fmt.Sprintf("%s could be %s%s; write it in that form", e.cell, strings.Join(e.readings, " or "), why)
}
