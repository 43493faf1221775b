package customerlist

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// SetTerm parses a cell of the limit, anchor, rate or budget column into row.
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

// ruleKeyword reverts a field to the rule's value.
const ruleKeyword = "rule"

// setLimit parses a custom limit into row.
func setLimit(row *quoratev1.CustomerRow, c sheet.Cell) error {
	row.ClearLimit = c.Is(ruleKeyword)
	if row.GetClearLimit() {
		return nil
	}
	n, err := c.Number(math.MaxUint32)
	if err != nil && c.Is("unlimited", "none", "default", "inf", "-1") {
		return fmt.Errorf("%s is not a number; use `%s` for the rule's limit, or a number up to %d",
			c, ruleKeyword, uint32(math.MaxUint32))
	}
	row.Limit = new(uint32(n))
	return WithUnitAdvice(err)
}

// WithUnitAdvice adds to the error for a limit or an amount that is too large how to count in larger units.
func WithUnitAdvice(err error) error {
	if errors.Is(err, sheet.ErrTooLarge) {
		return fmt.Errorf("%w; %s", err, quota.LargerUnits)
	}
	return err
}

func setAnchor(row *quoratev1.CustomerRow, c sheet.Cell) (err error) {
	row.Anchor = new("")
	if !c.Is(ruleKeyword) {
		*row.Anchor, err = c.Date()
	}
	return err
}

// ratePeriod matches the separator before the period in a rate limit like 5,000/minute.
var ratePeriod = regexp.MustCompile(`/|(?i: per )`)

// splitRates splits each rate limit in a cell into its request count and its unparsed period.
func splitRates(c sheet.Cell) (requests []sheet.Cell, periods []string) {
	for rate := range strings.SplitSeq(c.Plain(), ", ") {
		at := len(rate)
		if m := ratePeriod.FindStringIndex(rate); m != nil {
			at = m[0]
		}
		requests = append(requests, c.With(rate[:at]))
		periods = append(periods, rate[at:])
	}
	return requests, periods
}

// setRate parses custom rate limits into row. Only the leader can check that the rule has a limit with that period.
func setRate(row *quoratev1.CustomerRow, c sheet.Cell, numbers sheet.Numbers) error {
	if c.Is(ruleKeyword, "none") {
		row.Rate = new("")
		return nil
	}
	var rates []string
	requests, periods := splitRates(c)
	for i, period := range periods {
		n, err := numbers.Whole(requests[i], math.MaxUint32)
		rate := strconv.FormatUint(n, 10) + period
		if period == "" {
			_, _, err = typed.Rate(requests[i].Raw()) // its error explains the syntax
		} else if err == nil {
			_, _, err = typed.Rate(rate)
		}
		if err != nil {
			return fmt.Errorf("%w; `%s` removes a custom rate limit", err, ruleKeyword)
		}
		rates = append(rates, rate)
	}
	row.Rate = new(strings.Join(rates, ", "))
	return nil
}
