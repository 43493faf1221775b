package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A client who keeps sending above a strict rate limit leaves a fraction of a token in each region. These can add up to
// more than one, but every region keeps its own for its next request. An agent sees only that tokens are left
// elsewhere, and gives the reason lease_empty. This file tells that case from a share that was merely late.

// stillDenied is the age up to which a denial is probably not the last one.
const stillDenied = 10 * time.Second

// isOverLimit reports whether a request that asks for more of a limit would get none. l may be nil.
func (x explanation) isOverLimit(l *quoratev1.ExplainedLimit) bool {
	if isUsedUp(l) {
		return true
	}
	isGoingOn := func(d *quoratev1.Denial) bool {
		isOfLimit := d.GetRule() == l.GetRule() && d.GetLimitName() == l.GetLimitName()
		lacksTokens := d.GetReason() == reasonExhausted || d.GetReason() == reasonLeaseEmpty
		return isOfLimit && lacksTokens && ageOf(d) < stillDenied
	}
	return isNearlyUsedUp(l) && slices.ContainsFunc(x.GetDenials(), isGoingOn)
}

// isNearlyUsedUp reports whether a rate limit has less left than one hit for each region, or than 5 % of its burst.
// That is false for half a burst, which is a few hits under a small limit.
func isNearlyUsedUp(l *quoratev1.ExplainedLimit) bool {
	if !isLeftKnown(l) || l.GetBudget() != nil {
		return false
	}
	burst := l.GetAccount().GetLimit().GetBurstMicrotokens()
	scattered := hitOf(l) * int64(len(l.GetDemand()))
	return l.GetLeftMicrotokens() < min(max(scattered, burst/20), burst/2)
}

// hitOf returns the microtokens that one hit costs.
func hitOf(l *quoratev1.ExplainedLimit) int64 {
	return cmp.Or(l.GetHitMicrotokens(), int64(quota.Token))
}

// WasOverLimit reports whether the requests in a burst of d were denied because the limit was used up. A burst of
// lease_empty was, if a region found the same key's limit used up meanwhile. all are the client's denials.
func WasOverLimit(d *quoratev1.Denial, b *quoratev1.DenialBurst, all []*quoratev1.Denial) bool {
	if d.GetReason() != reasonLeaseEmpty {
		return d.GetReason() == reasonExhausted
	}
	margin := stillDenied.Microseconds()
	overlaps := func(o *quoratev1.DenialBurst) bool {
		return o.GetFirstUs()-margin <= b.GetLastUs() && b.GetFirstUs() <= o.GetLastUs()+margin
	}
	return slices.ContainsFunc(all, func(o *quoratev1.Denial) bool {
		isSameLimit := o.GetRule() == d.GetRule() && o.GetLimitName() == d.GetLimitName()
		isSameKey := isSameLimit && o.GetDescriptor_() == d.GetDescriptor_()
		return isSameKey && o.GetReason() == reasonExhausted && slices.ContainsFunc(o.GetBursts(), overlaps)
	})
}

// causeOf returns the reason that explains a recorded denial by the limit l.
func (x explanation) causeOf(d *quoratev1.Denial, l *quoratev1.ExplainedLimit) string {
	if d.GetReason() != reasonLeaseEmpty {
		return d.GetReason()
	}
	isStillOver := ageOf(d) < stillDenied && d.GetRule() == l.GetRule() && x.isOverLimit(l)
	wasOver := len(d.GetBursts()) > 0 && WasOverLimit(d, d.GetBursts()[0], x.GetDenials())
	if isStillOver || wasOver {
		return reasonExhausted
	}
	return reasonLeaseEmpty
}

// probablyDenying returns the dry runs whose share is empty, and that would get no more.
func (x explanation) probablyDenying() []*quoratev1.Verdict {
	return slices.DeleteFunc(x.withOutcome(outcomeWouldAsk), func(v *quoratev1.Verdict) bool {
		return x.denies(v) || !x.isOverLimit(x.limitOf(v))
	})
}

// describeOverLimit is the cause of a denial for which isOverLimit holds.
func describeOverLimit(l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) string {
	if isUsedUp(l) {
		return describeLimit(l, v) + " is used up"
	}
	return "the client is over " + describeLimit(l, v)
}
