package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// Enforcement is how the regions together keep to a limit.
type Enforcement uint8

const (
	// EnforcementStrict divides the limit among the regions. A request beyond its region's part waits for a lease.
	EnforcementStrict Enforcement = iota
	// EnforcementLocalFirst gives each region the whole limit. Regions report their use in the background, and a client
	// who uses several of them repays the excess. Of a budget, each region admits what is left as far as it knows.
	EnforcementLocalFirst
	// EnforcementPerRegion gives each region the whole limit, and nothing is reported.
	EnforcementPerRegion
)

var enforcementNames = []string{"strict", "local_first", "per_region"}

// String returns the enforcement as the document writes it.
func (e Enforcement) String() string { return nameOf(enforcementNames, int(e)) }

// leaseKeys are the keys of the block `quota` that concern only a limit which is divided among the regions.
var leaseKeys = []string{"standing_share", "weights", "cold_start_wait", "on_cold_start"}

// enforcementChoice is the key `enforcement` of a document or a limit.
type enforcementChoice struct {
	Enforcement
	written bool
}

// enforcement reads the key `enforcement`.
func (b *builder) enforcement(fields strictyaml.Fields) enforcementChoice {
	i, ok := b.since(quota.EnforcementVersion, fields.Get("enforcement")).Word(enforcementNames, false)
	return enforcementChoice{Enforcement(i), ok}
}

// chooseEnforcement gives a limit that is complete otherwise its enforcement: its own, or else that of the document if
// it can have that. q is the block `quota`.
func (b *builder) chooseEnforcement(l *Limit, q strictyaml.Fields) {
	if l.Rate.Per >= quota.MicrosOf(day) {
		b.chooseBudgetEnforcement(l, q)
		return
	}
	choice := b.enforcement(q)
	isOwn := choice.written
	if !isOwn {
		choice = b.documentEnforcement
	}
	if obstacle := l.obstacleTo(choice.Enforcement); obstacle != "" {
		if isOwn {
			q.Get("enforcement").Problem("`enforcement: %s` does not work %s", choice, obstacle)
		}
		return
	}
	l.enforcementWritten = choice.written
	l.enforce(choice.Enforcement)
	if l.Whole {
		l.refuseLeaseKeys(q)
	}
}

// obstacleTo says why a rate cannot have an enforcement and what to write instead, or nothing if it can.
func (l *Limit) obstacleTo(e Enforcement) string {
	switch {
	case e != EnforcementLocalFirst:
		return ""
	case l.windowed():
		return "with `algorithm: " + l.Algorithm.String() + "`: a window has no refill to repay an excess; " +
			"use `algorithm: token_bucket`, or a per-region window plus a global bucket: " + l.windowWithBucket()
	case l.Shape:
		return "with `shape: true`: each region would send at the full rate; use strict or per_region"
	}
	return ""
}

// enforce sets the enforcement, and what follows from it.
func (l *Limit) enforce(e Enforcement) {
	l.Enforcement = e
	if e == EnforcementStrict {
		return
	}
	l.Whole = true
	l.ColdStartWait = 0
	l.OnColdStart = OnColdStartDeny
}

// refuseLeaseKeys reports the keys that have no meaning if each region has the whole limit.
func (l *Limit) refuseLeaseKeys(q strictyaml.Fields) {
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

// enforceOverride gives a rate that a request brings the enforcement of the rule's first rate, or else that of the
// document. A budget gets its enforcement from AsBudget.
func (r *Rule) enforceOverride(override *Limit) {
	e := r.enforcement
	for i := range r.Limits {
		if l := &r.Limits[i]; !l.IsBudget() {
			e = l.Enforcement
			break
		}
	}
	if override.Rate.Per < quota.MicrosOf(day) && override.obstacleTo(e) == "" {
		override.enforce(e)
	}
}
