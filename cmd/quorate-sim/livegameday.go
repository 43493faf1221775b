package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/cmd/quorate-sim/internal/gameday"
	"github.com/quorate/quorate/sim/report"
)

// gameDay is the name of the built-in scenario. To run a file with that name, pass ./game-day.
const gameDay = "game-day"

// gameDayResult is the JSON output of a game day.
type gameDayResult struct {
	gameday.Report
	report.Origin
	Command string `json:"command"`
}

func (g gameDayResult) write(w io.Writer) error {
	if _, err := fmt.Fprintf(w, "commit %s, %s, %s, %s\n%s\n\n", g.Commit, g.Go, g.CPU, g.Date, g.Command); err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return g.Write(w)
}

func runGameDay(c *cobra.Command, o gameday.Options, format output.Format) error {
	if err := onlyFor(c, "the demo, which has no scenario,", demoFlags); err != nil {
		return err
	}
	if err := onlyFor(c, "a scenario file", []string{"coordinators", "sentinel", "repeat"}); err != nil {
		return err
	}
	o.Out = c.ErrOrStderr()
	result := gameDayResult{
		Origin: report.Here(version.Commit(), time.Now()), Command: commandLine("live "+gameDay, c.Flags()),
	}
	var err error
	result.Report, err = gameday.Run(c.Context(), o)
	if errors.Is(err, gameday.ErrOptions) {
		return cli.Fail(cli.Usage, err, "See quorate-sim live --help.")
	}
	if len(result.Phases) > 0 {
		err = errors.Join(err, output.Write(c.OutOrStdout(), format, result, result.write))
	}
	if err != nil {
		return cli.Fail(cli.Unavailable, err, "")
	}
	return nil
}
