package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Window is the current fixed window of a calendar. A calendar is a schedule of windows, such as months in Berlin time.
type Window struct {
	Calendar rules.Calendar `json:"calendar"`
	rules.Window
	// Earlier is the start of the window before.
	Earlier quota.Micros `json:"earlier_us,omitempty"`
}

func (w Window) digest() uint64 {
	return mixUnlessZero(digest(w.Calendar, int64(w.Start), int64(w.End)), int64(w.Earlier))
}

// calendars holds the current window of each calendar. Only the leader computes windows, and posts them through the
// Raft log. If each node did, different time zone databases could make the replicas diverge.
type calendars struct {
	windows map[rules.Calendar]Window
	sum     uint64 // of the digests of windows
	// needed lists the calendars that rules and accounts use, sorted. Nodes may differ in leftovers of deleted accounts,
	// so only the leader's planner may act on the list.
	needed []rules.Calendar
	// until is the earliest end of a needed calendar's window. Before it, the leader has no window to post.
	until quota.Micros
}

// present returns the current window of a limit. It is zero without fixed windows, and until the leader has posted one.
func (cs *calendars) present(l *rules.Limit) rules.Window { return cs.windows[l.Calendar()].Window }

// windowAt returns the window that contains at, with its boundaries shifted by moved. That is under an hour: a customer
// billed at 09:20 uses the calendar of 09:00, shifted by 20 minutes. Any time before the current window yields the
// previous one. known is false if the leader has not posted the window yet.
func (cs *calendars) windowAt(c rules.Calendar, moved, at quota.Micros) (w rules.Window, known bool) {
	present, known := cs.windows[c]
	switch {
	case !known || at >= present.End+moved:
		return w, false
	case at >= present.Start+moved:
		return rules.Window{Start: present.Start + moved, End: present.End + moved}, true
	case present.Earlier == 0:
		return rules.Window{Start: at, End: present.Start + moved}, true
	}
	return rules.Window{Start: present.Earlier + moved, End: present.Start + moved}, true
}

// setWindow replaces the current window of a calendar.
func (cs *calendars) setWindow(w Window) {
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

// needAllKnown marks every calendar with a window as needed. An account that still awaits an edit of the rules may use
// any of them, and must not find an outdated window when it catches up.
func (cs *calendars) needAllKnown() {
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

// missingAt returns the needed calendars whose window has ended by at, or was never posted.
func (cs *calendars) missingAt(at quota.Micros) (all []rules.Calendar) {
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

// keepThoseOf drops the windows of calendars that the rule set does not use.
func (cs *calendars) keepThoseOf(set *rules.Set) {
	for c, w := range cs.windows {
		if !slices.Contains(set.Calendars(), c.OfRule()) {
			cs.sum -= w.digest()
			delete(cs.windows, c)
		}
	}
	cs.review()
}
