package rules

import (
	"regexp"
	"time"
	_ "time/tzdata" // for machines without time zones

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	utc = "UTC"
	// minWindow is the shortest fixed window. Each window has its own key, and an account if
	// a region needs more than its standing share.
	minWindow = time.Minute
)

// zoneName matches names of the time zone database.
var zoneName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9_+-]+)*$`)

// zone reads a time zone. Only new documents are refused if this machine does not know the
// zone: a document that was accepted once must be accepted on every machine.
func (b *builder) zone(f field, l *Limit) {
	name, ok := f.Text()
	switch {
	case !ok || !f.Exists():
		return
	case len(name) > 64 || name == "Local" || !zoneName.MatchString(name):
		f.Problem("%s must be an IANA time zone name like Europe/Berlin, or UTC, not %s", f, quoted(name))
		return
	}
	l.TimeZone = name
	if b.anywhere {
		return
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		f.Problem("the time zone %s is unknown on this machine; use an IANA time zone name like Europe/Berlin, or UTC",
			quoted(name))
		return
	}
	l.windows = &windows{zone: zone}
}

// fixedWindow completes a limit with fixed windows. length is the field that makes a window too short or
// too long.
func (b *builder) fixedWindow(zone, length field, l *Limit) {
	if l.TimeZone == "" {
		l.TimeZone = utc
	}
	if l.windows == nil && (!b.anywhere || l.TimeZone == utc) {
		l.windows = &windows{zone: time.UTC}
	}
	if l.Rate.Per == 0 {
		return // unit or multiplier are wrong, which is reported already
	}
	long := l.Unit.Period() >= quota.MicrosOf(day)
	switch {
	case l.Rate.Per < quota.MicrosOf(minWindow):
		length.Problem("a fixed window must be a minute or longer; use `algorithm: token_bucket` for shorter periods")
	case zone.Exists() && !(long && l.Align == AlignCalendar):
		zone.KeyProblem("`time_zone` requires `align: calendar` and a unit of a day or longer: " +
			"other windows are counted from the Unix epoch, in UTC")
	case !l.byDate() || l.Multiplier == 1:
	case l.Unit != UnitMonth:
		length.Problem("calendar windows cannot span %d %ss; remove `unit_multiplier`, or set `align: "+
			"epoch` to count windows from the Unix epoch", l.Multiplier, l.Unit)
	case 12%l.Multiplier != 0:
		length.Problem("a year cannot be divided into windows of %d months; use 2, 3, 4, 6 or 12, or set `align: "+
			"epoch` to count 30-day months from the Unix epoch", l.Multiplier)
	}
}
