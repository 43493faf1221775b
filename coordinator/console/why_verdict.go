package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file words the answer to "is this denied?". It decides nothing: all it says is a region's dry run, or a denial
// that an agent has recorded.

const (
	outcomeUnknown  = quoratev1.Verdict_OUTCOME_UNSPECIFIED
	outcomeAdmits   = quoratev1.Verdict_OUTCOME_ADMITS
	outcomeWouldAsk = quoratev1.Verdict_OUTCOME_WOULD_ASK
	outcomeDenies   = quoratev1.Verdict_OUTCOME_DENIES
)

const (
	// recentDenial is how long a recorded denial comes before a dry run that is not denied. A real request can cost
	// more than one hit, bring an override, or have further keys.
	recentDenial = 5 * time.Minute
	// momentSeconds is how long "a moment ago" lasts.
	momentSeconds = 3
)

// denialCauses words the reasons of a dry run that is denied.
var denialCauses = map[string]string{
	"global_exhausted":        "its limit is exhausted",
	"burst_exceeded":          "a single request costs more than the whole limit",
	"coordinator_unreachable": "the region has no session with the coordinators",
	"region_unreachable":      "an unreachable region holds what is left",
	"store_degraded":          "the region's Redis is unavailable",
	"unknown_region":          "the region is not registered",
	"zero_limit":              "the limit is 0",
	"blocked":                 "it is blocked or banned",
	"unmatched":               "no rule matches it, and the domain is strict",
}

// admissionCauses words the reasons of an admitted dry run that are worth a mention.
var admissionCauses = map[string]string{
	"no_rule":   "no limit applies",
	"unlimited": "its rule has no limit",
	"shadow":    "it is over its limit, but in shadow mode",
}

// sayVerdicts returns at least one sentence, and the first one is the answer. c may be nil. block describes the block
// that matches the descriptor, if there is one.
func sayVerdicts(x *quoratev1.ExplainResponse, c *quoratev1.Chart, block string) []string {
	says := sayDenying(x, block)
	recent, earlier := sayRecorded(x, c)
	says = append(says, recent...)
	if x.GetIncomplete() {
		says = append(says, earlier...)
		earlier = nil
		if len(says) == 0 {
			says = append(says, "Unknown: no denial is recorded.")
		}
		says = append(says, "The rules need more keys than these. Enter all keys of a request for a dry run.")
	}
	if len(x.GetVerdicts()) == 0 {
		says = append(says, "Unknown: a dry run needs a region, and coordinators of 0.9.0 or later.")
	}
	for _, g := range groupVerdicts(x, outcomeUnknown, (*quoratev1.Verdict).GetUnknown) {
		says = append(says, "Unknown in "+joinNames(g.regions)+": "+g.cause+".")
	}
	for _, g := range groupVerdicts(x, outcomeWouldAsk, (*quoratev1.Verdict).GetReason) {
		says = append(says, "Undecided in "+joinNames(g.regions)+": the share is empty, so a request would ask for more.")
	}
	if !x.GetIncomplete() {
		says = append(says, sayAdmitting(x, len(says) == 0)...)
	}
	return append(says, earlier...)
}

// denies reports whether a verdict denies the customer. That an incomplete descriptor matches no rule says nothing
// about their requests.
func denies(x *quoratev1.ExplainResponse, v *quoratev1.Verdict) bool {
	return v.GetOutcome() == outcomeDenies && (!x.GetIncomplete() || v.GetReason() != "unmatched")
}

func sayDenying(x *quoratev1.ExplainResponse, block string) (says []string) {
	for _, g := range groupVerdicts(x, outcomeDenies, (*quoratev1.Verdict).GetReason) {
		cause := cmp.Or(denialCauses[g.cause], g.cause)
		if g.cause == "blocked" {
			cause = cmp.Or(block, cause)
		}
		switch {
		case !denies(x, g.first):
		case len(g.regions) == len(x.GetVerdicts()):
			says = append(says, "Yes: "+cause+".")
		default:
			says = append(says, "Yes, in "+joinNames(g.regions)+": "+cause+".")
		}
	}
	return says
}

