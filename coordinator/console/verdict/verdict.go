// Package verdict words the answer to "is this request denied?": one sentence, and a row for each region.
// It is for quorate's own use: `quoratectl explain` and the console both show it.
//
// It decides nothing. All that it says comes from a region's dry run, or from a denial that an agent has recorded.
// Commands stand between backticks, but only in an Answer's Advice: elsewhere a backtick is part of a key or a reason.
package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	outcomeUnknown  = quoratev1.Verdict_OUTCOME_UNSPECIFIED
	outcomeAdmits   = quoratev1.Verdict_OUTCOME_ADMITS
	outcomeWouldAsk = quoratev1.Verdict_OUTCOME_WOULD_ASK
	outcomeDenies   = quoratev1.Verdict_OUTCOME_DENIES
)

// Answer is the verdict on one descriptor, or on a whole request.
type Answer struct {
	// Sentence says whether a request is admitted, by which limit, until when, and what an operator can do.
	Sentence string
	// Advice is the end of Sentence that says what to do. It can be empty.
	Advice  string
	Regions []Row
	// Notes name the matching blocks that Sentence does not, and what else can change the verdict.
	Notes []string
	// Limit is the limit that decides, or nil if no rule matches.
	Limit *quoratev1.ExplainedLimit
}

// explanation is what the leader knows about a descriptor.
type explanation struct {
	*quoratev1.ExplainResponse
	// blocks match the descriptor, the longest-lasting one first. Only a dry run says whether a region enforces them.
	blocks []*quoratev1.Block
	// descriptors is set if this is about a whole request. The position of a verdict is an index into it.
	descriptors []Descriptor
}

// Of words the leader's explanation of a descriptor. blocks are those that match the descriptor.
func Of(response *quoratev1.ExplainResponse, blocks []*quoratev1.Block) Answer {
	answer := explanation{ExplainResponse: response, blocks: blocks}.word()
	if response.GetOnlyNormalized() {
		answer.Notes = slices.Insert(answer.Notes, 0, noteUnmatchedAsSent)
	}
	if lifting := response.GetLifting(); lifting != nil {
		answer.Notes = append(answer.Notes, describeLifting(lifting))
	}
	return answer
}

const noteUnmatchedAsSent = "This holds only for values from sources like request:path or client:ip. " +
	"Envoy sends them as they are, and a path with its query: then no rule matches."

// word returns the sentence with its rows and notes.
func (x explanation) word() Answer {
	x.blocks = slices.SortedStableFunc(slices.Values(x.blocks), byLatestEnd)
	answer := x.answer()
	for _, v := range x.GetVerdicts() {
		answer.Regions = append(answer.Regions, x.row(v))
	}
	unnamed := x.blocks
	if denying := x.denying(); len(unnamed) > 0 && len(denying) > 0 && denying[0].GetReason() == reasonBlocked {
		unnamed = unnamed[1:]
	}
	for _, b := range unnamed {
		answer.Notes = append(answer.Notes, describeBlock(b)+blockEnd(b)+".")
	}
	for _, s := range x.GetShadowSwitches() {
		answer.Notes = append(answer.Notes, describeShadowSwitch(s))
	}
	for _, v := range x.GetVerdicts() {
		if v.GetShadowAgents() > 0 && v.GetShadowAgents() < v.GetAgents() {
			answer.Notes = append(answer.Notes, describeShadowAgents(v))
		}
	}
	if regions := answer.Limit.GetHoldsAwait(); len(regions) > 0 {
		answer.Notes = append(answer.Notes, describeOverdueHolds(regions))
	}
	return answer
}

func (x explanation) answer() Answer {
	if denying := x.denying(); len(denying) > 0 {
		return x.denied(denying)
	}
	if all := x.probablyDenying(); len(all) > 0 {
		return x.probablyDenied(all)
	}
	if all := x.GetDenials(); len(all) > 0 && (IsRecent(all[0]) || x.GetIncomplete()) {
		return x.deniedBefore(all[0])
	}
	if x.GetIncomplete() {
		const cause = "the rules need more keys than these, and no denial is recorded"
		return newAnswer(nil, "Unknown", cause, adviceIncomplete)
	}
	if asking := x.withOutcome(outcomeWouldAsk); len(asking) > 0 {
		return x.undecided(asking)
	}
	if admitting := x.withOutcome(outcomeAdmits); len(admitting) > 0 {
		return x.admitted(admitting)
	}
	return x.unknown()
}

// denies reports whether a dry run denies the customer. That an incomplete descriptor matches no rule says nothing
// about their requests.
func (x explanation) denies(v *quoratev1.Verdict) bool {
	return isDenial(v) && (!x.GetIncomplete() || v.GetReason() != reasonUnmatched)
}

// isDenial reports whether an agent denies a request, which it also does if that may not wait for a larger share.
func isDenial(v *quoratev1.Verdict) bool {
	return v.GetOutcome() == outcomeDenies || v.GetNoWait()
}

