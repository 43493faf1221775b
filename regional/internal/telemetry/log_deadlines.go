package telemetry

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

const (
	// shortDeadline is a little below the least timeout that the warning advises, of which a check loses some on its way.
	shortDeadline = 400 * time.Millisecond
	// warnAtLead is the lead at which the warning is logged. minLead bounds how long the past can delay it.
	warnAtLead = 50
	minLead    = -1000
)

// deadlineLog warns once if most checks of strict limits have a short deadline, such as Envoy's default of 20 ms. Those
// can wait neither for a slow Redis nor for another region, and their denials look like those of a spent limit.
type deadlineLog struct {
	// lead is the number of such checks with a short deadline, less the number of the others. With good timeouts it rests
	// at minLead, so that checks only read it.
	lead      atomic.Int64
	hasWarned atomic.Bool
}

// isShort reports whether a check that has just arrived counts towards the warning.
func (l *deadlineLog) isShort(ctx context.Context) bool {
	if l.hasWarned.Load() {
		return false
	}
	deadline, ok := ctx.Deadline()
	return ok && time.Until(deadline) < shortDeadline
}

// saw counts a decided check.
func (l *deadlineLog) saw(log *slog.Logger, req *enforce.Request, d *enforce.Decision, isShort bool) {
	if !isShort && l.lead.Load() <= minLead {
		return
	}
	if !hasStrictLimit(d.Statuses) && !hasStrictLimit(d.Limits) {
		return
	}
	if !isShort {
		l.lead.Add(-1)
		return
	}
	if l.lead.Add(1) < warnAtLead || l.hasWarned.Swap(true) {
		return
	}
	log.Warn("most checks of strict limits have too short a deadline, so clients within their limits are denied "+
		"when Redis pauses or tokens must come from another region; set the callers' timeout to 1s "+
		"(in Envoy, `timeout: 1s` in the rate limit filter, whose default is 20ms), or use `enforcement: local_first`",
		"deadlines_below", shortDeadline, "domain", req.Domain)
}

// hasStrictLimit ignores the limits whose answer does not depend on time: meters, limits of 0, and shadow rules.
func hasStrictLimit(statuses []enforce.Status) bool {
	for i := range statuses {
		s := &statuses[i]
		l := s.Limit
		if l == nil || l.Whole || l.IsLocalFirstBudget() {
			continue
		}
		isShadow := s.Rule != nil && s.Rule.Shadow
		if !isShadow && !l.NeverDenies() && s.Reason != enforce.ZeroLimit {
			return true
		}
	}
	return false
}
