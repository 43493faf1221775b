package billing

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

// loss is an interval in which usage was dropped. The affected customers are unknown.
type loss struct {
	rules.Window
	// region is the region whose Redis lost data, or "" for a restore.
	region string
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
		i := slices.IndexFunc(gaps, func(gap rules.Window) bool { return gap.Start <= x.At && x.At <= gap.End })
		if last, ok := latest[x.Region]; i < 0 && ok && x.At <= all[last].End {
			i = last
		}
		if i < 0 {
			i = len(all)
			latest[x.Region] = i
			all = append(all, loss{Window: rules.Window{Start: x.At}, region: x.Region})
		}
		all[i].End = max(all[i].End, x.Until)
	}
	return all
}

// warnOfLosses adds a warning for each loss that overlaps period. A zero End means that the period is still open.
func (p *periodFilter) warnOfLosses(period rules.Window) {
	if p.searched[period] {
		return
	}
	if p.searched == nil {
		p.searched = map[rules.Window]bool{}
	}
	p.searched[period] = true
	for _, l := range p.losses {
		overlaps := period.Start <= l.End && (period.End == 0 || l.Start < period.End)
		switch {
		case !overlaps:
		case l.region == "":
			p.warn("a backup was restored, so usage and refunds between %s and %s are missing", formatUTC(l.Start),
				formatUTC(l.End))
		default:
			p.warn("%s has dropped charges between %s and %s, because its Redis lost data or was split: "+
				"some usage may not be billed, and refunds can be missing "+
				"if an agent was killed or stopped in a partition, or if quorate_budget_unprotected_total has grown",
				l.region, formatUTC(l.Start), formatUTC(l.End))
		}
	}
}
