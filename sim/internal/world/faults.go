package world

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// newToleranceLog returns a log that knows the faults which last from the start of the run. Each other fault is
// reported to it where it is injected.
func (w *World) newToleranceLog() *tolerance.Log {
	log := tolerance.NewLog()
	log.Unfounded = func(t *tolerance.Tolerance, k quota.Key, missing tolerance.Fault) {
		w.violate("Excuse", "%q excuses %s without %v shortly before: %s", t.Name, k, missing, t.Amount)
	}
	f := w.plan.Faults
	if w.hasBadNetwork() {
		log.Happen(tolerance.BadNetwork)
	}
	if f.DriftPPM > 0 || f.Steps > 0 || w.has(draw.WrongLeaders) {
		log.Happen(tolerance.ClockError)
	}
	log.Happen(faultsOfVersion(cmp.Or(w.plan.ClusterVersion, quota.NewestVersion)))
	return log
}

func (w *World) hasBadNetwork() bool {
	calm := w.faults.Calm()
	return w.faults.Network != calm.Network || w.faults.Log != calm.Log
}

func faultsOfVersion(v quota.ClusterVersion) tolerance.Fault {
	switch {
	case !datesEntries(v):
		return tolerance.OldVersion | tolerance.UndatedVersion
	case !hasCurrentGuarantees(v):
		return tolerance.OldVersion
	}
	return 0
}

// noteOperator records an entry's operator actions in the tolerance log, before it is applied.
func (w *World) noteOperator(b ledger.Batch) {
	for _, op := range b.Ops {
		switch op := op.(type) {
		case ledger.Found:
			w.tolerances.Happen(faultsOfVersion(op.Version)) // a restore can bring an older one back
			return                                           // the initial rules are not an edit
		case ledger.SetRules, ledger.SetLimits, ledger.AddRegion, ledger.DrainRegion, ledger.Upgrade:
			w.tolerances.Happen(tolerance.Edit)
		case ledger.RemoveRegion:
			w.tolerances.Happen(tolerance.Edit | tolerance.Removal)
		case ledger.Post:
			w.noteCustomerEdits(&op.Posting)
		}
	}
}

func (w *World) noteCustomerEdits(p *budget.Posting) {
	if p.Amendment != nil || len(p.Forgive) > 0 {
		w.tolerances.Happen(tolerance.CustomerEdit)
	}
	for _, b := range slices.Concat(p.Bookings, p.Handed) {
		for _, e := range b.Entries {
			w.notePlan(e.Key, e.Chosen)
		}
	}
}

// notePlan records the plan of a request or an entry, or 0 for none. Only a change counts as an edit.
func (w *World) notePlan(customer quota.Key, limit quota.Tokens) {
	if limit != 0 && limit != w.plans[customer] {
		w.plans[customer] = limit
		w.tolerances.Happen(tolerance.CustomerEdit)
	}
}
