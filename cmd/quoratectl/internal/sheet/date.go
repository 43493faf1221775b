package sheet

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules/typed"
)

var (
	// timeOfDay ends a text with a time that has no zone, so the date is all that counts.
	timeOfDay = regexp.MustCompile(`(?i)(?:T|,? +)\d?\d:\d\d(?::\d\d(?:[.,]\d+)?)?(?:[ \x{202f}]?[AP]M)?$`)
	yearFirst = regexp.MustCompile(`^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$`)
	yearLast  = regexp.MustCompile(`^(\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4})$`)
	unixTime  = regexp.MustCompile(`^(\d{9,10}|\d{12,13})(?:[.,]\d+)?$`)
	// namedMonths are the layouts with the name of a month, after commas and dots are gone and dashes are spaces.
	namedMonths = []string{"2 Jan 2006", "2 January 2006", "Jan 2 2006", "January 2 2006", "Monday January 2 2006", "Monday 2 January 2006"}
	punctuation = strings.NewReplacer(",", " ", ".", " ", "-", " ")
)

// Date returns the cell as a date like 2026-01-17. A time with a zone, or a Unix time in seconds or milliseconds, has no date of its
// own; for these it returns a time like 2026-01-17T09:30:00Z.
func (c Cell) Date() (string, error) {
	text := strings.TrimSpace(c.text)
	if m := unixTime.FindStringSubmatch(text); m != nil {
		n, _ := strconv.ParseInt(m[1], 10, 64) // the pattern has digits only
		if len(m[1]) > 10 {
			n /= 1000
		}
		return time.Unix(n, 0).UTC().Format(time.RFC3339), nil
	}
	text = timeOfDay.ReplaceAllString(text, "")
	if len(text) == 8 && isDigits(text) {
		return c.date(text[:4], text[4:6], text[6:])
	}
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		return c.date(m[1], m[2], m[3])
	}
	if m := yearLast.FindStringSubmatch(text); m != nil {
		return c.dayAndMonth(m[1], m[2], m[3], m[4])
	}
	if at, err := typed.Time(text, time.UTC); err == nil {
		return at.UTC().Format(time.RFC3339), nil
	}
	words := strings.Join(strings.Fields(punctuation.Replace(text)), " ")
	for _, layout := range namedMonths {
		if day, err := time.Parse(layout, words); err == nil {
			return day.Format(time.DateOnly), nil
		}
	}
	if days, _, _ := strings.Cut(text, "."); len(days) == 5 && isDigits(days) {
		return "", fmt.Errorf("%s is a spreadsheet's number for a date; format the column as dates like 2026-01-17", c)
	}
	return "", fmt.Errorf("%s is no date; write it like 2026-01-17, 2026-01-17T09:30:00Z or as a Unix time", c)
}

// dayAndMonth returns a date that ends with the year. With dots the day is first; otherwise only one order may be in the calendar.
func (c Cell) dayAndMonth(first, mark, second, year string) (string, error) {
	dayFirst, err := c.date(year, second, first)
	monthFirst, otherErr := c.date(year, first, second)
	switch {
	case mark == "." || otherErr != nil || dayFirst == monthFirst:
		return dayFirst, err
	case err == nil:
		return "", fmt.Errorf("%s can be %s or %s; write the column in that form", c, monthFirst, dayFirst)
	}
	return monthFirst, otherErr
}

func (c Cell) date(year, month, day string) (string, error) {
	date, err := time.Parse("2006 1 2", year+" "+month+" "+day)
	if err != nil {
		return "", fmt.Errorf("%s is not in the calendar", c)
	}
	return date.Format(time.DateOnly), nil
}
