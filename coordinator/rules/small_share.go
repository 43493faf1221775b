package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// pageLoadBurst is the burst of requests to expect from a single page load.
const pageLoadBurst = 30

// SmallShares warns about per-client rate limits that default to strict and leave some region with a standing share so
// small that ordinary clients would wait for a cross-region call.
func (s *Set) SmallShares(regions quota.Shares) (warnings Problems) {
	if len(regions) < 2 {
		return nil
	}
	for _, r := range s.Rules() {
		if r.Shadow || !slices.ContainsFunc(r.node.path(), (*node).identifiesCustomer) {
			continue
		}
		for i := range r.Limits {
			if text := r.Limits[i].smallShareWarning(regions); text != "" {
				name := quoted(r.ID) + " " + prefixOf(r.Limits[i].Name)
				warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: name + text})
			}
		}
	}
	return warnings
}

// NamesEnforcement reports whether the limit's enforcement mode is set explicitly. The default is strict.
func (l *Limit) NamesEnforcement() bool { return l.enforcementWritten }

// smallShareWarning returns a warning with a suggested fix if some region's share is too small, or else "".
func (l *Limit) smallShareWarning(regions quota.Shares) string {
	if l.enforcementWritten || l.Burst == 0 || l.Rate.Per >= quota.MicrosOf(day) || l.Shape {
		return ""
	}
	minShare := l.Burst
	minRegion := ""
	for _, r := range regions {
		weight, _ := l.WeightOf(r.Region, regions)
		if share := l.StandingShare(r.Region, regions).Burst; weight > 0 && share < minShare {
			minShare = share
			minRegion = r.Region
		}
	}
	if minRegion == "" || minShare >= pageLoadBurst*l.Cost(quota.Token) {
		return ""
	}
	advice := "`quota: {enforcement: local_first}`"
	if l.windowed() {
		advice = "`quota: {algorithm: token_bucket, enforcement: local_first}`"
	}
	return fmt.Sprintf("leaves the region %s %d of %s; a client that sends more at once waits for another region, "+
		"and is denied if the gateway's timeout is too short for that. "+
		"Set %s, or `enforcement: strict` if the limit must never be exceeded", minRegion, minShare.Floor(), l, advice)
}
