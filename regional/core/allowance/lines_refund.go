package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file lets a region use refunds that the leader has not booked yet. Say a customer has reserved their whole limit
// of 1,000, that charge is reported, and a settlement refunds 900. The region's allowance stays 0 until the refund is
// booked too (R2 in the package comment). So each line keeps a sum of its unbooked refunds for each key:
//
//   - A local-first budget subtracts the sum from the usage (Verdict.Offset), and admits 900 again at once, even in a
//     partition.
//   - A strict budget only reports the sum (Verdict.Refunded), so that a request can wait for the booking.
//
// A refund of a charge that prepaid credit has paid is only reported, under either kind of budget.

// refundKey identifies a key and the start of a period. Refunds of an earlier period free nothing.
type refundKey struct {
	key    quota.Key
	period quota.Micros
	// toBalance selects the second sum: refunds that exceed the known usage, and so may return to prepaid credit.
	toBalance bool
}

// refundKeyOf returns the refundKey for a check. isKnown is false if the customer's own billing period has ended, and
// no hint has brought the next.
func refundKeyOf(a *usage.Check, terms usage.Terms) (k refundKey, isKnown bool) {
	if terms.Period.IsZero() {
		return refundKey{key: a.Key, period: a.PeriodStart}, true
	}
	return refundKey{key: a.Key, period: terms.Period.Start}, a.Made < terms.Period.End
}

func (l *line) refunded(k refundKey) quota.Tokens {
	return usage.Add(l.Open.refunds[k], l.Sealed.refunds[k])
}

// countRefunds applies the key's unbooked refunds to a verdict, and takes v.AbovePlan off its usage. booked is the part
// of v.Used that the leader has booked.
func (l *line) countRefunds(now quota.Micros, a *usage.Check, v *usage.Verdict, booked quota.Tokens) {
	var refunded quota.Tokens
	if k, isKnown := refundKeyOf(a, v.Terms); isKnown {
		refunded = l.refunded(k)
		v.Refunded = l.refundedToBalance(a, v, k, booked)
	}
	if !v.LocalFirst {
		v.Refunded = usage.Add(v.Refunded, refunded)
		v.Used -= v.AbovePlan
		return
	}
	// The offset must not exceed the usage, which may have fallen since: by expiry, a reset, or refunds in other regions.
	refunded = min(refunded, usage.Add(booked, l.Sealed.ByKey[a.Key].unbookedAt(now, a.Expires)))
	// After a downgrade, the usage above the new plan is left out anyway, and refunds lower that part first. With 500
	// above the plan, a refund of 300 frees nothing, and one of 800 frees 300. So the two overlap, and do not add up.
	refunded = max(refunded, v.AbovePlan)
	v.Offset = min(refunded, quota.MaxTokens-v.Terms.Total(a.Limit))
	v.Used -= v.Offset
}

// refundedToBalance returns the unbooked refunds that will return to prepaid credit. That needs a customer who has used
// up their plan. It includes a refund that was counted as an offset, if credit has since paid for its charge.
func (l *line) refundedToBalance(a *usage.Check, v *usage.Verdict, k refundKey, booked quota.Tokens) quota.Tokens {
	if booked < v.Terms.Included(a.Limit) {
		return 0
	}
	var withoutOffset quota.Tokens
	if v.LocalFirst {
		withoutOffset = max(0, l.refunded(k)-usage.Add(booked, l.Sealed.ByKey[a.Key].unbooked))
		withoutOffset += min(l.refunded(k), v.AbovePlan)
	}
	k.toBalance = true
	return usage.Add(withoutOffset, l.refunded(k))
}

// enter adds a check's cost or refund to the open entries, and returns the change of the unbooked usage.
func (l *line) enter(now quota.Micros, a *usage.Check, cost quota.Tokens) quota.Tokens {
	had := l.Open.ByKey[a.Key].net
	change := l.Open.Add(now, a.Entry(cost), a.Expires)
	if a.IsRefund() && !a.IsMeter() {
		netted := had - l.Open.ByKey[a.Key].net
		if a.Until != 0 {
			netted = -change
		}
		l.noteRefund(now, a, -cost-netted)
	}
	return change
}

// noteRefund adds a refund to the key's sums. Up to the usage that the line knows of, it can become an offset. The rest
// goes to the sum for prepaid credit, and cannot be spent until it is booked, because the customer may owe it for a
// top-up that was reversed.
func (l *line) noteRefund(now quota.Micros, a *usage.Check, refund quota.Tokens) {
	var known usage.Verdict
	l.Hints[a.Key].AddTo(&known, now)
	k, isKnown := refundKeyOf(a, known.Terms)
	if !isKnown || a.Made < k.period {
		return
	}
	charged := usage.Add(known.Used, l.Sealed.ByKey[a.Key].unbookedAt(now, a.Expires))
	offset := max(0, min(refund, charged-l.refunded(k)))
	l.Open.addRefund(k, offset)
	if known.Used >= known.Terms.Included(a.Limit) {
		k.toBalance = true
		l.Open.addRefund(k, refund-offset)
	}
}

func (es *Entries) addRefund(k refundKey, refund quota.Tokens) {
	if refund <= 0 {
		return
	}
	if es.refunds == nil {
		es.refunds = map[refundKey]quota.Tokens{}
	}
	es.refunds[k] = usage.Add(es.refunds[k], refund)
}
