package decider

import (
	"math"
	"slices"

	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// answer is the last stage. It converts the results of the single limits (items), which are grouped by rule and key
// (counts), into a Decision with one Status for each descriptor. It reuses the slices of into.
//
// A status also says what became of the cost, so that a settlement refunds only what was charged. For a cost of 5:
//
//	the rule's limits took it (count.charged)                   none of the fields below
//	a meter counted it (planned.metered)                        Billed
//	shadow mode served it, and budgets took it (count.billed)   Billed
//	it was served for free, as by a rate limit that fails open  Waived is 5
//	it is a late cost, of which a limit could take only 3       Uncharged is 2
//
// So Billed is not set for an ordinary charge to a budget, although that is invoiced too.
func (t *task) answer(into *enforce.Decision) {
	settles := t.chargedDenied || t.plan.settles
	for i := range t.items {
		t.e.elsewhere.set(t.now, &t.items[i])
	}
	if t.plan.reportsOnly {
		t.denyOverdrawn()
	}
	t.excuse()
	n := len(t.plan.descriptors)
	d := enforce.Decision{
		Over: t.over(), Degraded: t.degraded || t.owesStore, Waited: t.resumed, Prefetched: t.path == fastPath,
		CheckOnly: t.isCheckOnly(), TimedOut: t.timedOut,
		UnknownDomain: t.plan.descriptors[0].rule == nil && !t.snap.Set.HasDomain(t.req.Domain),
		Statuses:      slices.Grow(into.Statuses[:0], n)[:n],
	}
	for i := range d.Statuses {
		d.Statuses[i] = t.statusOf(&t.plan.descriptors[i], settles)
	}
	d.Limits = t.appendLimits(into.Limits[:0])
	if t.plan.hasAlternatives {
		t.describeAlternatives(d.Statuses)
	}
	// Add what depends on the whole request: Billed and Waived if it is served (passes), the longest delay of its
	// shaped limits if it is admitted, and the longest wait if it is denied.
	passes := !d.Over || t.inShadow
	for i := range d.Statuses {
		at := t.plan.descriptors[i].claim
		d.Statuses[i].Billed = passes && t.plan.descriptors[i].metered && t.isMetered(&t.plan.descriptors[i])
		if at < 0 { // no limit applies, except perhaps meters
			continue
		}
		s, c := &d.Statuses[i], &t.counts[at]
		if !d.Over && !c.rule.Shadow && !c.isOut() {
			s.Delay = delayOf(c)
			d.Delay = max(d.Delay, s.Delay)
		}
		s.Billed = s.Billed || c.billed
		if passes && !paid(c) && !s.Billed {
			s.Waived = max(0, c.cost)
		}
		if !passes && s.Denies() {
			d.Retry = max(d.Retry, s.Retry)
		}
	}
	if passes {
		d.Charges = t.charges()
	}
	if t.inShadow {
		d.Over, d.Shadowed, d.Delay = false, d.Over, 0
	}
	*into = d
}

// excuse hides misleading denials. Say limit A is exhausted, while limit B only lacks a lease that is on its way. The
// request did not wait for that lease, because A denies it anyway. So the response blames only A. If nothing but limits
// like B deny the request, their denials stand.
func (t *task) excuse() {
	if !slices.ContainsFunc(t.enforced.items, awaitsTokens) {
		return
	}
	before := map[*item]state{}
	for _, it := range t.enforced.items {
		if awaitsTokens(it) {
			before[it], it.state = it.state, excused
		}
	}
	if !t.over() { // nothing else denies it
		for it, was := range before {
			it.state = was
		}
	}
}

// awaitsTokens reports whether an item is denied in this region, although the global limit covers its cost and more
// tokens are on their way.
func awaitsTokens(it *item) bool {
	p := it.prospect
	return it.over() && p.Coming && (p.MaxWait > 0 || p.FirstLease) && it.leftOfLimit() >= max(1, it.ask.Cost)
}

// statusOf returns the status of a descriptor. settles says that a cost of the request is already spent.
func (t *task) statusOf(d *planned, settles bool) enforce.Status {
	switch {
	case d.isSkipped:
		return enforce.Status{Reason: enforce.NotAsked}
	case d.rule == nil:
		return enforce.Status{Reason: enforce.NoRule}
	case d.replaced:
		return enforce.Status{Rule: d.rule, Reason: enforce.Replaced}
	case d.claim < 0:
		return enforce.Status{Rule: d.rule, Remaining: math.MaxUint32, Reason: enforce.Unlimited}
	}
	c := &t.counts[d.claim]
	s := t.binding(c)
	s.Rule = c.rule
	for i := 0; settles && i < len(c.items); i++ {
		s.Uncharged = max(s.Uncharged, c.items[i].v.Uncharged)
	}
	if c.rule.Shadow && s.Over {
		s.Over, s.Never, s.Shadowed = false, false, true
		s.Retry, s.Reason = 0, enforce.Shadow
	}
	return s
}

// binding returns the status of the most restrictive limit of a rule: of those that deny, the one with the longest
// wait. If none denies, it is the one that the client will reach first.
func (t *task) binding(c *count) (bind enforce.Status) {
	if it := c.tooLargeItem(); it != nil {
		return it.tooLarge()
	}
	if c.earlyRetry > 0 {
		return enforce.Status{Over: true, Limit: c.earlyBy, Reset: c.earlyRetry, Retry: c.earlyRetry, Reason: c.early}
	}
	if c.early != "" {
		return early(c.early, c.earlyBy)
	}
	var from *item // bind is its status
	for i := range c.items {
		it := &c.items[i]
		switch {
		case it.basis != unasked:
		case c.over() && !t.degraded:
			continue // another limit of the count was denied by the cache
		case c.rule.Shadow && (t.degraded || t.err != nil):
			return enforce.Status{Reason: enforce.StoreDegraded}
		default:
			return enforce.Status{Reason: enforce.NotAsked}
		}
		s := it.status()
		if it.state == excused {
			s.Reason, s.Source = enforce.NotAsked, ""
		}
		if from == nil || s.Over && (!bind.Over || s.Retry > bind.Retry) || !s.Over && !bind.Over && it.isReachedBefore(from) {
			bind, from = s, it
		}
	}
	return bind
}

// paid reports whether any limit of a count has really taken its cost. count.charged only says that the take was
// admitted: a rate limit that fails open then takes nothing, while a budget still counts. It is unrelated to Paid in
// package budget, which is about prepaid credit.
func paid(c *count) bool {
	isCounted := func(it item) bool { return it.budget || it.v.Holding != bucket.Allowed }
	return c.charged && slices.ContainsFunc(c.items, isCounted)
}

// appendLimits builds Decision.Limits. A rule can have several limits, say 10 a second and 1,000 a day, and
// Decision.Statuses shows only the most restrictive. This appends a status for each limit of such rules, so that a
// response can list them all. Shadow rules are left out.
func (t *task) appendLimits(all []enforce.Status) []enforce.Status {
	for i := range t.counts {
		c := &t.counts[i]
		if len(c.items) < 2 || c.rule.Shadow {
			continue
		}
		for j := range c.items {
			if s, known := limitStatus(&c.items[j]); known {
				s.Rule = c.rule
				all = append(all, s)
			}
		}
	}
	return all
}

// limitStatus returns the status of one limit. If it was never checked, a rate limit still reports its size. A budget
// is then unknown, because the customer may have a custom limit that only the store knows.
func limitStatus(it *item) (s enforce.Status, known bool) {
	if it.basis != unasked {
		return it.status(), true
	}
	if it.budget {
		return enforce.Status{}, false
	}
	return enforce.Status{Limit: it.limit, Partial: true, Reason: enforce.NotAsked}, true
}
