package regional

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// decideInto makes one decision, counts it, and logs admissions outside the Bound. It uses the memory
// of an old decision.
func (a *Agent) decideInto(ctx context.Context, req enforce.Request, d *enforce.Decision) error {
	began := time.Since(a.start) // cheaper than time.Now
	err := a.enforcer.DecideInto(ctx, began, req, d)
	if errors.Is(err, enforce.ErrNoConfig) && a.region.awaitRules(ctx) {
		err = a.enforcer.DecideInto(ctx, time.Since(a.start), req, d)
	}
	took := time.Duration(0)
	if !d.Prefetched { // such a decision takes about as long as reading the clock
		took = time.Since(a.start) - began
	}
	a.metrics.decided(&req, d, err, took)
	if a.tracer != nil && err == nil {
		a.tracer.decided(ctx, &req, d)
	}
	for i := range d.Statuses {
		if r := d.Statuses[i].Reason; r != enforce.WithinLease && r != enforce.StandingShare {
			a.notice(&req, d, i)
		}
	}
	return err
}

// notice logs what is worth a line of the answer for descriptor i: no rule, a denial, or an admission
// outside the bound. It also counts the latter.
func (a *Agent) notice(req *enforce.Request, d *enforce.Decision, i int) {
	s := &d.Statuses[i]
	if s.Reason == enforce.NoRule || s.Reason == enforce.Unmatched {
		a.metrics.countUnmatched(req, d)
		a.unmatched.saw(req.Domain, req.Descriptors[i].Entries, d.UnknownDomain)
	}
	if a.latest != nil && d.Over && s.Denies() {
		a.latest.add(req.Domain, req.Descriptors[i].Entries, s)
	}
	if a.denials != nil && (s.Over || s.Shadowed) {
		a.denials.saw(time.Now(), req, i, d)
	}
	p := policy(s)
	if p == "" {
		return
	}
	a.metrics.unbounded.WithLabelValues(escapeControls(s.Rule.ID), p).Inc()
	if more, ok := a.unboundedLog.sample(time.Now()); ok {
		a.log.Warn("admitting outside the overshoot bound, as the rule's policy allows",
			"rule", s.Rule.ID, "policy", p, "more_since_last_line", more)
	}
}

// storeFailed logs why the store does not answer decisions, but not each time.
func (a *Agent) storeFailed(err error) {
	if errors.Is(err, enforce.ErrStale) || errors.Is(err, context.Canceled) {
		return
	}
	if more, ok := a.failureLog.sample(time.Now()); ok {
		a.log.Warn("a call to the region's Redis failed; each rule's on_store_failure applies", "err", err,
			"more_since_last_line", more)
	}
}

// escapedSource logs that a query has a source as plain text, but not each time.
func (a *Agent) escapedSource(domain, key string) {
	if more, ok := a.escapedLog.sample(time.Now()); ok {
		a.log.Warn("a query has a value like header%3AX-User: the escaped colon makes it a literal, "+
			"so all such requests share one bucket; "+
			"leave the colon unescaped, or POST the value itself as JSON",
			"domain", fmt.Sprintf("%.128s", domain), "key", fmt.Sprintf("%.128s", key), "more_since_last_line", more)
	}
}
