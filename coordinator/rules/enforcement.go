package rules

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// Enforcement is how a limit is enforced across regions.
type Enforcement uint8

const (
	// EnforcementStrict divides the limit among the regions. A request that exceeds its region's share waits for a
	// lease.
	EnforcementStrict Enforcement = iota
	// EnforcementLocalFirst gives each region the whole limit. Regions report usage asynchronously, and a client that
	// uses several regions repays the overshoot. For a budget, each region admits up to its estimate of the remaining
	// quota.
	EnforcementLocalFirst
	// EnforcementPerRegion gives each region the whole limit, and nothing is reported.
	EnforcementPerRegion
)

var enforcementNames = []string{"strict", "local_first", "per_region"}

// String returns the mode's name in rule files.
func (e Enforcement) String() string { return nameOf(enforcementNames, int(e)) }

// leaseKeys are the `quota` fields that apply only to limits divided among the regions.
var leaseKeys = []string{"standing_share", "weights", "cold_start_wait", "on_cold_start"}

// enforcementChoice is the `enforcement` setting of a document or limit.
type enforcementChoice struct {
	Enforcement
	written bool
}

// enforcement parses the `enforcement` field.
func (b *builder) enforcement(fields strictyaml.Fields) enforcementChoice {
	i, ok := b.since(quota.EnforcementVersion, fields.Get("enforcement")).Word(enforcementNames, false)
	return enforcementChoice{Enforcement(i), ok}
}

// chooseEnforcement applies the enforcement mode in the `quota` block q, or else the document's if the limit supports
// it. The rest of the limit must already be parsed.
func (b *builder) chooseEnforcement(l *Limit, q strictyaml.Fields) {
	if l.Rate.Per >= quota.MicrosOf(day) {
		b.chooseBudgetEnforcement(l, q)
		return
	}
	choice := b.enforcement(q)
	setOnLimit := choice.written
	if !setOnLimit {
		choice = b.documentEnforcement
	}
	if conflict := l.EnforcementConflict(choice.Enforcement); conflict != "" {
		if setOnLimit {
			q.Get("enforcement").Problem("`enforcement: %s` does not work %s", choice, conflict)
		}
		return
	}
	l.enforcementWritten = choice.written
	l.setEnforcement(choice.Enforcement)
	if l.Whole {
		l.rejectLeaseKeys(q)
	}
}

// EnforcementConflict explains why a rate limit cannot use a mode, and suggests a fix. It returns "" if it can.
func (l *Limit) EnforcementConflict(e Enforcement) string {
	switch {
	case e != EnforcementLocalFirst:
		return ""
	case l.windowed():
		return "with `algorithm: " + l.Algorithm.String() + "`: a window has no refill to repay an excess; " +
			"use `algorithm: token_bucket`, or a per-region window plus a global bucket: " + l.localFirstWindowAdvice()
	case l.Shape:
		return "with `shape: true`: each region would send at the full rate; use strict or per_region"
	}
	return ""
}

// setEnforcement sets the enforcement mode and the settings that it implies.
func (l *Limit) setEnforcement(e Enforcement) {
	l.Enforcement = e
	if e == EnforcementStrict {
		return
	}
	l.Whole = true
	l.ColdStartWait = 0
	l.OnColdStart = OnColdStartDeny
}

// rejectLeaseKeys reports an error for each setting that does not apply when every region has the whole limit.
func (l *Limit) rejectLeaseKeys(q strictyaml.Fields) {
	const why = "each region has the whole limit, and no lease"
	for _, key := range leaseKeys {
		if f := q.Get(key); f.Exists() {
			f.KeyProblem("%s cannot be used with `enforcement: %s`: %s; remove it, or set `enforcement: strict`",
				f, l.Enforcement, why)
		}
	}
	if l.OnDisconnect == OnDisconnectHold {
		q.Get("on_disconnect").Problem("`on_disconnect: hold` cannot be used with `enforcement: %s`: %s; remove it",
			l.Enforcement, why)
	}
}

// enforceOverride makes a rate limit override inherit the mode of the rule's first rate limit, or else the document's.
// Without a rate limit, it is also local-first if it replaces a local-first budget. AsBudget handles budget overrides.
func (r *Rule) enforceOverride(override *Limit) {
	e := r.enforcement
	for i := range r.Limits {
		l := &r.Limits[i]
		if !l.IsBudget() {
			e = l.Enforcement
			break
		}
		if r.overrideReplacesAll && l.IsLocalFirstBudget() && !l.meter {
			e = EnforcementLocalFirst
		}
	}
	if override.Rate.Per < quota.MicrosOf(day) && override.EnforcementConflict(e) == "" {
		override.setEnforcement(e)
	}
}

// localFirstWindowAdvice suggests a replacement for a local-first window: a per-region window plus a global token
// bucket. A fixed window can admit twice its limit across a boundary, so its bucket needs twice the burst.
func (l *Limit) localFirstWindowAdvice() string {
	rate := fmt.Sprintf("unit: %s", l.Unit)
	if l.Multiplier > 1 {
		rate += fmt.Sprintf(", unit_multiplier: %d", l.Multiplier)
	}
	rate += fmt.Sprintf(", requests_per_unit: %d", l.RequestsPerUnit)
	burst := ""
	if l.InFixedWindows() {
		burst = fmt.Sprintf("burst: %d, ", 2*uint64(l.RequestsPerUnit))
	}
	window := fmt.Sprintf("{name: regional, %s, quota: {algorithm: %s, enforcement: per_region}}", rate, l.Algorithm)
	bucket := fmt.Sprintf("{name: global, %s, quota: {%senforcement: local_first}}", rate, burst)
	return fmt.Sprintf("`rate_limits: [%s, %s]`", window, bucket)
}

// NamesEnforcement reports whether the limit's enforcement mode is set explicitly. The default is strict.
func (l *Limit) NamesEnforcement() bool { return l.enforcementWritten }

// DocumentEnforcement returns the `enforcement` of the rule's document, which not every limit can follow.
func (r *Rule) DocumentEnforcement() Enforcement { return r.enforcement }
