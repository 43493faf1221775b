package console

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// "Is this denied?" is about the next request, so it goes by what is left. Only denials of the last few seconds can
// overrule that: a fast limit refills between two requests, and a request can cost more than is left.

// recentSeconds is for how long a denial says that a key is being denied.
const recentSeconds = 3

// denyingNow returns the regions that have denied the key of a chart within recentSeconds.
func denyingNow(c *quoratev1.Chart) (regions []string) {
	for _, r := range c.GetRegions() {
		recent := r.GetDenied()[max(0, len(r.GetDenied())-recentSeconds):]
		if slices.ContainsFunc(recent, func(n float32) bool { return n > 0 }) {
			regions = append(regions, r.GetRegion())
		}
	}
	return regions
}

// hasNothingLeft reports whether all regions have answered, and have less than one request of a rate limit left.
func hasNothingLeft(l *quoratev1.ExplainedLimit) bool {
	return l.GetBudget() == nil && l.LeftMicrotokens != nil && l.GetLeftMicrotokens() < int64(quota.Token)
}

// hasRecovered reports whether a key has a request left, and is not being denied.
func hasRecovered(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) bool {
	return l.GetLeftMicrotokens() >= int64(quota.Token) && len(denyingNow(c)) == 0
}

// sayLeft says what is left of a strict rate limit.
func sayLeft(l *quoratev1.ExplainedLimit) string {
	left := max(0, quota.Tokens(l.GetLeftMicrotokens()).Floor())
	return "All regions together have " + number(float64(left)) + " left."
}

// decisive returns the limit that denies: one that is used up, and otherwise the one with the most denials.
func decisive(all []*quoratev1.ExplainedLimit) *quoratev1.ExplainedLimit {
	usedUp := slices.DeleteFunc(slices.Clone(all), func(l *quoratev1.ExplainedLimit) bool {
		return !hasNothingLeft(l) && !isSpent(l.GetBudget()) && !isWholeAndSpent(l)
	})
	if len(usedUp) > 0 {
		all = usedUp
	}
	most := all[0]
	for _, l := range all {
		if denials(l) > denials(most) {
			most = l
		}
	}
	return most
}
