package console

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// "Is this denied?" is about the next request, so the answer is based on the remaining tokens. Only denials in the last
// few seconds override that: a fast limit refills between requests, and a request can cost more than is left.

// recentSeconds is how long after a denial a key still counts as being denied.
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

// hasNothingLeft reports whether all regions have responded, and a rate limit has less than one request left.
func hasNothingLeft(l *quoratev1.ExplainedLimit) bool {
	return l.GetBudget() == nil && l.LeftMicrotokens != nil && l.GetLeftMicrotokens() < int64(quota.Token)
}

// hasRecovered reports whether a key has a request left, and is not being denied.
func hasRecovered(l *quoratev1.ExplainedLimit, c *quoratev1.Chart) bool {
	return l.GetLeftMicrotokens() >= int64(quota.Token) && len(denyingNow(c)) == 0
}

// sayLeft describes what is left of a strict rate limit.
func sayLeft(l *quoratev1.ExplainedLimit) string {
	left := max(0, quota.Tokens(l.GetLeftMicrotokens()).Floor())
	return "All regions together have " + number(float64(left)) + " left."
}

// decisive returns the limit most likely to deny: an exhausted one, or else the one with the most denials.
func decisive(all []*quoratev1.ExplainedLimit) *quoratev1.ExplainedLimit {
	exhausted := slices.DeleteFunc(slices.Clone(all), func(l *quoratev1.ExplainedLimit) bool {
		return !hasNothingLeft(l) && !isSpent(l.GetBudget()) && !isWholeAndSpent(l)
	})
	if len(exhausted) > 0 {
		all = exhausted
	}
	mostDenied := all[0]
	for _, l := range all {
		if denials(l) > denials(mostDenied) {
			mostDenied = l
		}
	}
	return mostDenied
}
