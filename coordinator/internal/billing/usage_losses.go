package billing

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

// loss is an interval in which usage was dropped. The affected customers are unknown.
type loss struct {
	rules.Window
	// cause is zero for a restore.
	cause budget.Absence
}

// searchedPeriod is a period of the budget with some class.
type searchedPeriod struct {
	class string
	rules.Window
}

// lossesOf merges restore gaps and dropped charges into one loss per incident. Drops that start within a gap are
// attributed to that restore.
func lossesOf(gaps []rules.Window, absences budget.Absences) (all []loss) {
	for _, gap := range gaps {
		all = append(all, loss{Window: gap})
	}
	latest := map[string]int{} // the index of each region's last loss
	for _, x := range absences {
		if !x.Dropped {
			continue
		}
		_, isEviction := x.EvictedClass()
		i := slices.IndexFunc(gaps, func(gap rules.Window) bool {
			return gap.Start <= x.At && x.At <= gap.End && !isEviction
		})
		if last, ok := latest[x.Region]; i < 0 && ok && x.At <= all[last].End {
			i = last
		}
		if i < 0 {
			i = len(all)
			latest[x.Region] = i
			all = append(all, loss{Window: rules.Window{Start: x.At}, cause: x})
		}
		all[i].End = max(all[i].End, x.Until)
	}
	return all
}

// warnOfLosses adds a warning for each loss that overlaps a period of the budget with some class. A zero End means that
// the period is still open.
func (p *periodFilter) warnOfLosses(class string, period rules.Window) {
	if p.searched[searchedPeriod{class, period}] {
		return
	}
	if p.searched == nil {
		p.searched = map[searchedPeriod]bool{}
	}
	p.searched[searchedPeriod{class, period}] = true
	for _, l := range p.losses {
		overlaps := period.Start <= l.End && (period.End == 0 || l.Start < period.End)
		evicted, isEviction := l.cause.EvictedClass()
		switch {
		case !overlaps, isEviction && evicted != class:
		case isEviction:
			p.warn("the budget %s has had more than %d customers without a record, so the smallest have lost their usage "+
				"between %s and %s, which is not billed; give paying customers a record, or check their keys for a flood",
				className(class), budget.MaxAccounts, formatUTC(l.Start), formatUTC(l.End))
		case l.cause.Region == "":
			p.warn("a backup was restored, so usage and refunds between %s and %s are missing, "+
				"unless a region had yet to report them", formatUTC(l.Start), formatUTC(l.End))
		default:
			p.warn("%s has dropped charges between %s and %s, because its Redis lost data or was split, "+
				"or a recovered coordinator lacked them: some usage may not be billed, and refunds can be missing "+
				"if an agent was killed or stopped in a partition, or if quorate_budget_unprotected_total has grown",
				l.cause.Region, formatUTC(l.Start), formatUTC(l.End))
		}
	}
}
