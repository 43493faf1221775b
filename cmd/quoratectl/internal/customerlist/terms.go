package customerlist

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/typed"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// SetTerm gives a row the value of a cell in the column for the limit, the anchor or the rate.
func SetTerm(row *quoratev1.CustomerRow, column string, c sheet.Cell) (err error) {
	switch column {
	case limitColumn:
		return setLimit(row, c)
	case anchorColumn:
		return setAnchor(row, c)
	case rateColumn:
		return setRate(row, c, sheet.Numbers{})
	}
	row.Budget, err = c.Value()
	return err
}

// byRule is the word for a limit or an anchor that the rule decides.
const byRule = "rule"

// setLimit and setAnchor give a row the value of a cell.
func setLimit(row *quoratev1.CustomerRow, c sheet.Cell) error {
	row.ClearLimit = c.Is(byRule)
	if row.GetClearLimit() {
		return nil
	}
	n, err := c.Number(math.MaxUint32)
	if err != nil && c.Is("unlimited", "none", "default", "inf", "-1") {
		return fmt.Errorf("%s is not a number; use `%s` for the rule's limit, or a number up to %d",
			c, byRule, uint32(math.MaxUint32))
	}
	row.Limit = new(uint32(n))
	return err
}

func setAnchor(row *quoratev1.CustomerRow, c sheet.Cell) (err error) {
	row.Anchor = new("")
	if !c.Is(byRule) {
		*row.Anchor, err = c.Date()
	}
	return err
}

// ratePeriod begins the period of a rate like 5,000/minute.
var ratePeriod = regexp.MustCompile(`/|(?i: per )`)

// ratesIn returns the requests of each rate in a cell, and their periods as they are written.
func ratesIn(c sheet.Cell) (requests []sheet.Cell, periods []string) {
	for one := range strings.SplitSeq(c.Plain(), ", ") {
		at := len(one)
		if m := ratePeriod.FindStringIndex(one); m != nil {
			at = m[0]
		}
		requests = append(requests, c.With(one[:at]))
		periods = append(periods, one[at:])
	}
	return requests, periods
}

// setRate gives a row the rate in a cell. Only the leader knows whether the rule has one with its period.
func setRate(row *quoratev1.CustomerRow, c sheet.Cell, numbers sheet.Numbers) error {
	if c.Is(byRule, "none") {
		row.Rate = new("")
		return nil
	}
	var rates []string
	requests, periods := ratesIn(c)
	for i, period := range periods {
		n, err := numbers.Whole(requests[i], math.MaxUint32)
		rate := strconv.FormatUint(n, 10) + period
		if period == "" {
			_, _, err = typed.Rate(requests[i].Raw()) // which says how to write one
		} else if err == nil {
			_, _, err = typed.Rate(rate)
		}
		if err != nil {
			return fmt.Errorf("%w; `%s` removes a custom rate limit", err, byRule)
		}
		rates = append(rates, rate)
	}
	row.Rate = new(strings.Join(rates, ", "))
	return nil
}
