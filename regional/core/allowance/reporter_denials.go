package allowance

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// pendingDenials holds the denials that the books have not acknowledged, one for each key. The books need them to emit
// the webhook event for an exhausted budget. A denied customer may never try again, so each is resent through
// elections, partitions and outages of the store. The books ignore duplicates.
type pendingDenials struct {
	wants map[quota.Key]usage.Want
	bytes int
}

// maxPendingDenialBytes bounds pendingDenials to about 20,000 customers. Denials of further keys are dropped.
const maxPendingDenialBytes = 1 << 20

// add records a denied ask, if its rule wants notifications. A key keeps its largest denied need.
func (u *pendingDenials) add(a *usage.Check) {
	if !a.Notify || a.CanNeverFit() {
		return
	}
	old, has := u.wants[a.Key]
	if !has && u.bytes >= maxPendingDenialBytes {
		return
	}
	if !has {
		u.bytes += usage.KeyBytes(a.Key)
	}
	w := a.Want()
	w.Denied = max(a.Need, old.Denied)
	u.wants[a.Key] = w
}

// withdraw drops a key's pending denial when a check at least as large is admitted: the request has only waited for its
// allowance.
func (u *pendingDenials) withdraw(a *usage.Check) {
	if w, has := u.wants[a.Key]; has && !a.Purpose.IsFollowUp() && max(a.Need, a.Cost) >= w.Denied {
		u.remove(a.Key)
	}
}

func (u *pendingDenials) remove(k quota.Key) {
	delete(u.wants, k)
	u.bytes -= usage.KeyBytes(k)
}

// addTo adds the denials of some lines to the wants of a round.
func (u *pendingDenials) addTo(wants map[quota.Key]usage.Want, lines usage.Set) {
	if lines == 0 {
		return
	}
	for _, k := range slices.Sorted(maps.Keys(u.wants)) {
		if !lines.Has(usage.ShardOf(k)) || len(wants) >= 2*maxWants {
			continue
		}
		w, has := wants[k]
		if !has {
			w = u.wants[k]
		}
		denial := u.wants[k]
		w.TakePlanOf(denial) // it may have come while the round was being sealed, under a larger plan
		w.Denied = max(w.Denied, denial.Denied)
		wants[k] = w
	}
}

// acknowledge drops the denials that were sent in wants, for lines whose batch is booked. A larger denial since then
// stays.
func (u *pendingDenials) acknowledge(wants []usage.Want, lines usage.Set) {
	for _, sent := range wants {
		if w, has := u.wants[sent.Key]; has && lines.Has(usage.ShardOf(w.Key)) && sent.Denied >= w.Denied {
			u.remove(w.Key)
		}
	}
}

// lines returns those that have denials.
func (u *pendingDenials) lines() (lines usage.Set) {
	for k := range u.wants {
		lines |= usage.Only(usage.ShardOf(k))
	}
	return lines
}

// recentDenials maps each key to when a denial of it was last queued for the leader, which emits a webhook event if the
// budget really is spent. It is a throttle: a customer who is denied 1,000 times a second causes one report in each
// hintAge. It has no effect on decisions.
type recentDenials map[quota.Key]quota.Micros

// shouldReport reports whether to notify the leader of a denied ask, and if so records the time.
func (d recentDenials) shouldReport(now quota.Micros, a *usage.Check) bool {
	if !a.Notify || a.CanNeverFit() {
		return false
	}
	if at, sent := d[a.Key]; sent && now-at < hintAge {
		return false
	}
	if len(d) >= maxWants {
		maps.DeleteFunc(d, func(_ quota.Key, at quota.Micros) bool { return now-at >= hintAge })
	}
	if len(d) >= maxWants {
		return false
	}
	d[a.Key] = now
	return true
}

// probes throttles the reports of the plans that denied requests and those of cost 0 name. The leader normally learns
// a customer's plan from their usage. But these leave no entry, and the settlement that brings a probe's cost later
// chooses no plan. So the plan is sent in a want: at once if it has changed, and otherwise once in each hintAge.
type probes map[quota.Key]probe

type probe struct {
	chosen quota.Tokens
	plan   rules.PlanID
	at     quota.Micros
}

// ReportPlan has the leader learn the plan of a request that charges nothing, and needs no verdict of the store.
func (c *Reporter) ReportPlan(now quota.Micros, a usage.Check) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.probes.shouldReport(now, &a, &usage.Verdict{Fits: true}) {
		c.want(soon, a.Want())
	}
}

// shouldReport reports whether to send the plan of a check to the leader, and if so records that.
func (ps probes) shouldReport(now quota.Micros, a *usage.Check, v *usage.Verdict) bool {
	isDeniedPlan := !v.Fits && (a.Chosen > 0 || a.EmptyPlan)
	if a.Cost != 0 && !isDeniedPlan || a.Want().Made == 0 {
		return false
	}
	if p, sent := ps[a.Key]; sent && p.chosen == a.Chosen && p.plan == a.Plan && now-p.at < hintAge {
		return false
	}
	if len(ps) >= maxWants {
		maps.DeleteFunc(ps, func(_ quota.Key, p probe) bool { return now-p.at >= hintAge })
	}
	if len(ps) >= maxWants {
		return false
	}
	ps[a.Key] = probe{a.Chosen, a.Plan, now}
	return true
}