func (x explanation) denying() []*quoratev1.Verdict {
	return slices.DeleteFunc(slices.Clone(x.GetVerdicts()), func(v *quoratev1.Verdict) bool { return !x.denies(v) })
}

func (x explanation) withOutcome(outcome quoratev1.Verdict_Outcome) []*quoratev1.Verdict {
	differs := func(v *quoratev1.Verdict) bool { return v.GetOutcome() != outcome }
	return slices.DeleteFunc(slices.Clone(x.GetVerdicts()), differs)
}

// where returns " in eu and us", or "" if the dry runs are those of all regions.
func (x explanation) where(some []*quoratev1.Verdict) string {
	if len(some) == len(x.GetVerdicts()) {
		return ""
	}
	return " in " + regionsOf(some)
}

// denied words the dry runs that are denied. If their reasons differ, it explains that of the first region.
func (x explanation) denied(all []*quoratev1.Verdict) Answer {
	v := all[0]
	l := x.limitOf(v)
	head := "Denied" + x.where(all)
	cause := reasonOf(v.GetReason()).now
	advice := x.adviceFor(v.GetReason(), l, v)
	switch reason := v.GetReason(); {
	case reason == reasonExhausted && hasBalanceForAHit(l):
		head += " for now"
		cause = fmt.Sprintf("%s has %s left at the leader, but none in the region", describeLimit(l, v), leftOf(l))
		advice = adviceBalanceDiffers
	case reason == reasonExhausted:
		head += exhaustedUntil(l, all)
		cause = describeLimit(l, v) + " is used up"
	case reason == reasonLeaseEmpty && x.isOverLimit(l):
		cause = describeOverLimit(l, v)
		advice = adviceFor(reasonExhausted, l, v)
	case reason == reasonZeroLimit:
		head += until(temporaryOf(l).GetUntilS())
		cause = describeLimit(l, v) + " admits nothing"
	case reason == reasonBlocked && len(x.blocks) > 0:
		head += blockEnd(x.blocks[0])
		cause = describeBlock(x.blocks[0])
	case reason != reasonBlocked && reason != reasonUnmatched:
		cause += ruleSuffix(v.GetRule(), v.GetLimitName())
	}
	if slices.ContainsFunc(all, func(o *quoratev1.Verdict) bool { return o.GetReason() != v.GetReason() }) {
		head = "Denied" + x.where(all)
		cause = "in " + v.GetRegion() + ", " + cause
	}
	if others := x.probablyDenying(); len(others) > 0 {
		head += ", and probably in " + regionsOf(others)
	}
	return newAnswer(l, head, cause, advice)
}

// hasBalanceForAHit reports whether the leader's books have enough of a balance for one hit. A region can still
// deny, until it has heard of a top-up, or has reported its last usage. Advice to top up could then credit twice.
func hasBalanceForAHit(l *quoratev1.ExplainedLimit) bool {
	hit := hitOf(l)
	hasBalance := l.GetBudget().GetPrepaid() || l.GetBudget().GetBalanceMicrotokens() >= hit
	return hasBalance && l.GetLeftMicrotokens() >= hit
}

// exhaustedUntil says when a limit that is used up admits the next request.
func exhaustedUntil(l *quoratev1.ExplainedLimit, all []*quoratev1.Verdict) string {
	byRetry := func(a, b *quoratev1.Verdict) int { return cmp.Compare(a.GetRetryUs(), b.GetRetryUs()) }
	shortest := retryOf(slices.MinFunc(all, byRetry))
	longest := retryOf(slices.MaxFunc(all, byRetry))
	switch b := l.GetBudget(); {
	case b.GetPrepaid():
		return " until the next top-up"
	case b.GetWindowEndUs() > 0:
		return until(b.GetWindowEndUs() / 1e6)
	case shortest != longest:
		return " for up to " + longest
	}
	return " for another " + strings.TrimPrefix(longest, "1 ")
}

// deniedBefore words a recorded denial that no dry run repeats. The limit may have refilled since, and a real request
// can cost more than one hit, bring an override, or have further keys.
func (x explanation) deniedBefore(d *quoratev1.Denial) Answer {
	l := x.limitOf(&quoratev1.Verdict{
		Region: d.GetRegion(), Rule: d.GetRule(), LimitName: d.GetLimitName(), Position: x.positionOf(d.GetRule()),
	})
	head := "Denied "
	switch admitting, asking := x.withOutcome(outcomeAdmits), x.withOutcome(outcomeWouldAsk); {
	case x.GetIncomplete():
	case len(admitting) > 0:
		head = "Admitted now" + x.where(admitting) + ", but denied "
	case len(asking) > 0 && x.prospect(x.limitOf(asking[0])) == probablyAdmitted:
		head = "Probably admitted now" + x.where(asking) + ", but denied "
	}
	head += ago(d) + " in " + d.GetRegion()
	if d.GetDescriptor_() != l.GetAccount().GetDescriptor_() {
		head += ", as " + d.GetDescriptor_()
	}
	reason := x.causeOf(d, l)
	r := reasonOf(reason)
	cause := r.then
	if d.GetReason() != reasonBlocked && d.GetReason() != reasonUnmatched {
		cause += ruleSuffix(d.GetRule(), d.GetLimitName())
	}
	advice := ""
	switch {
	case x.GetIncomplete():
		advice = adviceWholeKey
	case x.isOfAnotherRule(d):
		advice = adviceAnotherRule
	case d.GetReason() == reasonExhausted && hasBalanceForAHit(l) && ageOf(d) < stillDenied:
		advice = fmt.Sprintf("%s are left now, so add credit only if a request costs more", leftOf(l))
	case r.dependsOnRequest || ageOf(d) < stillDenied:
		advice = x.adviceFor(reason, l, nil)
	}
	return newAnswer(l, head, cause, advice)
}

