package client

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"
)

const settlePath = "/v1/settle"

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
// Settle tries three times, and then returns ErrNoAgent. After that, or if ctx ends first, the client
// retries in the background for a minute: see Close. Calls within 10 minutes count once, at any agent
// of the region.
func (c *Client) Settle(ctx context.Context, reservation string, actual uint64) (Settlement, error) {
	return c.settle(ctx, reservation, actual)
}

// SettleEach is Settle with one cost for each descriptor. The Settlement has the largest charge and the largest refund.
func (c *Client) SettleEach(ctx context.Context, reservation string, actual ...uint64) (Settlement, error) {
	return c.settle(ctx, reservation, slices.Clone(actual))
}

// Close waits for the pending settlements, including calls of Settle that are under way, and gives them up when ctx
// ends. The error says how many are lost. Call it before the process exits.
func (c *Client) Close(ctx context.Context) error { return c.backlog.drain(ctx) }

func (c *Client) settle(ctx context.Context, reservation string, actual any) (Settlement, error) {
	if reservation == "" {
		return Settlement{Outcome: "skipped"}, nil
	}
	question := map[string]any{"reservation": reservation, "actual": actual}
	pending := c.backlog.begin(ctx)
	var err error
	for _, pause := range []time.Duration{0, 100 * time.Millisecond, 500 * time.Millisecond} {
		if err = sleep(ctx, pause); err != nil {
			break
		}
		var s Settlement
		s, err = c.settleOnce(ctx, question)
		if err == nil || errors.Is(err, ErrInvalid) {
			c.backlog.finish(pending, nil)
			return s, err
		}
	}
	c.backlog.retry(pending, func(ctx context.Context) error {
		_, err := c.settleOnce(ctx, question)
		return err
	})
	return Settlement{}, err
}

func (c *Client) settleOnce(ctx context.Context, question map[string]any) (Settlement, error) {
	r, err := c.post(ctx, settlePath, question, 0)
	if err != nil {
		return Settlement{}, err
	}
	var s Settlement
	if r.status/100 != 2 || json.Unmarshal(r.body, &s) != nil || s.Outcome == "" {
		return Settlement{}, r.invalid()
	}
	return s, nil
}
