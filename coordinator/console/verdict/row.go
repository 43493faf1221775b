package verdict

import (
	"fmt"
	"slices"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Row is the verdict of one region.
type Row struct {
	Region string `json:"region"`
	// Verdict is admitted, denied, probably admitted, probably denied, undecided or unknown.
	Verdict string `json:"verdict"`
	Details string `json:"details"`
}

func (x explanation) row(v *quoratev1.Verdict) Row {
	l := x.limitOf(v)
	row := Row{Region: v.GetRegion()}
	switch {
	case x.denies(v):
		row.Verdict = "denied"
		row.Details = reasonOf(v.GetReason()).now + " (" + v.GetReason() + ")"
		if v.GetReason() == reasonExhausted && !l.GetBudget().GetPrepaid() {
			row.Details += "; retry in " + retryOf(v)
		}
		return row
	case v.GetOutcome() == outcomeUnknown:
		row.Verdict = "unknown"
		row.Details = v.GetUnknown()
	case x.GetIncomplete():
		row.Verdict = "unknown"
		row.Details = "the rules need more keys"
	case v.GetOutcome() == outcomeWouldAsk:
		row.Verdict = x.prospect(l)
		row.Details = "its share is empty, so it would ask for more"
		if x.isOverLimit(l) {
			row.Details = "its share is empty, and the other regions have nothing to spare"
		}
	default:
		row.Verdict = "admitted"
		row.Details = x.describeAdmission(l, v)
	}
	isHere := func(d *quoratev1.Denial) bool { return d.GetRegion() == v.GetRegion() }
	if i := slices.IndexFunc(x.GetDenials(), isHere); i >= 0 { // the newest is first
		d := x.GetDenials()[i]
		row.Details += "; last denied " + ago(d) + " (" + d.GetReason() + ")"
	}
	return row
}

const probablyAdmitted = "probably admitted"

// prospect says what becomes of a request that has to wait for a larger share of a limit.
func (x explanation) prospect(l *quoratev1.ExplainedLimit) string {
	switch {
	case !isLeftKnown(l):
		return "undecided"
	case x.isOverLimit(l):
		return "probably denied"
	}
	return probablyAdmitted
}

// describeAdmission says why a region admits a request, or how many more it can admit without asking the leader.
func (x explanation) describeAdmission(l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) string {
	if x.isShadowOverage(l, v) {
		return "in overage (shadow)"
	}
	if isInOverage(l) {
		return "in overage"
	}
	// Agents also call a rule unlimited if its budgets never deny.
	deniesNothing := v.GetReason() == reasonUnlimited && l.GetBudget() != nil
	if text, isSpecial := admissions[v.GetReason()]; isSpecial && !deniesNothing {
		return text
	}
	d := demandIn(l, v.GetRegion())
	level := wholeTokens(d.GetLevelMicrotokens())
	isShared := l.GetEnforcement() == ""
	switch {
	case l.GetBudget().GetMeter():
		return "a meter only counts"
	case l.GetBudget().GetServesOverage():
		return "within the limit"
	case l.GetBudget() != nil && !isShared:
		return "it may spend all that is left, as far as it knows"
	case level == 0:
		return "within the limit"
	case l.GetBudget() != nil:
		return fmt.Sprintf("it may spend %d before it asks for more", level)
	case isShared:
		return fmt.Sprintf("%d left in its share", level)
	}
	return fmt.Sprintf("%d left", level)
}
