package uplink

import (
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

// answerOf converts the decision of a dry run. It decides nothing itself, but picks the status that explains it best.
func answerOf(d *enforce.Decision) *quoratev1.DryRunAnswer {
	answer := &quoratev1.DryRunAnswer{}
	for i := range d.Limits {
		answer.Limits = append(answer.Limits, verdictOf(d, &d.Limits[i]))
	}
	var verdicts []*quoratev1.Verdict
	for i := range d.Statuses {
		v := verdictOfDescriptor(d, &d.Statuses[i])
		v.Position = uint32(i)
		verdicts = append(verdicts, v)
		answer.LiftedBy = append(answer.LiftedBy, validText(liftingRule(d, &d.Statuses[i])))
	}
	answer.Verdict = decisive(d, verdicts)
	return answer
}

// decisive returns the verdict on the descriptor that decides the request. There is one for each status of d.
func decisive(d *enforce.Decision, verdicts []*quoratev1.Verdict) *quoratev1.Verdict {
	isAsking := func(v *quoratev1.Verdict) bool {
		s := &d.Statuses[v.GetPosition()]
		return s.Spared && v.GetOutcome() == quoratev1.Verdict_OUTCOME_WOULD_ASK && !isGroupDenied(d, verdicts, s.Group)
	}
	asking := slices.IndexFunc(verdicts, isAsking)
	var candidates []*quoratev1.Verdict
	for i, v := range verdicts {
		switch s := &d.Statuses[i]; {
		case s.Role == enforce.UsedUp && !s.Denies():
		case s.Role == enforce.UsedUp && asking >= 0: // a lease for any alternative would admit the request
			candidates = append(candidates, verdicts[asking])
		default:
			candidates = append(candidates, v)
		}
	}
	// rank lists what makes a descriptor decisive, the strongest first.
	rank := func(v *quoratev1.Verdict) []int64 {
		s := &d.Statuses[v.GetPosition()]
		return []int64{
			severity(v),
			v.GetRetryUs(),
			oneIf(v.GetReason() == string(enforce.Shadow)),
			oneIf(s.Limit != nil),
			oneIf(s.Rule != nil && s.Reason != enforce.Replaced),
			-int64(s.Remaining),
		}
	}
	return slices.MaxFunc(candidates, func(a, b *quoratev1.Verdict) int { return slices.Compare(rank(a), rank(b)) })
}

// isGroupDenied reports whether a quota group has a member that no lease would admit.
func isGroupDenied(d *enforce.Decision, verdicts []*quoratev1.Verdict, group uint16) bool {
	return group != 0 && slices.ContainsFunc(verdicts, func(v *quoratev1.Verdict) bool {
		return d.Statuses[v.GetPosition()].Group == group && v.GetOutcome() == quoratev1.Verdict_OUTCOME_DENIES
	})
}

func oneIf(condition bool) int64 {
	if condition {
		return 1
	}
	return 0
}

// liftingRule returns the id of the rule that keeps the limits of a status from denying the request, or "". It
// replaces them, or is an alternative that still has room.
func liftingRule(d *enforce.Decision, s *enforce.Status) string {
	for i := range d.Statuses {
		by := &d.Statuses[i]
		switch {
		case by.Rule == nil:
		case s.Reason == enforce.Replaced:
			if slices.Contains(by.Rule.Replaces, s.Rule.Name) && (!by.Rule.Shadow || s.Rule.Shadow) {
				return by.Rule.ID
			}
		case s.Spared && by.Role == enforce.HasRoom:
			return by.Rule.ID
		}
	}
	return ""
}

// verdictOfDescriptor is verdictOf, or that of a less favourable limit of the same rule: a lease for one limit does not
// help if another one denies, or may not wait.
func verdictOfDescriptor(d *enforce.Decision, s *enforce.Status) *quoratev1.Verdict {
	worst := verdictOf(d, s)
	for i := range d.Limits {
		if l := &d.Limits[i]; s.Over && l.Rule == s.Rule {
			if v := verdictOf(d, l); severity(v) > severity(worst) {
				worst = v
			}
		}
	}
	return worst
}

// severity orders verdicts from an admission to a denial. An empty share is worse if the request may not wait for more.
func severity(v *quoratev1.Verdict) int64 { return 2*int64(v.GetOutcome()) + oneIf(v.GetNoWait()) }

// verdictOf converts one status of a decision.
func verdictOf(d *enforce.Decision, s *enforce.Status) *quoratev1.Verdict {
	v := &quoratev1.Verdict{Outcome: quoratev1.Verdict_OUTCOME_ADMITS, Reason: string(s.Reason)}
	switch {
	case !s.Over:
	case d.Shadowed:
		v.Reason = string(enforce.Shadow)
	case s.Reason == enforce.LeaseEmpty:
		v.Outcome = quoratev1.Verdict_OUTCOME_WOULD_ASK
		v.NoWait = s.Limit != nil && s.Limit.ColdStartWait == 0
	default:
		v.Outcome = quoratev1.Verdict_OUTCOME_DENIES
		v.RetryUs = s.Retry.Microseconds()
	}
	if s.Rule != nil {
		v.Rule = validText(s.Rule.ID)
	}
	if s.Limit != nil {
		v.LimitName = validText(s.Limit.Name)
		v.Override = s.Limit.Override
	}
	return v
}

// validText replaces invalid UTF-8, which would fail to encode, and end the stream.
func validText(text string) string { return strings.ToValidUTF8(text, "�") }
