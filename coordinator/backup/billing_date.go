package backup

import (
	"errors"
	"fmt"
	"math"
	"net/url"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// inheritedField has DATE,TIME,ZONE of budget.Account.Inherited, from cluster version 16 on. ZONE is
// escaped as in the query of a URL.
const inheritedField = "inherited"

// appendInherited appends that field with a space after it, if the account has inherited a date.
func (a *Account) appendInherited(text []byte) []byte {
	anchor := a.Inherited
	if anchor == nil {
		return text
	}
	return fmt.Appendf(text, "%s=%d,%d,%s ", inheritedField, anchor.Date, anchor.Time, url.QueryEscape(anchor.Zone))
}

func (a *Account) readInherited(values string) error {
	var date, clock int64
	fields := strings.Split(values, ",")
	last := len(fields) - 1
	numbersErr := readNumbers(fields[:last], &date, &clock)
	if min(date, clock) < 0 || max(date, clock) > math.MaxUint32 {
		return errField
	}
	zone, zoneErr := url.QueryUnescape(fields[last])
	a.Inherited = &rules.Anchor{Date: rules.Date(date), Time: rules.TimeOfDay(clock), Zone: zone}
	return errors.Join(numbersErr, zoneErr)
}
