package world

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// traceOp writes a committed operation into the trace.
func (w *World) traceOp(op ledger.Op) {
	if w.trace == nil {
		return
	}
	switch op := op.(type) {
	case ledger.OpenSession:
		w.note("log: %s opens a session in incarnation %s", op.Region, op.Incarnation)
	case ledger.EndSession:
		w.note("log: session %d of %s ends", op.Session, op.Region)
	case ledger.MarkSilent:
		w.note("log: session %d of %s is %s", op.Session, op.Region, either(op.Silent, "marked silent", "cleared of its mark"))
	case ledger.Assign:
		w.note("log: assign %s after epoch %d of %s: %v, credit %v", op.Region, op.Prev, op.Key, op.Lease, op.Credit)
	case ledger.Confirm:
		w.note("log: %s confirms epoch %d of %s, surrenders %v%s", op.Region, op.Epoch, op.Key, op.Surrendered,
			either(op.InUse > 0, fmt.Sprintf(", %v slots in use", op.InUse), ""))
	case ledger.Drop:
		w.note("log: drop the account of %s", op.Key)
	case ledger.SetRules:
		var names []string
		for _, s := range op.Sources {
			names = append(names, s.Name)
		}
		w.note("log: new rules %s", strings.Join(names, ", "))
	case ledger.SetLimits:
		for _, l := range op.Set {
			w.note("log: %d requests for %s alone", l.Requests, l.Key)
		}
		for _, l := range op.Remove {
			w.note("log: the rule counts for %s again", l.Key)
		}
	case ledger.AddRegion:
		w.note("log: %s weighs %d", op.Region, op.Weight)
	case ledger.Adopted:
		w.note("log: %s has adopted configuration %d", op.Region, op.Version)
	}
}

// traceApplied writes an assignment that a region has applied into the trace.
func (w *World) traceApplied(region string, a quota.Assignment, again bool) {
	if w.trace != nil {
		w.note("%s applies epoch %d of %s: %v%s", region, a.Epoch, a.Key, a.Lease, only(again, ", again"))
	}
}

func only(so bool, text string) string { return either(so, text, "") }

func either(so bool, yes, no string) string {
	if so {
		return yes
	}
	return no
}

// cutOff says in words which messages a partition stops.
func cutOff(region string, toIt, fromIt bool) string {
	switch {
	case toIt && fromIt:
		return fmt.Sprintf("%s is cut off", region)
	case toIt:
		return fmt.Sprintf("nothing reaches %s", region)
	}
	return fmt.Sprintf("nothing of %s arrives", region)
}
