package bookcheck

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// A refund for a closed period is a correction, which can become credit. The checker does not know how much of that
// period was overage, and so allows for any amount.

// credit returns the most that the balance can have.
func (a *account) credit() quota.Tokens { return quota.Tokens(a.funds.Balance) }

// mostLeft returns the most that is left of a limit and the credit, beside some holds.
func (a *account) mostLeft(limit int64, held quota.Tokens) quota.Tokens {
	most := a.funds
	most.Used = int64(a.lenient.used())
	most.Held = int64(held)
	return quota.Tokens(most.Left(limit))
}

// mayBeClosed reports whether the books may have closed the period of a charge.
func (h *history) mayBeClosed(made, now quota.Micros) bool {
	return made < h.closedUntil(now)+tolerance.BooksClock
}

// noteCorrection adds a refund to the credit, if somebody may invoice the key. A removed budget's kind is unknown, and
// that doubt favours the customer.
func (h *history) noteCorrection(step int, refund quota.Tokens) {
	if h.mayBeBilled || h.limit == nil {
		h.funds.Correct(int64(refund), math.MaxInt64)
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
	if h.credit() == 0 {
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
	return highest + h.credit()
}
