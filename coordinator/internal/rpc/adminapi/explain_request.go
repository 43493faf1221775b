package adminapi

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The descriptors of a request can lift each other's limits, by `replaces` or as alternatives. So the verdict on a
// request does not follow from those on its descriptors, and needs a dry run of its own.

// maxExplainedDescriptors bounds the work for one ExplainRequest.
const maxExplainedDescriptors = 1024

// reading is one way to read all descriptors of a request: see rules.Set.Readings.
type reading []*rules.DryRun

// readingsOfRequest returns what a typed request can mean, the likeliest last. A gateway sends all its values as they
// are, or all from sources. So the first reading of each descriptor goes with the first ones of the others, and the
// last with the last.
func (x *explanation) readingsOfRequest(
	req *quoratev1.ExplainRequest, first []rules.Entry, o rules.Override,
) []reading {
	typed := [][]rules.Entry{first}
	for _, d := range req.GetFurther() {
		typed = append(typed, entriesOf(&quoratev1.KeyName{Entries: d.GetEntries()}))
	}
	byDescriptor := make([][]*rules.DryRun, len(typed))
	maximum := 0
	for i, entries := range typed {
		for _, read := range x.set.Readings(req.GetDomain(), entries) {
			run := x.set.DryRunOf(req.GetDomain(), read, o)
			x.addAliases(run, entries)
			byDescriptor[i] = append(byDescriptor[i], run)
		}
		maximum = max(maximum, len(byDescriptor[i]))
	}
	all := make([]reading, maximum)
	for _, runs := range byDescriptor {
		last := len(runs) - 1
		for i := range maximum - 1 {
			all[i] = append(all[i], runs[min(i, max(0, last-1))])
		}
		all[maximum-1] = append(all[maximum-1], runs[last])
	}
	return all
}

// judgeRequest returns each region's verdict on a whole request.
func (a adminService) judgeRequest(
	ctx context.Context, regions []string, readings []reading,
) (all []*quoratev1.RequestVerdict) {
	answers := make([]agentapi.RegionAnswers, len(readings))
	var asking sync.WaitGroup
	for i, r := range readings {
		asking.Go(func() { answers[i] = a.streams.DryRun(ctx, regions, r...) })
	}
	asking.Wait()
	for _, region := range slices.Sorted(maps.Keys(answers[len(answers)-1])) {
		all = append(all, verdictOfReadings(region, readings, answers))
	}
	return all
}

// verdictOfReadings chooses among a region's answers, of which there is one for each reading. The least favourable one
// counts, because a key that no request uses always has room. But if the likeliest reading has the same key and lifts
// its limit, that key does not show which reading requests use.
func verdictOfReadings(region string, readings []reading, answers []agentapi.RegionAnswers) *quoratev1.RequestVerdict {
	likeliest := len(readings) - 1
	chosen := answers[likeliest][region]
	onlyNormalized := false
	for i, r := range readings[:likeliest] {
		other := answers[i][region]
		v := other.GetVerdict()
		switch at := int(v.GetPosition()); {
		case v.GetOutcome() <= chosen.GetVerdict().GetOutcome() || at >= len(r):
		case r[at] == readings[likeliest][at] && isLifted(answers[likeliest][region], at):
			onlyNormalized = true
		default:
			chosen = other
		}
	}
	return &quoratev1.RequestVerdict{
		Verdict: chosen.GetVerdict(), LiftedBy: chosen.GetLiftedBy(),
		OnlyNormalized: onlyNormalized && chosen == answers[likeliest][region],
	}
}

func isLifted(answer *quoratev1.DryRunAnswer, position int) bool {
	return position < len(answer.GetLiftedBy()) && answer.GetLiftedBy()[position] != ""
}

// addLiftingRules names the rules that can lift the explained limits.
func (x *explanation) addLiftingRules() {
	matched := x.matchedRules()
	for _, by := range x.set.Rules() {
		if !slices.ContainsFunc(matched, func(r *rules.Rule) bool { return canLift(by, r) }) {
			continue
		}
		if x.resp.GetLifting() == nil {
			x.resp.Lifting = &quoratev1.LiftingRules{First: by.ID}
		}
		x.resp.Lifting.Count++
	}
}

// canLift reports whether a request that matches both rules can be admitted although a limit of r is used up.
func canLift(by, r *rules.Rule) bool {
	if by.Domain != r.Domain || by.ID == r.ID || by.Shadow || r.Shadow || r.Unlimited {
		return false
	}
	if by.Allowlist && slices.ContainsFunc(r.Limits, func(l rules.Limit) bool { return !l.IsBudget() }) {
		return true
	}
	return isAlternative(by, r) || r.Name != "" && slices.Contains(by.Replaces, r.Name)
}

// isAlternative reports whether room in one rule can make up for another. It cannot within a quota group.
func isAlternative(by, r *rules.Rule) bool {
	if !by.QuotaMode || !r.QuotaMode {
		return false
	}
	group, isFixed := by.FixedQuotaGroup()
	isUngrouped := isFixed && group.IsZero()
	if by.Unlimited {
		return isUngrouped
	}
	other, isOtherFixed := r.FixedQuotaGroup()
	isSameGroup := isFixed && isOtherFixed && group == other && !isUngrouped
	return !isSameGroup && slices.ContainsFunc(by.Limits, func(l rules.Limit) bool { return !l.IsMeter() })
}
