package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
	"github.com/quorate/quorate/sim/live/play"
	"github.com/quorate/quorate/sim/report"
	"github.com/quorate/quorate/sim/scenario"
)

// Flags of `live` that work only for the demo, or only for a scenario.
var (
	demoFlags     = []string{"rate", "burst", "json", "store", "console-addr"}
	scenarioFlags = []string{"coordinators", "sentinel", "repeat", "output"}
)

// onlyFor fails if one of the flags is set. what says for what they are.
func onlyFor(c *cobra.Command, what string, flags []string) error {
	for _, name := range flags {
		if c.Flags().Changed(name) {
			return cli.Fail(cli.Usage, fmt.Errorf("--%s is for %s only", name, what), "See quorate-sim live --help.")
		}
	}
	return nil
}

// livePlay plays a scenario on real processes.
type livePlay struct {
	options play.Options
	format  output.Format
}

// liveResult is the JSON of a run on real processes.
type liveResult struct {
	play.Report
	report.Origin
	Command string `json:"command"`
}

func (l liveResult) write(w io.Writer) error {
	if _, err := fmt.Fprintf(w, "commit %s, %s, %s, %s\n%s\n\n", l.Commit, l.Go, l.CPU, l.Date, l.Command); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return l.Report.Write(w)
}

func (l *livePlay) run(c *cobra.Command, file string) error {
	if err := onlyFor(c, "the demo, which has no scenario,", demoFlags); err != nil {
		return err
	}
	s, err := scenario.Load(file)
	if err != nil {
		return scenarioError(file, err)
	}
	o := l.options
	o.Scenario, o.Out = s, c.ErrOrStderr()
	if !c.Flags().Changed("seed") {
		o.Seed = s.Seed
	}
	if !c.Flags().Changed("duration") {
		o.Duration = 0
	}
	began := time.Now()
	result, err := play.Run(c.Context(), o)
	var wrong rules.Problems
	switch {
	case errors.As(err, &wrong):
		return cli.Fail(cli.Usage, fmt.Errorf("%s cannot be played on real processes:\n%w", file, wrong), "`quorate-sim run` plays it in virtual time.")
	case errors.Is(err, play.ErrOptions):
		return cli.Fail(cli.Usage, err, "See quorate-sim live --help.")
	case len(result.Keys) == 0:
		if errors.Is(err, context.Canceled) {
			err = errors.New("interrupted before the load started: nothing was measured")
		}
		return cli.Fail(cli.Unavailable, err, "")
	}
	whole := liveResult{
		Report: result, Origin: report.Here(version.Commit(), began),
		Command: commandLine("live "+shell.Quote(file), c.Flags()),
	}
	if failed := output.Write(c.OutOrStdout(), l.format, whole, whole.write); failed != nil {
		return errors.Join(err, failed)
	}
	switch {
	case result.Broken():
		return cli.Fail(cli.No, fmt.Errorf("a guarantee was violated: %s, seed %d", result.Violations[0].Promise, o.Seed),
			"Run it with --keep DIR to keep the logs of all processes.")
	case err != nil:
		return cli.Fail(cli.Unavailable, err, "")
	}
	return nil
}
