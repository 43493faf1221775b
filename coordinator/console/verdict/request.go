package verdict

import (
	"cmp"
	"fmt"
	"slices"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Descriptor is what the leader knows about one descriptor of a request, and the blocks that match it.
type Descriptor struct {
	Response *quoratev1.ExplainResponse
	Blocks   []*quoratev1.Block
}

// Request is the verdict on a request.
type Request struct {
	// Answers begins with that on the whole request. With several descriptors, a sentence on each follows. If the cluster
	// is too old to judge them together, there is an answer for each instead, the least favourable one first.
	Answers []Answer
	// DryRuns are those of the whole request, by region. They are missing if the cluster is too old.
	DryRuns []*quoratev1.Verdict
	// LiftedBy has an element for each descriptor: the rule that lifts its limits in some region, or "".
	LiftedBy []string
}

// OfRequest words the explanations of a request's descriptors. The first one must have been asked for with the others
// as ExplainRequest.further.
func OfRequest(descriptors []Descriptor) Request {
	first := descriptors[0]
	r := Request{LiftedBy: make([]string, len(descriptors))}
	if len(descriptors) == 1 {
		r.Answers = []Answer{Of(first.Response, first.Blocks)}
		r.DryRuns = first.Response.GetVerdicts()
		return r
	}
	regions := first.Response.GetRequestVerdicts()
	for _, region := range regions {
		r.DryRuns = append(r.DryRuns, region.GetVerdict())
	}
	var sentences []Answer
	for i, d := range descriptors {
		x := d.alone()
		a := x.answer()
		if by, where := liftedIn(regions, i); by != "" {
			r.LiftedBy[i] = by
			cause := describeLimit(a.Limit, nil) + " cannot deny this request"
			a = newAnswer(a.Limit, "Lifted"+x.where(where)+" by the rule "+by, cause, "")
		}
		if d.Response.GetOnlyNormalized() {
			a.Notes = append(a.Notes, noteUnmatchedAsSent)
		}
		sentences = append(sentences, a.named(i))
	}
	whole := r.merge(descriptors).word()
	if slices.ContainsFunc(regions, (*quoratev1.RequestVerdict).GetOnlyNormalized) {
		whole.Notes = append(whole.Notes, noteOnlyNormalized)
	}
	r.Answers = append([]Answer{whole}, sentences...)
	return r
}

const noteOnlyNormalized = "This holds for values from sources like client:ip. If your gateway sends them as they " +
	"are, as Envoy does, the rule that lifts the limit does not match."

// alone returns the explanation of a descriptor within a request. Denials by other rules concern the other descriptors.
func (d Descriptor) alone() explanation {
	x := d.Response
	own := &quoratev1.ExplainResponse{Limits: x.GetLimits(), Verdicts: x.GetVerdicts(), Incomplete: x.GetIncomplete()}
	for _, denial := range x.GetDenials() {
		if x.GetIncomplete() || hasRule(x, denial.GetRule()) {
			own.Denials = append(own.Denials, denial)
		}
	}
	return explanation{ExplainResponse: own, blocks: slices.SortedStableFunc(slices.Values(d.Blocks), byLatestEnd)}
}

// named puts the name of the descriptor at a position before the sentence.
func (a Answer) named(position int) Answer {
	name := cmp.Or(a.Limit.GetAccount().GetDescriptor_(), fmt.Sprint("descriptor ", position+1))
	a.Sentence = "[" + name + "] " + a.Sentence
	return a
}

// liftedIn returns the dry runs in which the limits of a descriptor are lifted, and the rule that does so in the first.
func liftedIn(regions []*quoratev1.RequestVerdict, position int) (by string, where []*quoratev1.Verdict) {
	for _, region := range regions {
		if all := region.GetLiftedBy(); position < len(all) && all[position] != "" {
			by = cmp.Or(by, all[position])
			where = append(where, region.GetVerdict())
		}
	}
	return by, where
}

// merge returns the explanation of the whole request. Its denials are only those by the rules that still apply to it.
func (r Request) merge(descriptors []Descriptor) explanation {
	x := explanation{ExplainResponse: &quoratev1.ExplainResponse{Verdicts: r.DryRuns}, descriptors: descriptors}
	for i, d := range descriptors {
		x.Limits = append(x.Limits, d.Response.GetLimits()...)
		for _, b := range d.Blocks {
			isSame := func(o *quoratev1.Block) bool {
				return o.GetDescriptor_() == b.GetDescriptor_() && o.GetBan() == b.GetBan()
			}
			if !slices.ContainsFunc(x.blocks, isSame) {
				x.blocks = append(x.blocks, b)
			}
		}
		for _, denial := range d.Response.GetDenials() {
			if r.LiftedBy[i] == "" && hasRule(d.Response, denial.GetRule()) {
				x.Denials = append(x.Denials, denial)
			}
		}
	}
	slices.SortStableFunc(x.Denials, func(a, b *quoratev1.Denial) int { return cmp.Compare(ageOf(a), ageOf(b)) })
	return x
}

// positionOf returns the position of the first descriptor that matches a rule, or 0.
func (x explanation) positionOf(rule string) uint32 {
	matches := func(d Descriptor) bool { return hasRule(d.Response, rule) }
	return uint32(max(0, slices.IndexFunc(x.descriptors, matches)))
}

// hasRule reports whether one of the explained limits is that of a rule.
func hasRule(x *quoratev1.ExplainResponse, rule string) bool {
	return slices.ContainsFunc(x.GetLimits(), func(l *quoratev1.ExplainedLimit) bool { return l.GetRule() == rule })
}
