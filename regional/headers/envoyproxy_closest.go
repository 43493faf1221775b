package headers

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// The fields of this file describe the limit that is closest to running out, as envoyproxy/ratelimit chooses it. Unlike
// Binding, that choice includes shadow rules, and breaks ties by the order of the descriptors.

// ForRequest returns the fields that tell a backend about its request, or none if no limit counted the request.
func ForRequest(d *enforce.Decision, names Names) []Header {
	s := closestOf(d)
	if s == nil {
		return nil
	}
	return appendAll(nil, d, s, names)
}

// closestOf returns the closest status with a limit, or nil. One that denies by itself comes before all others. Among
// those, the last one wins a tie.
func closestOf(d *enforce.Decision) *enforce.Status {
	var closest, denying *enforce.Status
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if s.Limit == nil {
			continue
		}
		if closest == nil || isCloser(d, s, closest) {
			closest = s
		}
		deniesAlone := s.Over && s.Role == enforce.NoAlternative
		if deniesAlone && (denying == nil || !isCloser(d, denying, s)) {
			denying = s
		}
	}
	if denying != nil {
		return denying
	}
	return closest
}

// unitFields names the fields of one unit.
type unitFields struct {
	unit             rules.Unit
	limit, remaining string
}

var units = []unitFields{
	{rules.UnitSecond, "RateLimit-Limit-Seconds", "RateLimit-Remaining-Seconds"},
	{rules.UnitMinute, "RateLimit-Limit-Minutes", "RateLimit-Remaining-Minutes"},
	{rules.UnitHour, "RateLimit-Limit-Hours", "RateLimit-Remaining-Hours"},
	{rules.UnitDay, "RateLimit-Limit-Days", "RateLimit-Remaining-Days"},
	{rules.UnitWeek, "RateLimit-Limit-Weeks", "RateLimit-Remaining-Weeks"},
	{rules.UnitMonth, "RateLimit-Limit-Months", "RateLimit-Remaining-Months"},
	{rules.UnitYear, "RateLimit-Limit-Years", "RateLimit-Remaining-Years"},
}

// appendPerUnit appends the fields of Style.PerUnit, in the order in which the request's limits first have each unit.
func appendPerUnit(out []Header, d *enforce.Decision) []Header {
	var all closestByUnit
	for i := range d.Statuses {
		s := &d.Statuses[i]
		for j := range d.Limits {
			if d.Limits[j].Rule == s.Rule {
				all.add(d, &d.Limits[j])
			}
		}
		all.add(d, s)
	}
	for _, c := range all {
		out = appendAmounts(out, d, c.status, c.fields.limit, c.fields.remaining)
	}
	return out
}

// closestByUnit has at most one element for each unit.
type closestByUnit []closestOfUnit

type closestOfUnit struct {
	fields *unitFields
	status *enforce.Status
}

// add skips a prepaid balance, and a period like five minutes, because no field could state their limits.
func (all *closestByUnit) add(d *enforce.Decision, s *enforce.Status) {
	if s.Limit == nil || s.Limit.Prepaid() {
		return
	}
	unit := slices.IndexFunc(units, func(u unitFields) bool { return u.unit.Period() == s.Limit.Rate.Per })
	if unit < 0 {
		return
	}
	i := slices.IndexFunc(*all, func(c closestOfUnit) bool { return c.fields == &units[unit] })
	switch {
	case i < 0:
		*all = append(*all, closestOfUnit{&units[unit], s})
	case isCloser(d, s, (*all)[i].status):
		(*all)[i].status = s
	}
}

// isCloser reports whether a is strictly closer to running out than b.
func isCloser(d *enforce.Decision, a, b *enforce.Status) bool {
	leftOfA, knowsA := remainder(d, a)
	leftOfB, knowsB := remainder(d, b)
	switch {
	case a.Over != b.Over:
		return a.Over
	case knowsA != knowsB:
		return knowsA
	}
	return leftOfA < leftOfB
}
