package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// followInterval is the polling interval of `events --follow`.
const followInterval = time.Second

func (t *tool) eventsCommand() *cobra.Command {
	q := &quoratev1.ListEventsRequest{PageSize: 10_000}
	var follow bool
	c := &cobra.Command{
		Use: "events", Short: "List billing events: thresholds, denials and closed periods", Args: cobra.NoArgs,
		Long: "Lists the events of the last 7 days, oldest first: a customer reached a `notify_at` threshold,\n" +
			"was denied, or their period ended. Event ids are stable, so pass the last one that you processed\n" +
			"as --after. With --follow, JSON output has one event per line, and the command survives a leader\n" +
			"failover.",
		Example: "  quoratectl events --domain shop\n  quoratectl events --after evt_1768642200000000 -o json\n  quoratectl events --after now --follow",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if follow {
				return t.followEvents(c, q)
			}
			return t.listEvents(c, q)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "only events in this domain")
	c.Flags().StringVar(&q.After, "after", "", "only the events after this id or next_cursor, or after \"now\"")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "wait for more events, until Ctrl-C")
	return c
}

// nextEvents fetches one page, and advances the request's cursor past it.
func (t *tool) nextEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) (*quoratev1.ListEventsResponse, error) {
	a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.ListEvents, q)
	if err != nil {
		return nil, err
	}
	if a.GetMissed() {
		fmt.Fprintf(c.ErrOrStderr(), "warning: some events after %s are no longer retained; "+
			"quoratectl usage --period all lists the closed periods\n", q.GetAfter())
	}
	q.After = a.GetNextCursor()
	return a, nil
}

func (t *tool) listEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) error {
	list := budgetview.EventListing(c.OutOrStdout(), t.format)
	var end budgetview.EventsEnd
	for more := true; more; {
		a, err := t.nextEvents(c, q)
		if err != nil {
			return err
		}
		more = a.GetMore()
		end.NextCursor = a.GetNextCursor()
		end.Missed = end.Missed || a.GetMissed()
		for _, m := range a.GetEvents() {
			if err := list.Add(budgetview.ToEvent(m)); err != nil {
				return err
			}
		}
	}
	if list.Len() == 0 && t.format == output.Table {
		fmt.Fprintln(c.OutOrStdout(), "no events; to get later ones, use --after", end.NextCursor)
	}
	return list.End(end)
}

// followEvents prints events until it is interrupted. After the first successful call, it retries while the cluster is
// unavailable.
func (t *tool) followEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) error {
	connected := false
	failures := 0
	for {
		a, err := t.nextEvents(c, q)
		switch {
		case c.Context().Err() != nil:
			return nil //nolint:nilerr // Ctrl-C is the normal way to exit
		case err == nil:
			connected = true
			failures = 0
		case !connected || cli.CodeOf(err) != cli.Unavailable:
			return err
		default:
			failures++
			if failures == 1 {
				fmt.Fprintf(c.ErrOrStderr(), "warning: %v; retrying\n", err)
			}
		}
		for _, m := range a.GetEvents() {
			if err := budgetview.PrintEvent(c.OutOrStdout(), t.format, budgetview.ToEvent(m)); err != nil {
				return err
			}
		}
		if !a.GetMore() && !sleep(c.Context(), followInterval) {
			return nil
		}
	}
}
