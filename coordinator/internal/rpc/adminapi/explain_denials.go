package adminapi

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxDenials is how many denials an explanation includes, besides the latest one of each further region.
const maxDenials = 10

// addDenials sets the latest denials of the customer identified by entries, and since when their records are complete.
// It ignores entries that only select a rule, such as a plan, because the customer may have sent a different one. It
// does not need the view's lock.
func (x *explanation) addDenials(domain string, entries []rules.Entry) {
	keys := x.set.EntryKeys(domain)
	owner := slices.DeleteFunc(slices.Clone(entries), func(e rules.Entry) bool { return !keys[e.Key] })
	if len(owner) == 0 {
		owner = entries
	}
	termStart := rpc.UnixTime() - x.seen.Now
	unix := func(t quota.Micros) int64 { return int64(termStart + t) }

	var shown []*quoratev1.Denial
	listed := map[string]bool{} // by region
	all, bursts := x.seen.Activity.DenialsInBursts(x.seen.Now, budget.Select(domain, owner).Includes)
	for _, d := range all {
		if len(shown) >= maxDenials && listed[d.Region] {
			continue
		}
		listed[d.Region] = true
		descriptor, values := billing.Describe(d.Key)
		m := &quoratev1.Denial{
			Descriptor_: descriptor, Keys: values, Rule: d.Rule, LimitName: d.Limit, Reason: d.Reason, Region: d.Region,
			Count: d.Count, LastUs: unix(d.Last), AgeUs: new(int64(max(0, x.seen.Now-d.Last))),
		}
		for _, b := range bursts[d] {
			m.Bursts = append(m.Bursts, &quoratev1.DenialBurst{FirstUs: unix(b.First), LastUs: unix(b.Last), Count: b.Count})
		}
		shown = append(shown, m)
	}
	x.resp.Denials = shown
	x.resp.OmittedDenials = uint32(len(all) - len(shown))
	x.resp.DenialsSinceUs = unix(x.seen.Activity.DenialsSince(x.seen.Now, x.recordingRules(domain, entries, owner)))
}

// recordingRules returns the ids of the rules whose records an explanation is about: those that have denied the
// customer, and those that match the entries. If none matches, all count that have the owner's keys.
func (x *explanation) recordingRules(domain string, entries, owner []rules.Entry) (ids []string) {
	for _, d := range x.resp.GetDenials() {
		ids = append(ids, d.GetRule())
	}
	concerned := x.matchedRules()
	if len(concerned) == 0 {
		isOther := func(r *rules.Rule) bool { return r.Domain != domain || !hasKeys(r, owner) }
		concerned = slices.DeleteFunc(slices.Clone(x.set.Rules()), isOther)
		if refusal := x.set.Refusal(domain, entries); refusal != nil {
			concerned = append(concerned, refusal)
		}
	}
	for _, r := range concerned {
		ids = append(ids, r.ID)
	}
	return ids
}

// hasKeys reports whether a rule has a descriptor for each entry. An entry without a key fits any.
func hasKeys(r *rules.Rule, entries []rules.Entry) bool {
	path := r.Path()
	isMissing := func(e rules.Entry) bool {
		return e.Key != "" && !slices.ContainsFunc(path, func(step rules.Entry) bool { return step.Key == e.Key })
	}
	return !slices.ContainsFunc(entries, isMissing)
}
