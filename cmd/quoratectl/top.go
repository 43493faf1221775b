package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// watchEvery is how often `top --watch` prints.
const watchEvery = 2 * time.Second

func (t *tool) topCommand() *cobra.Command {
	q := &quoratev1.ActivityRequest{}
	var watch bool
	c := &cobra.Command{
		Use: "top", Short: "List the keys that are used most, denied most, or nearest to their limits", Args: cobra.NoArgs,
		Long: "Lists the keys that are nearest to their limits across all regions, among those used in the last\n" +
			"two minutes. The list resets when the leader changes. `quoratectl console` shows the same with a chart.\n" +
			"Demand and denials are in hits: a request counts with its cost. `explain` counts denied requests.\n" +
			"For local_first and per_region limits, agents report only their heavy hitters, so counts can be too low.\n" +
			"Denials marked (shadow) were admitted anyway, because the rule, its domain or the agent is in\n" +
			"shadow mode (dry run). With --sort denied, they follow the real denials.\n" +
			"Requests that a block or a ban denies have a line of their own, with the limit `blocked`.\n" +
			"A value is shown as its digest if its rule hashes it, or if it is longer than 256 bytes.\n" +
			"For usage quotas, `quoratectl usage` also lists idle customers.",
		Example: "  quoratectl top --sort denied\n  quoratectl top --watch --find account=acme",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if q.GetLimit() < 1 || q.GetLimit() > 200 {
				return cli.Usagef("--limit: expected 1 to 200, got %d", q.GetLimit())
			}
			for {
				if err := t.top(c, q, watch); err != nil || !watch {
					return err
				}
				if !sleep(c.Context(), watchEvery) {
					return nil
				}
			}
		},
	}
	c.Flags().StringVar(&q.Sort, "sort", "used", "sort order: used (nearest to the limit), denied, or asked (demand)")
	c.Flags().StringVar(&q.Find, "find", "", "only keys that contain this text, or that have it as their secret")
	c.Flags().Int32Var(&q.Limit, "limit", 10, "list at most this many keys")
	c.Flags().BoolVarP(&watch, "watch", "w", false, "refresh every 2 seconds, until Ctrl-C")
	// It fails only if the flag does not exist.
	_ = c.RegisterFlagCompletionFunc("sort", cobra.FixedCompletions([]cobra.Completion{"used", "denied", "asked"}, cobra.ShellCompDirectiveNoFileComp))
	return c
}

func (t *tool) top(c *cobra.Command, q *quoratev1.ActivityRequest, watch bool) error {
	a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.Activity, q)
	if err != nil {
		return err
	}
	result := limitview.ToTopList(a)
	if watch && t.format == output.Table && logging.Terminal(c.OutOrStdout()) {
		fmt.Fprint(c.OutOrStdout(), "\x1b[H\x1b[2J") // an empty screen
	}
	for _, r := range a.GetRegions() {
		if away := r.GetAwayUs(); away > 0 {
			fmt.Fprintf(c.ErrOrStderr(), "%s has not reported for %s: its requests are not included\n", r.GetRegion(),
				(time.Duration(away) * time.Microsecond).Round(time.Second))
		}
	}
	return t.print(c, result, result.Draw)
}
