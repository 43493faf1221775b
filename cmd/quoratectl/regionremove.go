package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// forceHint says when --force is right, and what it costs.
const forceHint = "Once all agents of the region have stopped, remove it with quoratectl regions rm %s --force.\n" +
	"An agent that is still running and cannot reach a coordinator keeps admitting the region's share of every limit."

func (t *tool) regionsRm() *cobra.Command {
	var wait time.Duration
	var force bool
	var message string
	c := &cobra.Command{
		Use: "rm NAME", Short: "Remove a drained region", Args: oneRegion,
		Long: "Removes a drained region. If its agents are still running, they release its quota within\n" +
			"seconds, and then deny all requests.\n\n" +
			"If you have budgets (usage quotas), the region's usage is recorded first, and customers keep the\n" +
			"remainder. With --force, unreported usage is billed only if the region is added again with its\n" +
			"Redis within 35 days.",
		ValidArgsFunction: t.completeRegions,
		RunE: func(c *cobra.Command, args []string) error {
			name := args[0]
			a, err := changeRegion(t, c, name, quoratev1.AdminClient.RemoveRegion, &quoratev1.RemoveRegionRequest{Name: name, Force: force, Message: message})
			if cli.CodeOf(err) == cli.No {
				hint := fmt.Sprintf(forceHint, shell.Quote(name))
				if r, err := t.findRegion(c.Context(), name); err != nil || r.GetSession() != 0 { // else it cannot be drained
					hint = fmt.Sprintf("First run quoratectl regions drain %s.\n", shell.Quote(name)) + hint
				}
				return cli.Fail(cli.No, err, hint)
			}
			if err != nil {
				return err
			}
			if _, err := t.awaitRegion(c, name, wait, func(r *quoratev1.Region) string {
				if r == nil {
					return ""
				}
				if health.AwaitsBooking(r) {
					return "region " + name + " may have unreported budget usage: one of its agents must be running"
				}
				return "region " + name + " can use its leases until its session ends"
			}); err != nil {
				return err
			}
			if a.GetChanged() && wait > 0 {
				t.awaitCensus(c, patience, "")
			}
			done := "removed"
			if !a.GetChanged() {
				done = "no change"
			}
			return t.printRegion(c, name, done, a)
		},
	}
	waitFlag(c, &wait)
	messageFlag(c, &message)
	c.Flags().BoolVar(&force, "force", false, "remove a region that is not drained, "+
		"because it is lost or all its agents have stopped; agents that are still running deny all requests")
	return c
}

// findRegion returns a region, nil if there is none with this name.
func (t *tool) findRegion(ctx context.Context, name string) (*quoratev1.Region, error) {
	a, err := ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	for _, r := range a.GetRegions() {
		if r.GetName() == name {
			return r, nil
		}
	}
	return nil, err
}

// awaitRegion asks the cluster until nothing is missing. It prints what is missing when that changes, and every
// 10 seconds. missing gets nil if there is no such region any more.
func (t *tool) awaitRegion(c *cobra.Command, name string, wait time.Duration, missing func(*quoratev1.Region) string) (*quoratev1.Region, error) {
	ctx, cancel := context.WithTimeout(c.Context(), wait)
	defer cancel()
	last, printed := "", time.Now()
	for {
		r, err := t.findRegion(c.Context(), name)
		if err != nil {
			return nil, err
		}
		what := missing(r)
		if what == "" {
			return r, nil
		}
		if r.GetSession() == 0 && !health.AwaitsBooking(r) { // nothing comes of waiting
			return nil, cli.Fail(cli.No, errors.New(what), fmt.Sprintf(forceHint, shell.Quote(name)))
		}
		if what != last || time.Since(printed) >= 10*time.Second {
			fmt.Fprintf(c.ErrOrStderr(), "waiting: %s\n", what)
			last, printed = what, time.Now()
		}
		if !sleep(ctx, 200*time.Millisecond) {
			return nil, cli.Fail(cli.No, errors.New(what),
				"It continues in the background; see quoratectl regions ls.\n"+fmt.Sprintf(forceHint, shell.Quote(name)))
		}
	}
}
