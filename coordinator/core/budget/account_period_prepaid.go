package budget

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Any budget can have a balance. A prepaid budget has only a balance, and never renews. It still gets periods, the
// calendar months in UTC, so that the export can list usage by month. The end of a month frees no quota.

// needsMonth reports whether the running period of a prepaid account lacks its end.
func (newestVersion) needsMonth(a *account) bool {
	return a.period.End == 0 && a.hasPeriod() && a.isPrepaid()
}

// giveMonth sets the end of the running period to the end of a month: the month in which it starts if it has no
// charges, and otherwise the current one. Existing charges can be of any age, so a period that has some and lacks a
// start is not given one.
func (a *account) giveMonth(now quota.Micros) {
	p := &a.period
	if p.Start == 0 && p.Charged == 0 {
		p.Start = monthAfter(now, 0)
	}
	if p.Charged == 0 {
		now = p.Start
	}
	p.End = monthAfter(now, 1)
}

// monthAfter returns the start of the nth month after the one that contains at.
func monthAfter(at quota.Micros, n time.Month) quota.Micros {
	epoch := time.Date(1970, time.January, 1, 0, 0, 0, 0, time.UTC)
	year, month, _ := epoch.Add(at.Duration()).Date()
	return quota.MicrosOf(time.Date(year, month+n, 1, 0, 0, 0, 0, time.UTC).Sub(epoch))
}
