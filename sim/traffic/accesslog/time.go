package accesslog

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// DateOrder says how to read a date like 3/4/2026. The zero value takes the order from the log's first date, and
// refuses a log if both orders are possible.
type DateOrder string

// The orders.
const (
	DayFirst   DateOrder = "dmy"
	MonthFirst DateOrder = "mdy"
)

// layouts are the ways to write a time: each date with each time of day and each zone. Go accepts fractions of a
// second after all of them.
var layouts = func() (all []string) {
	for _, date := range []string{
		"2006-1-2T", "2/Jan/2006:", "2006-1-2 ", "2006/1/2 ", "2006.1.2 ", "2.1.2006 ", "2.1.06 ", "2/Jan/2006 ", "2 Jan 2006 ", "2-Jan-2006 ", "2-Jan-06 ",
		"Jan 2 2006 ", "January 2 2006 ", "2 January 2006 ", "Mon 2 Jan 2006 ",
	} {
		for _, day := range []string{"15:04:05", "3:04:05 PM", "15:04", "3:04 PM"} {
			for _, zone := range []string{"Z07:00", " Z07:00", "Z0700", " Z0700", "Z07", ""} {
				all = append(all, date+day+zone)
			}
		}
	}
	return append(all, "20060102150405", "20060102T150405Z07")
}()

// clock reads the times of one log.
type clock struct {
	order  DateOrder
	layout string // of the last time
	text   string // the last time
	at     quota.Micros
	grain  quota.Micros // of at: a second or a minute if the text has no smaller part, or else 0
	misses int          // how many texts in a row had no layout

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

var (
	onlyDate = regexp.MustCompile(`^\d{1,4}[-./]\d\d?[-./]\d{2,4}$`)
	rounded  = regexp.MustCompile(`^\d[.,]\d{1,8}E\+\d+$`)
	// plainer removes what people and programs add to the layouts.
	plainer = strings.NewReplacer(" +0000 UTC", "Z", " UTC", "Z", " GMT", "Z", " @ ", " ", ", ", " ", "  ", " ", "\u202f", " ", "\u00a0", " ", "am", "AM", "pm", "PM")
)

func (c *clock) parse(text string) (at, grain quota.Micros, err error) {
	t, err := time.Parse(c.layout, text)
	if c.layout == "" || err != nil {
		const compact = len("20060102150405")
		if number, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); err == nil && (len(text) != compact || !strings.HasPrefix(text, "20")) {
			return c.fromNumber(number, text)
		}
		if t, err = c.search(text); err != nil {
			return 0, 0, err
		}
	}
	c.misses = 0
	c.noZone = c.noZone || !strings.Contains(c.layout, "Z07")
	switch {
	case t.Year() < 1970 || t.Year() > 2286:
		return 0, 0, errTime
	case !strings.Contains(c.layout, "05"):
		c.minutes, grain = true, 60*quota.Second
	case t.Nanosecond() == 0 && !strings.Contains(text[max(0, strings.IndexByte(text, ':')):], ".0"):
		grain = quota.Second
	}
	return quota.Micros(t.UnixMicro()), grain, nil
}

// search finds the layout of a text. It gives up on a column in which it has found none for long.
func (c *clock) search(text string) (time.Time, error) {
	text, err := c.yearFirst(plainer.Replace(text))
	if err != nil {
		return time.Time{}, err
	}
	if t, err := time.Parse(c.layout, text); err == nil && c.layout != "" {
		return t, nil
	}
	if onlyDate.MatchString(text) {
		return time.Time{}, fmt.Errorf("%w, because it has no time of day", errTime)
	}
	if c.misses++; c.misses <= judgeFrom {
		for _, layout := range layouts {
			if t, err := time.Parse(layout, text); err == nil {
				c.layout = layout
				return t, nil
			}
		}
	}
	return time.Time{}, errTime
}

var yearLast = regexp.MustCompile(`^(\d\d?)[/-](\d\d?)[/-](\d{4}|\d\d)( .*)$`)

// yearFirst rewrites a date like 3/4/2026, and leaves others as they are.
func (c *clock) yearFirst(text string) (string, error) {
	m := yearLast.FindStringSubmatch(text)
	if m == nil {
		return text, nil
	}
	month, _ := strconv.Atoi(m[1]) // these are digits
	day, _ := strconv.Atoi(m[2])
	switch {
	case c.order != "" || month == day:
	case month > 12:
		c.order = DayFirst
	case day > 12:
		c.order = MonthFirst
	default:
		return "", errOrder
	}
	if c.order == DayFirst {
		month, day = day, month
	}
	if len(m[3]) == 2 {
		m[3] = "20" + m[3]
	}
	return fmt.Sprintf("%s-%d-%d%s", m[3], month, day, m[4]), nil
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
