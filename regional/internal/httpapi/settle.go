package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
)

// The values of Settled.Outcome.
const (
	outcomeSettled  = "settled"
	outcomeRepeated = "repeated"
	outcomeDeferred = "deferred"
)

// Settled is the body of a 200 or 202 of /v1/settle, in hits for each descriptor. If the descriptors have
// different costs, each number is that of the descriptor with the largest.
type Settled struct {
	// Charged is what was charged beyond the estimate. Refunded is what was given back of it, up to a
	// full bucket; while Redis is away, nothing can be given back to a rate. Uncharged could not be charged,
	// because it is more than max_debt below zero.
	Charged   uint64 `json:"charged"`
	Refunded  uint64 `json:"refunded"`
	Uncharged uint64 `json:"uncharged"`
	// RefundPending says that a budget may get back less than Refunded, because the agent does not know its charges.
	RefundPending bool           `json:"refund_pending,omitempty"`
	Rule          string         `json:"rule,omitempty"`
	Reason        enforce.Reason `json:"reason,omitempty"`
	Remaining     *uint32        `json:"remaining,omitempty"`
	// Outcome is "settled"; or "repeated" if it was settled before; or, in a 202, "deferred" until Redis is back.
	// The last two have no numbers, no rule and no reason. A deferred refund acts at once on rates that this
	// agent has charged in memory.
	Outcome string `json:"outcome"`
	// Unmatched is as in Allowed.
	Unmatched *[]int `json:"unmatched,omitempty"`
}

func (cfg *Config) settle(w http.ResponseWriter, r *http.Request) {
	s, err := cfg.readSettlement(r)
	if err != nil {
		fail(w, err)
		return
	}
	cfg.warnOfEscapedSource(w, s.Domain, s.escapedKey)
	// The cost is spent, also if the client does not wait for the answer.
	ctx := context.WithoutCancel(r.Context())
	if deadline, ok := r.Context().Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline)
		defer cancel()
	}
	var d enforce.Decision
	if s.id != "" && cfg.SettleOnce != nil {
		d, err = cfg.SettleOnce(ctx, s.id, s.Request)
	} else {
		d, err = cfg.Decide(ctx, s.Request)
	}
	switch {
	case errors.Is(err, once.ErrRepeated):
		writeJSON(w, Settled{Outcome: outcomeRepeated})
	case errors.Is(err, once.ErrDeferred):
		writeJSONAs(w, http.StatusAccepted, Settled{Outcome: outcomeDeferred})
	case err != nil:
		fail(w, err)
	default:
		cfg.setHeaders(w, r, d)
		answer := settled(s.Request, d)
		answer.RefundPending = !s.hasReservation && answer.Refunded > 0 && refundsBudget(s.Request, d)
		writeJSON(w, answer)
	}
}

func settled(req enforce.Request, d enforce.Decision) Settled {
	a := allowed(d)
	s := Settled{Outcome: outcomeSettled, Rule: a.Rule, Reason: a.Reason, Remaining: a.Remaining, Unmatched: a.Unmatched}
	charge, uncharged := correction(req, d, false)
	s.Charged = charge - uncharged
	s.Uncharged = uncharged
	refund, kept := correction(req, d, true)
	s.Refunded = refund - kept
	return s
}

// refundsBudget reports whether a settlement refunds something to a budget. Only the coordinators know whether that has
// a charge to cancel.
func refundsBudget(req enforce.Request, d enforce.Decision) bool {
	isBudget := func(l rules.Limit) bool { return l.IsBudget() }
	for i, s := range d.Statuses[:min(len(d.Statuses), len(req.Descriptors))] {
		if !req.Descriptors[i].Refund || s.Limit == nil {
			continue
		}
		if s.Limit.IsBudget() || slices.ContainsFunc(s.Rule.Limits, isBudget) {
			return true
		}
	}
	return false
}

// correction returns the most hits that a settlement asks of a descriptor, and the most that were left undone, which
// is no more. It looks either at the refunds or at the charges.
func correction(req enforce.Request, d enforce.Decision, refunds bool) (asked, undone uint64) {
	for _, each := range req.Descriptors {
		if each.Refund == refunds {
			asked = max(asked, *each.Hits)
		}
	}
	for i := range min(len(d.Statuses), len(req.Descriptors)) {
		s := &d.Statuses[i]
		if req.Descriptors[i].Refund != refunds || s.Limit == nil || s.Rule.Shadow {
			continue
		}
		// Rounded up, so that Charged is never too much.
		one := s.Limit.Cost(quota.Token)
		undone = max(undone, uint64((s.Uncharged+one-1)/one))
	}
	return asked, min(undone, asked)
}
