package adminapi

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// How long a recorded denial fills RegionDemand.reason.
const (
	// despiteVerdict applies if the dry run is admitted: a fast limit refills between requests, and a real request can
	// cost more than one hit.
	despiteVerdict = 5 * quota.Second
	// withoutVerdict applies if the dry run is neither admitted nor denied.
	withoutVerdict = 300 * quota.Second
)

// explainedRequest is one request that an ExplainRequest can mean.
type explainedRequest struct {
	run *rules.DryRun // nil if a key does not identify a request
	// limits has the rules' limit for each explained one.
	limits  map[*quoratev1.ExplainedLimit]*rules.Limit
	answers agentapi.RegionAnswers // nil before the dry run
}

// addAliases lets agents find a block that matches what the operator has typed, but not its concealed or resolved form.
// run may be nil.
func (x *explanation) addAliases(run *rules.DryRun, typed []rules.Entry) {
	if run == nil || sameEntries(typed, run.Shown()) {
		return
	}
	indexOf(run.Domain, x.blocks, rpc.UnixTime()).EachUnder(x.set, run.Domain, typed, func(b quota.Block) bool {
		_, run.Aliases, _ = rules.BlockedBy(b.Key) // validated when it was stored
		return false
	})
	run.AddAddresses(typed)
}

// matchedRules returns the rules that the readings of the descriptor match.
func (x *explanation) matchedRules() (all []*rules.Rule) {
	for _, r := range x.requests {
		if r.run == nil {
			continue
		}
		if rule := x.set.MatchDryRun(r.run).Rule; rule != nil {
			all = append(all, rule)
		}
	}
	return all
}

// addVerdicts copies the regions' answers into the response. Of several readings, the least favourable one counts.
func (x *explanation) addVerdicts() {
	worst := map[string]*quoratev1.Verdict{}
	for _, r := range x.requests {
		for region, answer := range r.answers {
			if v := answer.GetVerdict(); worst[region] == nil || v.GetOutcome() > worst[region].GetOutcome() {
				worst[region] = v
			}
		}
		for m, l := range r.limits {
			limit := x.limitInRequest(r, l)
			for _, d := range m.GetDemand() {
				d.Verdict = verdictOn(limit, r.answers[d.GetRegion()])
				d.Reason = reasonOf(d, x.lastDenial(d, m, limit))
			}
		}
	}
	for _, region := range slices.Sorted(maps.Keys(worst)) {
		x.resp.Verdicts = append(x.resp.Verdicts, worst[region])
	}
}

// limitInRequest returns l, or for a counter the limit of the request's plan, which can have another name.
func (x *explanation) limitInRequest(r *explainedRequest, l *rules.Limit) *rules.Limit {
	if l.Counter == "" || r.run == nil {
		return l
	}
	plan := x.set.MatchDryRun(r.run).Rule
	for i := 0; plan != nil && i < len(plan.Limits); i++ {
		if plan.Limits[i].Counter == l.Counter {
			return &plan.Limits[i]
		}
	}
	return l
}

// verdictOn returns the part of a region's answer that concerns one limit, or nil without an answer.
func verdictOn(l *rules.Limit, answer *quoratev1.DryRunAnswer) *quoratev1.Verdict {
	isAboutLimit := func(v *quoratev1.Verdict) bool { return v.GetLimitName() == l.Name && v.GetOverride() == l.Override }
	whole := answer.GetVerdict()
	if isAboutLimit(whole) {
		return whole
	}
	if i := slices.IndexFunc(answer.GetLimits(), isAboutLimit); i >= 0 {
		return answer.GetLimits()[i]
	}
	if l.NeverDenies() && whole.GetLimitName() != "" { // another limit of its rule has decided
		return &quoratev1.Verdict{Region: whole.GetRegion(), Outcome: quoratev1.Verdict_OUTCOME_ADMITS}
	}
	return whole // for example a block
}

// lastDenial returns a region's latest recorded denial by a limit, or nil.
func (x *explanation) lastDenial(
	d *quoratev1.RegionDemand, m *quoratev1.ExplainedLimit, l *rules.Limit,
) *quoratev1.Denial {
	for _, denial := range x.resp.GetDenials() {
		isOfRule := denial.GetRule() == m.GetRule() || denial.GetRule() == d.GetVerdict().GetRule()
		if isOfRule && denial.GetRegion() == d.GetRegion() && denial.GetLimitName() == l.Name {
			return denial
		}
	}
	return nil
}

// reasonOf returns RegionDemand.reason. So far, d has a reason only if the region has an outage. last may be nil.
func reasonOf(d *quoratev1.RegionDemand, last *quoratev1.Denial) string {
	maxAge := withoutVerdict
	switch outcome := d.GetVerdict().GetOutcome(); {
	case outcome == quoratev1.Verdict_OUTCOME_DENIES:
		return d.GetVerdict().GetReason()
	case outcome == quoratev1.Verdict_OUTCOME_ADMITS:
		maxAge = despiteVerdict
	case outcome == quoratev1.Verdict_OUTCOME_UNSPECIFIED && d.GetReason() != "":
		return d.GetReason()
	}
	if quota.Micros(last.GetAgeUs()) > maxAge {
		return ""
	}
	return last.GetReason()
}
