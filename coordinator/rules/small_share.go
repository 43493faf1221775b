package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// pageRequests is how many requests a visitor who opens one page may send at once.
const pageRequests = 30

// SmallShares returns a warning for each rate that names no enforcement, and leaves some region so small a standing
// share that ordinary visitors wait for another region. Only rates that count each value by itself have visitors.
func (s *Set) SmallShares(regions quota.Shares) (warnings Problems) {
	if len(regions) < 2 {
		return nil
	}
	for _, r := range s.Rules() {
		if r.Shadow || !slices.ContainsFunc(r.node.path(), (*node).namesCustomer) {
			continue
		}
		for i := range r.Limits {
			if text := r.Limits[i].smallShare(regions); text != "" {
				name := quoted(r.ID) + " " + prefixOf(r.Limits[i].Name)
				warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: name + text})
			}
		}
	}
	return warnings
}

// NamesEnforcement reports whether the document chooses the limit's enforcement. If not, it is strict by default.
func (l *Limit) NamesEnforcement() bool { return l.enforcementWritten }

// smallShare says that a limit has a small share and what to write, or nothing.
func (l *Limit) smallShare(regions quota.Shares) string {
	if l.enforcementWritten || l.Burst == 0 || l.Rate.Per >= quota.MicrosOf(day) || l.Shape {
		return ""
	}
	least, where := l.Burst, ""
	for _, r := range regions {
		weight, _ := l.WeightOf(r.Region, regions)
		if share := l.StandingShare(r.Region, regions).Burst; weight > 0 && share < least {
			least, where = share, r.Region
		}
	}
	if where == "" || least >= pageRequests*l.Cost(quota.Token) {
		return ""
	}
	line := "`quota: {enforcement: local_first}`"
	if l.windowed() {
		line = "`quota: {algorithm: token_bucket, enforcement: local_first}`"
	}
	return fmt.Sprintf("leaves the region %s %d of %s; a client that sends more at once waits for another region, "+
		"and is denied if the gateway's timeout is too short for that. "+
		"Set %s, or `enforcement: strict` if the limit must never be exceeded", where, least.Floor(), l, line)
}
