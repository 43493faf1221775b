package bookcheck

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// A refund for a closed period is a correction. The period's invoice stands, so as much of it as was overage becomes
// credit. The checker does not know that overage, and allows for the whole refund.

// mayBeClosed reports whether the books may have closed the period of a charge.
func (h *history) mayBeClosed(made, now quota.Micros) bool {
	return made < h.closedUntil(now)+tolerance.BooksClock
}

// noteCorrection adds a refund to the credit, if somebody may invoice the key. A removed budget's kind is unknown, and
// that doubt favours the customer.
func (h *history) noteCorrection(step int, refund quota.Tokens) {
	if h.mayBeBilled || h.limit == nil {
		h.credit += refund
		h.recordLimit(step)
	}
}

// correctByWaitingRefunds is called before each entry, which can bring the charge that a refund waits for.
func (h *history) correctByWaitingRefunds(step int, now quota.Micros) {
	isClosed := func(refund booking) bool { return h.mayBeClosed(refund.made, now) }
	for _, refund := range h.mayCorrect {
		if isClosed(refund) {
			h.noteCorrection(step, quota.Tokens(math.Ceil(refund.tokens)))
		}
	}
	h.mayCorrect = slices.DeleteFunc(h.mayCorrect, isClosed)
}

// fundedSince returns the highest limit since some time plus the credit, or 0 for a customer without credit.
//
// A lowered limit does not stop a customer who has a balance. The balance pays neither for what was used under the
// higher limit, nor for what the period's statement still includes, so it admits requests until that is used up too.
// Cap still holds each allowance to the lower limit and the credit.
func (h *history) fundedSince(from quota.Micros) quota.Tokens {
	if h.credit == 0 {
		return 0
	}
	var highest quota.Tokens
	for _, n := range slices.Backward(h.limits) {
		if n.tokens < quota.MaxTokens { // a rule has counted the key
			highest = max(highest, n.tokens-n.credit)
		}
		if n.at < from {
			break
		}
	}
	return highest + h.credit
}