// sayAdmitting words the dry runs that are admitted. isAnswer says that no sentence comes before.
func sayAdmitting(x *quoratev1.ExplainResponse, isAnswer bool) (says []string) {
	causeOf := func(v *quoratev1.Verdict) string { return admissionCauses[v.GetReason()] }
	groups := groupVerdicts(x, outcomeAdmits, causeOf)
	if isAnswer && len(groups) > 1 {
		says = append(says, "No.")
	}
	for _, g := range groups {
		text := "A request of one hit would be admitted now in " + joinNames(g.regions)
		if isAnswer && len(groups) == 1 {
			text = "No"
		}
		if g.cause != "" {
			text += ": " + g.cause
		}
		says = append(says, text+".")
	}
	return says
}

// sayRecorded words the latest denial of each region whose dry run is not denied.
func sayRecorded(x *quoratev1.ExplainResponse, c *quoratev1.Chart) (recent, earlier []string) {
	covered := map[string]bool{}
	for _, v := range x.GetVerdicts() {
		covered[v.GetRegion()] = denies(x, v)
	}
	// In a flood, agents record the denials of only some descriptors, but the chart still counts them.
	counted := deniedAMomentAgo(c)
	for _, d := range x.GetDenials() {
		if covered[d.GetRegion()] || !isRecent(d) && slices.Contains(counted, d.GetRegion()) {
			continue
		}
		covered[d.GetRegion()] = true
		text := fmt.Sprintf("It was denied %s in %s, as %s. %s", sayAge(ageOf(d)), d.GetRegion(), d.GetDescriptor_(),
			cmp.Or(reasonDescriptions[d.GetReason()], d.GetReason()))
		if isRecent(d) {
			recent = append(recent, text)
		} else {
			earlier = append(earlier, text)
		}
	}
	counted = slices.DeleteFunc(counted, func(region string) bool { return covered[region] })
	if len(counted) > 0 {
		recent = append(recent, "It was denied a moment ago in "+joinNames(counted)+".")
	}
	return recent, earlier
}

// deniedAMomentAgo returns the regions that have just denied the key of a chart.
func deniedAMomentAgo(c *quoratev1.Chart) (regions []string) {
	if c.GetKey().GetShadow() {
		return nil
	}
	for _, r := range c.GetRegions() {
		last := r.GetDenied()[max(0, len(r.GetDenied())-momentSeconds):]
		if slices.ContainsFunc(last, func(n float32) bool { return n > 0 }) {
			regions = append(regions, r.GetRegion())
		}
	}
	return regions
}

func isRecent(d *quoratev1.Denial) bool { return ageOf(d) < recentDenial }

func sayAge(age time.Duration) string {
	switch {
	case age < momentSeconds*time.Second:
		return "a moment ago"
	case age < 2*time.Minute:
		return fmt.Sprintf("%d s ago", age/time.Second)
	case age < 2*time.Hour:
		return fmt.Sprintf("%d minutes ago", age/time.Minute)
	}
	return fmt.Sprintf("%d hours ago", age/time.Hour)
}

// verdictGroup is the regions whose verdicts share a sentence.
type verdictGroup struct {
	cause   string
	regions []string
	first   *quoratev1.Verdict
}

// groupVerdicts groups the verdicts with one outcome by their cause.
func groupVerdicts(
	x *quoratev1.ExplainResponse, outcome quoratev1.Verdict_Outcome, causeOf func(*quoratev1.Verdict) string,
) (groups []verdictGroup) {
	for _, v := range x.GetVerdicts() {
		if v.GetOutcome() != outcome {
			continue
		}
		i := slices.IndexFunc(groups, func(g verdictGroup) bool { return g.cause == causeOf(v) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, verdictGroup{cause: causeOf(v), first: v})
		}
		groups[i].regions = append(groups[i].regions, v.GetRegion())
	}
	return groups
}

// verdictDetails lists the reasons and rules of the dry runs, in the words of an agent's response.
func verdictDetails(x *quoratev1.ExplainResponse) (all []detail) {
	for _, v := range x.GetVerdicts() {
		text := cmp.Or(v.GetReason(), "unknown")
		if v.GetOutcome() == outcomeDenies {
			text += ", by " + strings.TrimSpace(v.GetRule()+" "+v.GetLimitName())
		}
		all = append(all, detail{"dry run in " + v.GetRegion(), text})
	}
	return all
}

// joinNames returns one or more names as "ap, eu and us".
func joinNames(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}