// isOfAnotherRule reports whether a recorded denial is by a rule that the explained keys do not match.
func (x explanation) isOfAnotherRule(d *quoratev1.Denial) bool {
	return d.GetRule() != "" && len(x.GetLimits()) > 0 && !hasRule(x.ExplainResponse, d.GetRule())
}

// probablyDenied words the dry runs of probablyDenying.
func (x explanation) probablyDenied(all []*quoratev1.Verdict) Answer {
	v := all[0]
	l := x.limitOf(v)
	return newAnswer(l, "Probably denied"+x.where(all), describeOverLimit(l, v), adviceFor(reasonExhausted, l, v))
}

// undecided words the dry runs whose share is empty. A real request would wait for more, but a dry run never does.
func (x explanation) undecided(all []*quoratev1.Verdict) Answer {
	v := all[0]
	l := x.limitOf(v)
	cause := "the region's share of " + describeLimit(l, v) + " is empty, so a request waits for more"
	if left := leftOf(l); left > 0 {
		cause += fmt.Sprintf(" of the %s left", left)
	}
	return newAnswer(l, capitalize(x.prospect(l))+x.where(all), cause, "")
}

// admitted words the dry runs that are admitted. The other regions gave no verdict.
func (x explanation) admitted(all []*quoratev1.Verdict) Answer {
	v := all[0]
	head := "Admitted" + x.where(all)
	isEnforced := func(v *quoratev1.Verdict) bool { return v.GetReason() != reasonShadow }
	shadowed := slices.DeleteFunc(slices.Clone(all), isEnforced)
	if len(shadowed) > 0 {
		v = shadowed[0]
	}
	l := x.limitOf(v)
	var cause, advice string
	switch {
	case x.isShadowOverage(l, v):
		cause = describeLimit(l, v) + " is used up, and shadow mode serves and counts the overage"
	case v.GetReason() == reasonShadow:
		cause = describeLimit(l, v) + " would deny it" + x.where(shadowed) + ", but shadow mode is on"
		if x.isSwitchedToShadow(v) {
			advice = "to enforce it, run `quoratectl shadow off`"
		} else if !x.hasBudget(v) { // a budget may be in shadow mode for good, to bill overage
			advice = "to enforce it, turn off shadow mode in the rule or the agents"
		}
	case isInOverage(l):
		cause = describeLimit(l, v) + " is used up, and the overage is served and counted"
	case l == nil || v.GetReason() == reasonNoRule:
		cause = "no rule matches, so no limit applies"
	case l.GetUnlimited():
		cause = "the rule " + l.GetRule() + " is unlimited"
	case l.GetBudget().GetMeter():
		cause = "a meter only counts usage" + ruleSuffix(v.GetRule(), v.GetLimitName())
	case v.GetReason() == reasonStoreDegraded:
		cause = "in " + v.GetRegion() + ", " + admissions[v.GetReason()] + ruleSuffix(v.GetRule(), v.GetLimitName())
		advice = adviceFor(v.GetReason(), l, v)
	default:
		cause = "within " + describeLimit(l, v)
		if left := leftOf(l); left > 0 {
			cause += fmt.Sprintf(", with %s left", left)
		}
	}
	if silent := x.withOutcome(outcomeUnknown); len(silent) > 0 {
		head += ", but unknown in " + regionsOf(silent)
		advice = cmp.Or(advice, adviceDoctor)
	}
	return newAnswer(l, head, cause, advice)
}

// unknown is the answer if no region has given a verdict.
func (x explanation) unknown() Answer {
	l := x.limitOf(nil)
	return newAnswer(l, "Unknown", "no region gave a verdict", adviceDoctor)
}

// newAnswer joins the parts of a verdict. l may be nil, and advice empty.
func newAnswer(l *quoratev1.ExplainedLimit, head, cause, advice string) Answer {
	a := Answer{Sentence: head + ": " + cause + ".", Limit: l}
	if advice != "" {
		a.Advice = advice + "."
		a.Sentence = head + ": " + cause + "; " + a.Advice
	}
	return a
}
