package invoicecheck

import "time"

// Calendar defines a customer's billing periods.
type Calendar struct {
	// Unit is "day", "week" or "month".
	Unit string
	Zone *time.Location
	// Hour is the rule's time of day.
	Hour int
	// Anchor is optional. Its time of day is ignored unless Timed is set.
	Anchor time.Time
	Timed  bool
}

// next returns the first boundary after a time, by linear search over days.
func (c Calendar) next(after int64) int64 {
	from := time.UnixMicro(after).In(c.Zone)
	hour := c.Hour
	minute := 0
	second := 0
	if c.Timed && c.Unit != "day" {
		hour, minute, second = c.Anchor.Clock()
	}
	for i := -1; ; i++ {
		day := time.Date(from.Year(), from.Month(), from.Day()+i, 0, 0, 0, 0, time.UTC)
		at := time.Date(day.Year(), day.Month(), day.Day(), hour, minute, second, 0, c.Zone).UnixMicro()
		if at > after && c.beginsOn(day) {
			return at
		}
	}
}

func (c Calendar) beginsOn(day time.Time) bool {
	weekday := time.Monday
	date := 1
	if !c.Anchor.IsZero() {
		weekday = c.Anchor.Weekday()
		date = c.Anchor.Day()
	}
	isLastOfMonth := day.AddDate(0, 0, 1).Day() == 1
	switch c.Unit {
	case "week":
		return day.Weekday() == weekday
	case "month":
		return day.Day() == date || day.Day() < date && isLastOfMonth
	}
	return true
}
