package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// keptAbsences bounds the absences that the books remember.
const keptAbsences = 4096

// Absence is a reporting gap: a region was unreachable when billing periods ended. The usage that it had not reported
// is booked into later periods, because closed ones never change. The books keep absences so that an export can warn of
// such periods.
type Absence struct {
	At     quota.Micros `json:"at_us"`
	Region string       `json:"region"`
	// The absence concerns all ends of periods after At, up to Until. If Until is 0, it concerns only the end At.
	Until quota.Micros `json:"until_us,omitempty"`
	// Dropped marks another kind of gap: the region has lost charges between At and Until, so they may be in no period at
	// all.
	Dropped bool `json:"dropped,omitempty"`
}

func (x Absence) compare(y Absence) int {
	return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Region, y.Region))
}

func (x Absence) concerns(end quota.Micros) bool {
	if x.Dropped {
		return false
	}
	if x.Until == 0 {
		return end == x.At
	}
	return x.At < end && end <= x.Until
}

// Absences is a list sorted by At and Region. It is immutable, so snapshots and readers can share it.
type Absences []Absence

// At returns the regions that were unreachable at the end of a period, sorted. It leaves out backupMark and
// restoreMark, two pseudo-regions under which old cluster versions stored the times of a restore.
func (all Absences) At(end quota.Micros) (regions []string) {
	for _, x := range all {
		if x.At > end {
			break
		}
		if x.concerns(end) && x.Region != backupMark && x.Region != restoreMark {
			regions = append(regions, x.Region)
		}
	}
	slices.Sort(regions)
	return slices.Compact(regions)
}

// with returns the list with x added. If x continues an absence of the same region, that one is extended instead.
func (all Absences) with(x Absence) Absences {
	continued := slices.IndexFunc(all, func(o Absence) bool {
		return x.Until != 0 && o.Region == x.Region && o.Dropped == x.Dropped && o.At <= x.At && x.At <= o.Until
	})
	if continued >= 0 {
		all = slices.Clone(all)
		all[continued].Until = max(all[continued].Until, x.Until)
		return all
	}
	i, has := slices.BinarySearchFunc(all, x, Absence.compare)
	if has {
		return all
	}
	all = slices.Insert(slices.Clone(all), i, x)
	return all[max(0, len(all)-keptAbsences):]
}

// Absences returns those that the books remember, the oldest first. Read only.
func (b *Books) Absences() []Absence { return b.absences }

// AbsentAt returns the regions that were unreachable at the end of a period.
func (b *Books) AbsentAt(end quota.Micros) (regions []string) { return b.absences.At(end) }

// noteLeaderless records an absence of every region if the books' clock is about to jump to now. A leader advances it
// every second, so a jump means that there was no leader to report to.
func (b *Books) noteLeaderless(now quota.Micros) {
	if b.now == 0 || now-b.now <= silentAfter || b.Len() == 0 { // books without accounts get no ticks
		return
	}
	for _, r := range b.regions {
		b.absences = b.absences.with(Absence{At: b.now, Region: r.name, Until: now - silentAfter})
	}
}
