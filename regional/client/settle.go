package client

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// Settlement is what Settle has changed, in hits.
type Settlement struct {
	// Outcome is "settled"; "repeated" if that had happened before; "deferred" if the agent does it
	// when its Redis is back; or "skipped" if there was no reservation.
	Outcome string
	// Charged is what was taken beyond the estimate, and Refunded what was given back of it.
	// Uncharged did not fit into the rule's max_debt.
	Charged, Refunded, Uncharged uint64
}

// Settle replaces the estimate of a Decision.Reservation by the actual cost; 0 gives everything back.
// A request that was denied, or that no agent saw, has no reservation and is skipped.
//
// Settle tries three times, and then returns ErrNoAgent. Calls within 10 minutes count once, at any
// agent of the region. In a handler, pass context.WithoutCancel: the cost is spent even if the
// customer has left.
func (c *Client) Settle(ctx context.Context, reservation string, actual uint64) (Settlement, error) {
	return c.settle(ctx, reservation, actual)
}

// SettleEach is Settle with one cost for each descriptor. The Settlement has the largest charge and the largest refund.
func (c *Client) SettleEach(ctx context.Context, reservation string, actual ...uint64) (Settlement, error) {
	return c.settle(ctx, reservation, actual)
}

func (c *Client) settle(ctx context.Context, reservation string, actual any) (Settlement, error) {
	if reservation == "" {
		return Settlement{Outcome: "skipped"}, nil
	}
	var (
		r   reply
		err error
	)
	for _, pause := range []time.Duration{0, 100 * time.Millisecond, 500 * time.Millisecond} {
		if err = sleep(ctx, pause); err == nil {
			r, err = c.post(ctx, "/v1/settle", map[string]any{"reservation": reservation, "actual": actual}, 0)
		}
		if !errors.Is(err, ErrNoAgent) {
			break
		}
	}
	if err != nil {
		return Settlement{}, err
	}
	var s Settlement
	if r.status/100 != 2 || json.Unmarshal(r.body, &s) != nil || s.Outcome == "" {
		return Settlement{}, r.invalid()
	}
	return s, nil
}
