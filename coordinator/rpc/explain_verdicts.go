package rpc

import (
	"maps"
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/ledger"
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
	answers regionAnswers // nil before the dry run
}

// addAliases lets agents find a block that matches what the operator has typed, but not its concealed or resolved form.
func (r *explainedRequest) addAliases(set *rules.Set, blocks ledger.Blocks, typed []rules.Entry) {
	if r.run == nil || sameEntries(typed, r.run.Shown()) {
		return
	}
	indexOf(blocks, UnixTime()).EachUnder(set, r.run.Domain, typed, func(b quota.Block) bool {
		_, r.run.Aliases, _ = rules.BlockedBy(b.Key) // validated when it was stored
		return false
	})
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
	if l.IsMeter() && whole.GetLimitName() != "" { // another limit of its rule has decided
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

// maxDenials is how many denials an explanation includes, besides the latest one of each further region.
const maxDenials = 10

// denialsOf returns the latest denials of the customer identified by entries. It ignores entries that only select a
// rule, such as a plan, because the customer may have sent a different one. It does not need the view's lock.
func denialsOf(v View, set *rules.Set, domain string, entries []rules.Entry) (all []*quoratev1.Denial) {
	keys := set.EntryKeys(domain)
	owner := slices.DeleteFunc(slices.Clone(entries), func(e rules.Entry) bool { return !keys[e.Key] })
	if len(owner) == 0 {
		owner = entries
	}
	now := UnixTime()
	listed := map[string]bool{} // by region
	for _, d := range v.Activity.Denials(v.Now, budget.Select(domain, owner).Includes, math.MaxInt) {
		if len(all) >= maxDenials && listed[d.Region] {
			continue
		}
		listed[d.Region] = true
		descriptor, values := billing.Describe(d.Key)
		all = append(all, &quoratev1.Denial{
			Descriptor_: descriptor, Keys: values, Rule: d.Rule, LimitName: d.Limit, Reason: d.Reason, Region: d.Region,
			Count: d.Count, LastUs: int64(now - (v.Now - d.Last)), AgeUs: new(int64(max(0, v.Now-d.Last))),
		})
	}
	return all
}
