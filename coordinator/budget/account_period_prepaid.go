package budget

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Any budget can have a balance. A prepaid budget has nothing else, and never renews. Its periods are the months of
// UTC, only so that the export has each month's use.

// needsMonth reports whether the running period of a prepaid account lacks its end.
func (newestVersion) needsMonth(a *account) bool {
	return a.period.End == 0 && a.hasPeriod() && a.isPrepaid()
}

// giveMonth ends the running period with a month. If it has charges already, that is the present one. They can be of
// any earlier time, so the period then gets no start.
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

// monthAfter returns the start of the month that is n after the one of a time.
func monthAfter(at quota.Micros, n time.Month) quota.Micros {
	epoch := time.Date(1970, time.January, 1, 0, 0, 0, 0, time.UTC)
	year, month, _ := epoch.Add(at.Duration()).Date()
	return quota.MicrosOf(time.Date(year, month+n, 1, 0, 0, 0, 0, time.UTC).Sub(epoch))
}
