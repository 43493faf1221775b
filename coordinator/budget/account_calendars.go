package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Window is the present window of a calendar.
type Window struct {
	Calendar rules.Calendar `json:"calendar"`
	rules.Window
	// Earlier is the start of the window before.
	Earlier quota.Micros `json:"earlier_us,omitempty"`
}

func (w Window) digest() uint64 {
	return later(digest(w.Calendar, int64(w.Start), int64(w.End)), int64(w.Earlier))
}

// calendars has the present window of each calendar, as the leader has named it. So no node looks up a time zone.
type calendars struct {
	windows map[rules.Calendar]Window
	sum     uint64 // of the digests of windows
	// needed are the calendars of the rules and of the accounts, sorted. Nodes may differ in those that no account has
	// any more, so only the leader reads the list.
	needed []rules.Calendar
	// until is a time before which all needed calendars have their window.
	until quota.Micros
}

// present returns the window of a limit, which is zero without fixed windows and before the leader has named it.
func (cs *calendars) present(l *rules.Limit) rules.Window { return cs.windows[l.Calendar()].Window }

// windowAt returns the window that has a time, in a calendar whose boundaries are moved by less than an hour. All times
// before the present window count as the one before it. named is false if the leader has not named it yet.
func (cs *calendars) windowAt(c rules.Calendar, moved, at quota.Micros) (w rules.Window, named bool) {
	present, named := cs.windows[c]
	switch {
	case !named || at >= present.End+moved:
		return w, false
	case at >= present.Start+moved:
		return rules.Window{Start: present.Start + moved, End: present.End + moved}, true
	case present.Earlier == 0:
		return rules.Window{Start: at, End: present.Start + moved}, true
	}
	return rules.Window{Start: present.Earlier + moved, End: present.Start + moved}, true
}

// name takes a window in place of the calendar's last one.
func (cs *calendars) name(w Window) {
	if old, ok := cs.windows[w.Calendar]; ok {
		cs.sum -= old.digest()
	}
	cs.windows[w.Calendar] = w
	cs.sum += w.digest()
}

// need adds a calendar to the needed ones.
func (cs *calendars) need(c rules.Calendar) {
	if i, has := slices.BinarySearch(cs.needed, c); !has && c != "" {
		cs.needed = slices.Insert(cs.needed, i, c)
		cs.until = min(cs.until, cs.windows[c].End)
	}
}

// needOnly forgets the needed calendars, except those of the rules.
func (cs *calendars) needOnly(set *rules.Set) {
	cs.needed = slices.Clone(set.Calendars())
	cs.review()
}

// needAllNamed needs each calendar that has a window. An account that is behind may have any of them, and must not find
// a window that is out of date when it catches up.
func (cs *calendars) needAllNamed() {
	for c := range cs.windows {
		cs.need(c)
	}
}

// review computes until.
func (cs *calendars) review() {
	cs.until = never
	for _, c := range cs.needed {
		cs.until = min(cs.until, cs.windows[c].End)
	}
}

// unnamed returns the needed calendars that have no window for a time.
func (cs *calendars) unnamed(at quota.Micros) (all []rules.Calendar) {
	if at < cs.until {
		return nil
	}
	for _, c := range cs.needed {
		if at >= cs.windows[c].End {
			all = append(all, c)
		}
	}
	return all
}

// keepThoseOf drops the windows of calendars that some rules do not have.
func (cs *calendars) keepThoseOf(set *rules.Set) {
	for c, w := range cs.windows {
		if !slices.Contains(set.Calendars(), c.OfRule()) {
			cs.sum -= w.digest()
			delete(cs.windows, c)
		}
	}
	cs.review()
}
