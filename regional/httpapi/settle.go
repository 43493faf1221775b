package httpapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
)

// The values of Settled.Outcome.
const (
	outcomeSettled  = "settled"
	outcomeRepeated = "repeated"
	outcomeDeferred = "deferred"
)

// Settled is the body of a 200 or 202 of /v1/settle, in hits for each descriptor.
type Settled struct {
	// Charged is what was charged beyond the estimate. Refunded is what was given back of it, up to a
	// full bucket; while Redis is away, nothing can be given back. Uncharged could not be charged, because
	// it is more than max_debt below zero.
	Charged   uint64         `json:"charged"`
	Refunded  uint64         `json:"refunded"`
	Uncharged uint64         `json:"uncharged"`
	Rule      string         `json:"rule,omitempty"`
	Reason    enforce.Reason `json:"reason,omitempty"`
	Remaining *uint32        `json:"remaining,omitempty"`
	// Outcome is "settled"; or "repeated" if it was settled before; or, in a 202, "deferred" until Redis is back. The last two change
	// nothing now, and have no rule and no reason.
	Outcome string `json:"outcome"`
}

func (cfg *Config) settle(w http.ResponseWriter, r *http.Request) {
	s, err := cfg.readSettlement(r)
	if err != nil {
		fail(w, err)
		return
	}
	cfg.warnOfEscapes(w, s.Domain, s.query)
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
		writeJSON(w, settled(s.Request, d))
	}
}

func settled(req enforce.Request, d enforce.Decision) Settled {
	a := allowed(d)
	s := Settled{Outcome: outcomeSettled, Rule: a.Rule, Reason: a.Reason, Remaining: a.Remaining}
	first := req.Descriptors[0]
	for _, other := range req.Descriptors {
		if *other.Hits > 0 { // all have this cost, or none
			first = other
		}
	}
	for i := range d.Statuses {
		if st := &d.Statuses[i]; st.Limit != nil && st.Uncharged > 0 && !st.Rule.Shadow {
			// Rounded up, so that Charged is never too much.
			one := st.Limit.Cost(quota.Token)
			s.Uncharged = max(s.Uncharged, uint64((st.Uncharged+one-1)/one))
		}
	}
	s.Uncharged = min(s.Uncharged, *first.Hits)
	done := *first.Hits - s.Uncharged
	if first.Refund {
		s.Refunded, s.Uncharged = done, 0
	} else {
		s.Charged = done
	}
	return s
}
