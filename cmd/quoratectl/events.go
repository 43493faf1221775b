package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// event is a threshold that a customer has reached, their refusal, or the end of a period.
// Scripts depend on the JSON names.
type event struct {
	Type   string            `json:"type"`
	ID     string            `json:"id"`
	Time   *time.Time        `json:"time"`
	Domain string            `json:"domain"`
	Keys   map[string]string `json:"keys"`
	Budget string            `json:"budget"`
	// Threshold is in percent, and 0 for the other types.
	Threshold   uint32     `json:"threshold"`
	PeriodStart *time.Time `json:"period_start"`
	PeriodEnd   *time.Time `json:"period_end"`
	Limit       tokens     `json:"limit"`
	Charged     tokens     `json:"charged"`
	FromBalance tokens     `json:"from_balance"`
	Balance     tokens     `json:"balance"`
	// Needed is what a refused request needed.
	Needed tokens `json:"needed"`
	// These three are for the end of a period, as in the export.
	Shortened          bool   `json:"shortened"`
	Corrected          tokens `json:"corrected"`
	CorrectedToBalance tokens `json:"corrected_to_balance"`
}

func toEvent(m *quoratev1.CustomerEvent) event {
	return event{
		m.GetType(), m.GetId(), toTime(m.GetTime()), m.GetDomain(), m.GetKeys(), m.GetBudget(), m.GetThreshold(), toTime(m.GetPeriodStart()), toTime(m.GetPeriodEnd()),
		fromRequests(m.GetLimit()), fromRequests(m.GetCharged()), fromRequests(m.GetFromBalance()), fromRequests(m.GetBalance()),
		fromRequests(m.GetNeeded()), m.GetShortened(), fromRequests(m.GetCorrected()),
		fromRequests(m.GetCorrectedToBalance()),
	}
}

var eventHeader = []string{"ID", "TIME", "DOMAIN", "KEY", "EVENT", "CHARGED", "LIMIT", "BALANCE"}

func (e event) cells() []string {
	what := "period ended"
	switch {
	case e.Threshold > 0:
		what = fmt.Sprintf("reached %d %%", e.Threshold)
	case e.Needed > 0:
		what = "refused " + e.Needed.String()
	case e.Shortened:
		what += ", shortened"
	}
	return []string{e.ID, timeText(e.Time), e.Domain, customer{Keys: e.Keys, Budget: e.Budget}.name(), what, e.Charged.String(), e.Limit.String(), e.Balance.String()}
}

// eventsEnd follows the events in JSON and YAML.
type eventsEnd struct {
	// NextCursor is for --after, the next time.
	NextCursor string `json:"next_cursor"`
	// Missed says that some events after the cursor are not kept any more.
	Missed bool `json:"missed"`
}

// followEvery is how often `events --follow` asks.
const followEvery = time.Second

func (t *tool) eventsCommand() *cobra.Command {
	q := &quoratev1.ListEventsRequest{PageSize: 10_000}
	var follow bool
	c := &cobra.Command{
		Use: "events", Short: "List the thresholds that customers have reached, and the periods that have ended", Args: cobra.NoArgs,
		Long: "Lists the events of the last 7 days, the oldest first: a customer has reached a threshold of the rule's `notify_at`,\n" +
			"is refused, or their period has ended. An event keeps its id. Give the last id that you have handled " +
			"as --after.\n" +
			"With --follow, JSON has one event a line, and the command outlasts a change of the leader.",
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
	c.Flags().StringVar(&q.Domain, "domain", "", "only the events of this domain")
	c.Flags().StringVar(&q.After, "after", "", "only the events after this id or next_cursor, or after \"now\"")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "wait for more events, until Ctrl-C")
	return c
}

// nextEvents returns a page, and moves the cursor of the request behind it.
func (t *tool) nextEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) (*quoratev1.ListEventsResponse, error) {
	a, err := askCustomers(c.Context(), t, reads, quoratev1.CustomersClient.ListEvents, q)
	if err != nil {
		return nil, err
	}
	if a.GetMissed() {
		fmt.Fprintf(c.ErrOrStderr(), "warning: some events after %s are not kept any more; quoratectl usage --period all has the closed periods\n", q.GetAfter())
	}
	q.After = a.GetNextCursor()
	return a, nil
}

func (t *tool) listEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) error {
	list := eventListing(c.OutOrStdout(), t.format)
	var end eventsEnd
	for more := true; more; {
		a, err := t.nextEvents(c, q)
		if err != nil {
			return err
		}
		more, end = a.GetMore(), eventsEnd{NextCursor: a.GetNextCursor(), Missed: end.Missed || a.GetMissed()}
		for _, m := range a.GetEvents() {
			if err := list.add(toEvent(m)); err != nil {
				return err
			}
		}
	}
	if list.len() == 0 && t.format == output.Table {
		fmt.Fprintln(c.OutOrStdout(), "no events; the next ones come --after", end.NextCursor)
	}
	return list.end(end)
}

// followEvents prints events until it is stopped. Once it has had an answer, it waits for a cluster that has none.
func (t *tool) followEvents(c *cobra.Command, q *quoratev1.ListEventsRequest) error {
	answered, failures := false, 0
	for {
		a, err := t.nextEvents(c, q)
		switch {
		case c.Context().Err() != nil:
			return nil //nolint:nilerr // Ctrl-C is how it ends
		case err == nil:
			answered, failures = true, 0
		case !answered || cli.CodeOf(err) != cli.Unavailable:
			return err
		default:
			if failures++; failures == 1 {
				fmt.Fprintf(c.ErrOrStderr(), "warning: %v; trying again\n", err)
			}
		}
		for _, m := range a.GetEvents() {
			if err := printEvent(c.OutOrStdout(), t.format, toEvent(m)); err != nil {
				return err
			}
		}
		if !a.GetMore() && !sleep(c.Context(), followEvery) {
			return nil
		}
	}
}

// printEvent prints one event of a list without an end.
func printEvent(w io.Writer, format output.Format, e event) error {
	if format == output.JSON {
		return printLine(w, e)
	}
	return output.Write(w, format, []event{e}, func(w io.Writer) error {
		what := e.cells()[:slices.Index(eventHeader, "CHARGED")]
		_, err := fmt.Fprintln(w, output.Line(fmt.Sprintf("%s: charged %s of %s, balance %s", strings.Join(what, "  "), e.Charged, e.Limit, e.Balance)))
		return err
	})
}

func eventListing(w io.Writer, format output.Format) *listing[event] {
	return &listing[event]{w: w, format: format, header: eventHeader, cells: event.cells, head: struct {
		Events []event `json:"events"`
	}{[]event{}}}
}
