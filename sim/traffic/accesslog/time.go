package accesslog

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/text/textfile/dates"
)

// DateOrder says how to read a date like 3/4/2026. The zero value takes the order from the log's first date, and
// refuses a log if both orders are possible.
type DateOrder = dates.Order

// The orders.
const (
	DayFirst   = dates.DayFirst
	MonthFirst = dates.MonthFirst
)

// clock reads the times of one log.
type clock struct {
	order  DateOrder
	column dates.Column
	text   string // the last time
	at     quota.Micros
	grain  quota.Micros // of at: a second or a minute if the text has no smaller part, or else 0

	// What some time was: without a time zone, only a minute, a number of days, a number too small for a Unix time.
	noZone, minutes, days, small bool
}

var (
	errTime = errors.New("its time cannot be read")
	// errOrder ends the reading: the lines that can be read would be only some days of each month.
	errOrder = errors.New("its date is ambiguous; specify --date-order dmy or mdy")
)

// read returns a Unix time and its grain. A time without a zone is taken as UTC.
func (c *clock) read(text string) (at, grain quota.Micros, err error) {
	if text == c.text && text != "" {
		return c.at, c.grain, nil
	}
	const longest = 64
	if len(text) > longest {
		return 0, 0, fmt.Errorf("%w: %.64q", errTime, text)
	}
	if at, grain, err = c.parse(text); err != nil {
		return 0, 0, fmt.Errorf("%w: %q", err, text)
	}
	c.text, c.at, c.grain = text, at, grain
	return at, grain, nil
}

var rounded = regexp.MustCompile(`^\d[.,]\d{1,8}E\+\d+$`)

func (c *clock) parse(text string) (at, grain quota.Micros, err error) {
	isCompact := len(text) == len("20060102150405") && strings.HasPrefix(text, "20")
	if !isCompact && !strings.Contains(text, ":") {
		if number, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); err == nil {
			return c.fromNumber(number, text)
		}
	}
	t, err := c.parseDate(text)
	if err != nil {
		return 0, 0, err
	}
	c.noZone = c.noZone || !t.HasZone
	switch t.Precision {
	case dates.Minute:
		c.minutes = true
		grain = 60 * quota.Second
	case dates.Second:
		grain = quota.Second
	default:
	}
	return quota.Micros(t.UnixMicro()), grain, nil
}

// parseDate parses a date with a time of day. The first that fits only one order sets the order of the log.
func (c *clock) parseDate(text string) (dates.Time, error) {
	c.column.Among = []dates.Order{c.order}
	if c.order == "" {
		c.column.Among = []dates.Order{MonthFirst, DayFirst}
	}
	t, err := c.column.Parse(text)
	_, isAmbiguous := errors.AsType[*dates.OrderError](err)
	switch {
	case isAmbiguous && strings.Contains(text, ":"):
		return t, errOrder
	case isAmbiguous, err == nil && t.Precision == dates.Day:
		return t, fmt.Errorf("%w, because it has no time of day", errTime)
	case err != nil, t.Year() < 1970, t.Year() > 2286:
		return t, errTime
	}
	c.order = cmp.Or(c.order, t.Order)
	return t, nil
}

// Spreadsheets count days from 30 December 1899.
const (
	dayOfUnix            = 25_569
	dayOf2000, dayOf2100 = 36_526, 73_051
)

// fromNumber reads the days of a spreadsheet, or a Unix time in seconds, milliseconds, microseconds or nanoseconds. Its
// size says which: a time in seconds has ten digits until the year 2286.
func (c *clock) fromNumber(number float64, text string) (at, grain quota.Micros, err error) {
	const seconds, secondOf1980 = 1e10, 315_532_800
	if rounded.MatchString(text) {
		return 0, 0, fmt.Errorf("%w, because a spreadsheet has rounded it; format the column as a number, and save it again", errTime)
	}
	if number >= dayOf2000 && number < dayOf2100 && !c.small {
		c.days, c.noZone = true, true
		return quota.Micros(math.Round((number-dayOfUnix)*86_400e3)) * 1000, 0, nil
	}
	for _, unit := range []float64{1e6, 1e3, 1, 1e-3} {
		if micros := number * unit; number > 0 && micros < seconds*1e6 {
			if unit == 1e6 && !strings.ContainsAny(text, ".,") {
				grain = quota.Second
			}
			c.small = c.small || c.text == "" && micros < secondOf1980*1e6
			return quota.Micros(math.Round(micros)), grain, nil
		}
	}
	return 0, 0, errTime
}
