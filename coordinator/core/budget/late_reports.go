package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file decides since when an entry has collected usage, so that earlier periods can cover it (account_late.go).
//
// Entry.Made does not say that, because a settlement carries the time of its reservation. If yesterday's reservation is
// settled beside today's requests, their entry seems a day old. So an entry counts as old only as far as its region was
// unable to report, or its newest request proves it.

const (
	// reportDelay bounds how long a connected region takes to report usage.
	reportDelay = 5 * quota.Second
	// backlogDelay bounds how long a region takes to report what it has collected during an absence.
	backlogDelay = 60 * quota.Second
)

// began returns when the first usage in an entry was served, as far as it may be late. absentSince is the result of
// Absences.since for its region. A connected region's settlements are never late.
func (newestVersion) began(b *Books, e usage.Entry, absentSince quota.Micros) quota.Micros {
	earliest := min(b.now, absentSince)
	if e.Latest != 0 {
		earliest = min(earliest, e.Latest-reportDelay)
	}
	return max(e.Made, earliest)
}

// aheadAt returns how far now, the time of the books, is ahead of the clocks that have dated a command's entries.
func (p *Command) aheadAt(now quota.Micros) quota.Micros {
	if p.AgentTime == 0 || p.AgentTime >= now {
		return 0
	}
	agents := p.AgentTime - clockReportDelay // which clock.agentTime has added
	return min(now-agents, usage.ClockSlack)
}

// since returns from when a region may still hold usage because it was absent, or never if it was not lately. Absences
// with too little time between them to report count as one.
func (all Absences) since(region string, now quota.Micros) quota.Micros {
	since := never
	for _, x := range slices.Backward(all) {
		if x.Until >= min(now, since)-backlogDelay && x.Region == region && !x.Dropped {
			since = x.At - reportDelay
		}
	}
	return since
}

// storeOutage is the time in which some agent of a region has kept asking for tables, because it counts in memory. The
// region need not be silent then: other agents, or other parts of a Redis Cluster, can go on reporting.
type storeOutage struct{ first, last quota.Micros }

func (o *storeOutage) note(now quota.Micros) {
	if o.last == 0 || now-o.last > backlogDelay {
		o.first = now
	}
	o.last = now
}

// partialAbsences returns the reporting gap of a region whose store some agent cannot reach.
func partialAbsences(region string, o storeOutage, now, wall quota.Micros) []Absence {
	if o.last-o.first <= silentAfter || now-o.last > silentAfter {
		return nil
	}
	return []Absence{{Region: region, At: wall - (now - o.first), Until: wall}}
}
