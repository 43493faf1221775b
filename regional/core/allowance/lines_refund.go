package allowance

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Refunding a charge that is already sealed or booked frees no allowance until the refund is booked, too (R2 in the
// package comment). Meanwhile the line keeps the sum of such refunds. Say a customer has reserved their whole limit of
// 1,000, and 900 are refunded. A local-first budget admits 900 again at once, even in a partition. A strict one only
// shows them in Verdict.Refunded, so that a request can wait until they are booked. So does either kind for a
// refund of what a balance has paid.

// refundKey identifies a key and the start of a period. Refunds of an earlier period free nothing.
type refundKey struct {
	key    quota.Key
	period quota.Micros
	// toBalance selects the sum of the refunds beyond the known usage, which a balance may get back.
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

// countRefunds applies the key's unbooked refunds and v.AbovePlan to a verdict. booked is the part of v.Used that comes
// from the hint.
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
	// The usage may have fallen since the refunds were noted: by expiry, a reset, or refunds in other regions.
	refunded = min(refunded, usage.Add(booked, l.Sealed.ByKey[a.Key].unbookedAt(now, a.Expires)))
	// What was used of a larger plan does not count against a balance, so refunding it frees nothing more.
	refunded = max(refunded, v.AbovePlan)
	v.Offset = min(refunded, quota.MaxTokens-v.Terms.Total(a.Limit))
	v.Used -= v.Offset
}

// refundedToBalance returns the unbooked refunds that countRefunds does not cover otherwise, because a balance has paid
// for their charges. That includes a charge that was booked after its refund was noted.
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

// noteRefund adds to the sum of a key's refunds, up to the charges that the line knows of. A hint does not show what a
// balance has paid, and a reversed top-up may claim that refund, so it can be spent only once it is booked.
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

// Write IDs keep refunds through a failover of Redis: see usage.WriteID. Lines is the in-memory reference for that,
// too.

// addWriteID stores the write ID of a write beside its entries, unless it is zero.
func (es *Entries) addWriteID(t usage.WriteID) {
	if t.IsZero() {
		return
	}
	added := usage.NewWriteIDSet(t.Series, t.Number)
	bySeries := func(s usage.WriteIDSet, series uint64) int { return cmp.Compare(s.Series, series) }
	if i, found := slices.BinarySearchFunc(es.writeIDs, t.Series, bySeries); found {
		es.writeIDs[i] = es.writeIDs[i].Union(added)
	} else {
		es.writeIDs = slices.Insert(es.writeIDs, i, added)
	}
}

// Flush is Store.Flush.
func (ls *Lines) Flush(now quota.Micros, flushes []usage.Flush) (positions []uint64) {
	for _, f := range flushes {
		l := &ls.Lines[f.Shard]
		positions = append(positions, l.position())
		if !f.IsAddedAt(l.position()) {
			continue
		}
		for _, e := range f.Entries {
			l.Open.Add(now, e, 0)
		}
		l.Open.addWriteID(f.WriteID)
	}
	return positions
}

// position returns the id of the batch that the open entries will follow, or 0 if the line has no table that it
// trusts.
func (l *line) position() uint64 {
	if l.Last == 0 || l.trust == untrusted {
		return 0
	}
	return cmp.Or(l.sealedID, l.Last)
}
