package main

import (
	"fmt"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/quoratectl/internal/clusterview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// recallStallTimeout is how long a drain waits for a recall that makes no progress. A stall means that the region is
// still receiving traffic.
const recallStallTimeout = 10 * time.Second

func (t *tool) regionsDrain() *cobra.Command {
	var wait time.Duration
	var message string
	c := &cobra.Command{
		Use: "drain NAME", Short: "Move a region's share of every limit to the other regions", Args: oneRegion,
		Long: "Reclaims the region's share of every limit, and the unspent tokens of its leases. Move its\n" +
			"traffic elsewhere first. A drained region still serves requests from capacity that the others do\n" +
			"not need, and holds a key's tokens until a few seconds after its last request.\n\n" +
			"The command waits until the region has said which keys it has served, so that all other keys get\n" +
			"its tokens. It lists what the region still holds. Once that is nothing, stop the agents or run\n" +
			"regions rm.",
		ValidArgsFunction: t.completeRegions,
		RunE: func(c *cobra.Command, args []string) error {
			name := args[0]
			request := &quoratev1.DrainRegionRequest{Name: name, Message: message}
			a, err := changeRegion(t, c, name, quoratev1.AdminClient.DrainRegion, request)
			if err != nil {
				return err
			}
			if wait <= 0 {
				return t.printRegion(c, name, "draining", a)
			}
			deadline := time.Now().Add(wait)
			r, err := t.awaitRegion(c, name, wait, (*quoratev1.Region).GetNotDrained)
			if err != nil {
				return err
			}
			t.awaitCensus(c, max(time.Until(deadline), time.Second), name)
			r, err = t.awaitRecall(c, r, deadline)
			if err != nil {
				return err
			}
			result := clusterview.ToDrain(name, a, r)
			return t.print(c, result, result.Draw)
		},
	}
	waitFlag(c, &wait)
	messageFlag(c, &message)
	return c
}

// awaitRecall waits while a drained region returns its unspent tokens, and returns its last state.
func (t *tool) awaitRecall(c *cobra.Command, r *quoratev1.Region, deadline time.Time) (*quoratev1.Region, error) {
	fewest := math.MaxInt
	var progressAt time.Time
	for {
		keys := clusterview.UnspentKeys(r)
		if keys == 0 || r.GetSession() == 0 || time.Now().After(deadline) {
			return r, nil
		}
		if keys < fewest {
			fmt.Fprintf(c.ErrOrStderr(), "waiting: region %s holds unspent tokens of %s\n", r.GetName(), plural(keys, "key"))
			fewest = keys
			progressAt = time.Now()
		}
		if time.Since(progressAt) >= recallStallTimeout || !sleep(c.Context(), min(time.Second, time.Until(deadline))) {
			return r, c.Context().Err()
		}
		next, err := t.findRegion(c.Context(), r.GetName())
		if err != nil {
			return nil, err
		}
		r = next
	}
}
