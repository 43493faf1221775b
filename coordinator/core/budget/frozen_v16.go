package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 16 and older must keep their meaning.

// version16 is the behaviour of cluster version 16, as overrides of newestVersion (see version.go).
type version16 struct{ newestVersion }

// needsPerKey gives a lone key a per-key allowance only if some default of the line exceeds its headroom.
func (version16) needsPerKey(b *Books, booked *bookedLine, class string, largest, headroom quota.Tokens) bool {
	if b.classes[class].Only != "" {
		for _, n := range booked.defaults.now {
			largest = max(largest, n)
		}
	}
	return largest > headroom
}

// capLoneKeys only opens the accounts of lone keys, for the recheck that follows a grown default. It does so only while
// some region may have older rules.
func (version16) capLoneKeys(b *Books, _ *region, bk *Booking, hasGrownDefault bool) {
	if !hasGrownDefault || len(b.cfg.Older) == 0 {
		return
	}
	var keys []quota.Key
	for _, set := range append([]*rules.Set{b.cfg.Rules}, b.cfg.Older...) {
		for _, c := range set.Budgets() {
			isNew := c.Only != "" && usage.ShardOf(c.Only) == bk.Shard && !slices.Contains(keys, c.Only)
			if isNew && b.account(c.Only) == nil && b.limitOf(c.Only) != nil {
				keys = append(keys, c.Only)
			}
		}
	}
	for _, k := range keys {
		b.open(k)
	}
}

func (version16) requireLoneCaps(*Books) {}

// isSparedForfeits leaves that to the agents.
func (version16) isSparedForfeits(*account) bool { return false }

// reachesRunningPeriod ignores the settlements of an entry that also has requests.
func (version16) reachesRunningPeriod(t *accountContext, a *account, e usage.Entry) bool {
	return e.Latest == 0 || e.Latest+t.ahead >= a.period.Start
}

// notePlanChange does nothing, so a command counts only as a request that is made at its time.
func (version16) notePlanChange(*account, rules.PlanID, quota.Micros) {}

// planEntryOf leaves plans out of a record's version and audit trail.
func (version16) planEntryOf(*accountContext, *account, *Change) planEntry { return planEntry{} }

// outlastsPlan is false, so a call of an earlier period is included up to its plan's whole size.
func (version16) outlastsPlan(*account, usage.Entry) bool { return false }

// hasJustBegun lets a renewal close any period in which time has passed.
func (version16) hasJustBegun(t *accountContext, a *account) bool { return a.period.Start >= t.now }

func (version16) precedesFirstDate(*account) bool { return false }

func (version16) endsAsMeter(*account) bool { return false }

func (version16) joinsNearDates() bool { return false }

func (version16) keepsLongerPeriods(*Books, *dateChange) bool { return false }

// refundWait lets an idle account go a day after its refund.
func (version16) refundWait() quota.Micros { return shortestRefundWait }

// refundCutoff lets a refund expire after a day, unless the leader has noticed that a region was absent before the
// refund's charge had time to be reported. A later absence does not count, so one that is noticed only after the end of
// a period cannot change that period.
func (version16) refundCutoff(t *accountContext, a *account, at quota.Micros) quota.Micros {
	if !a.hasRefundsDueBy(at) { // the usual case needs no search of the absences
		return at
	}
	arrivedBy := t.relatives.reportedUntil(at) - backlogDelay
	return min(at, arrivedBy+shortestRefundWait)
}

// reportedUntil implements relatives.
func (b *Books) reportedUntil(at quota.Micros) quota.Micros {
	until := at
	for _, r := range slices.Concat(b.regions, b.removed) {
		until = min(until, b.absences.since(r.name, at))
	}
	return until
}
