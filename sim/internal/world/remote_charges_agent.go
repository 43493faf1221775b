package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/chargecheck"
)

// This file shows the checkers an agent's side of remote charges. What a request lacks, and what a region has paid,
// are read from the store's calls. The product only names the charge by which it admits a request.

func (w *World) newChargeChecker() *chargecheck.Checker {
	return chargecheck.New(chargecheck.Config{
		Clock: &w.loop, DriftPPM: w.plan.Faults.DriftPPM, Log: w.tolerances,
		Violate: func(format string, args ...any) { w.violate("Payment", format, args...) },
	})
}

// remoteCharge is what the auditor knows of a request's remote charge.
type remoteCharge struct {
	// lacks has the rate limits that have denied the request last, and lacksBudget says that a budget did.
	lacks       []bucket.Ask
	lacksBudget bool
	deniedUnder *rules.Set
	// use is nil until the request makes a charge.
	use *chargecheck.Use
	// probed says that a take has left out the cost, which shows that the request has got a payment.
	probed bool
	// id and outcome are what the product has counted.
	id      quota.ChargeID
	outcome string
}

// priceBy returns a cost with the key's limit in some rules, which is zero if they have none.
func priceBy(set *rules.Set, k quota.Key, cost quota.Tokens) chargecheck.Price {
	p := chargecheck.Price{Key: k, Cost: cost}
	if _, l := set.LimitOf(k); l != nil {
		p.Limit = l.Capacity
	}
	return p
}

// noteDenial notes which limits have denied a request.
func (t *take) noteDenial() {
	if t.caller == nil || t.result.Admitted {
		return
	}
	c := &t.caller.remote
	c.deniedUnder = t.rules.Set
	c.lacks = c.lacks[:0]
	for i, a := range t.Asks {
		if !t.result.Verdicts[i].Admitted {
			c.lacks = append(c.lacks, a)
		}
	}
	c.lacksBudget = slices.ContainsFunc(t.result.Budgets, func(v budget.Verdict) bool { return !v.Fits })
}

// auditCharge checks that a request makes one remote charge, and only if a single rate limit denies it.
func (a *agent) auditCharge(c *remoteCharge) {
	w := a.region.w
	switch {
	case c.use != nil:
		w.violate("Payment", "%s makes a second remote charge for one request", a.name)
	case len(c.lacks) != 1 || c.lacksBudget:
		w.violate("Payment", "%s makes a remote charge while %d rate limits%s deny",
			a.name, len(c.lacks), only(c.lacksBudget, " and a budget"))
	default:
		price := priceBy(c.deniedUnder, c.lacks[0].Key, c.lacks[0].Cost)
		c.use = &chargecheck.Use{Price: price, Agent: a.name, AskedAt: w.loop.Now()}
	}
}

// noteProbe notes a take that is about to be sent without the cost for which its request has made a remote charge.
func (t *take) noteProbe() {
	if t.caller == nil || t.caller.remote.use == nil {
		return
	}
	c := &t.caller.remote
	price := priceBy(t.rules.Set, c.use.Key, c.use.Cost)
	if price.Cost > price.Limit.Burst {
		c.use.Price = price
		return // an edit has made the request too large, so it only reads the level
	}
	if slices.ContainsFunc(t.Asks, func(a bucket.Ask) bool { return a.Key == c.use.Key && a.Cost == 0 }) {
		c.probed = true
		c.use.Price = price
		t.agent.stamp(c.use)
	}
}

// stamp notes that a request relies on its payment now.
func (a *agent) stamp(u *chargecheck.Use) {
	u.At = a.region.w.loop.Now()
	u.Session = a.renewed
}

// auditPayment records a take that the store has executed for another region.
func (t *take) auditPayment() {
	if !t.pays || !t.result.Admitted || t.Asks[0].Cost == 0 {
		return
	}
	w := t.agent.region.w
	ask := t.Asks[0]
	v := t.result.Verdicts[0]
	if len(t.Budgets) > 0 || v.Level < 0 || v.Holding != bucket.OnLease && v.Holding != bucket.OnStanding {
		w.violate("Payment", "%s pays for %s with something other than its tokens", t.agent.name, ask.Key)
	}
	w.count("payments by a region")
	w.note("%s pays %v of %s", t.agent.name, ask.Cost, ask.Key)
	t.payment = &chargecheck.Payment{Price: priceBy(t.rules.Set, ask.Key, ask.Cost), At: w.loop.Now()}
	w.charges.Paid(t.payment)
}

// auditSent checks the remote charges and results that an agent sends, and returns the payments among them.
func (a *agent) auditSent(m quota.RemoteCharges) []*chargecheck.Payment {
	checker := a.region.w.charges
	for _, c := range m.Charges {
		checker.Sent(a.name, c.ID)
	}
	return checker.Reported(a.name, m.Results)
}

// auditOutcome checks a decided request that has made a remote charge: it has a payment if it needs one, and a payment
// that it has got in vain is counted as lost.
func (a *agent) auditOutcome(c *caller, d *enforce.Decision) {
	w := a.region.w
	charge := &c.remote
	if charge.use == nil {
		return
	}
	if charge.outcome != "paid" || d.Over {
		if charge.outcome == "" || charge.outcome == "paid" || charge.probed && charge.outcome != "lost" {
			w.violate("Payment", "%s counts an unused remote charge of %s as %q", a.name, charge.use.Key, charge.outcome)
		}
		return
	}
	if !charge.probed { // it was decided without the store
		a.stamp(charge.use)
	}
	use := *charge.use
	w.charges.Used(charge.id, use)
	c.visit.chargedRemotely(use.Key, use.Cost)
	c.taken = append(c.taken, taken{use.Key, use.Cost})
}
