package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quorate-sim/internal/gameday"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/demo"
)

func liveCommand() *cobra.Command {
	o := demo.Options{}
	s := &livePlay{}
	var report, store string
	c := &cobra.Command{
		Use:   "live [SCENARIO]",
		Short: "Enforce limits on real processes on this machine, under load and faults",
		Long: `live starts three coordinators and three regions as local processes, with a simulated WAN
between them and a Redis per region (redis-server if installed, or else an embedded one).
It loops through shifting demand, a traffic spike, a leader crash and a region outage.
During the outage, the line "failover" compares what strict and local_first deny. An
auditor that sees only the admitted requests measures the overshoot.

live prints the URL of a web console, which has buttons to partition a region and to stop
the leader. Pressing one turns automatic fault injection off.

The scenario game-day is built in, and needs redis-server. In three minutes, a region dies
with the leader, is removed and returns, and then all coordinators die. All customers stay
below their limits, and live prints the wrong denials of each kind of limit.

With a scenario file, live plays the scenario of ` + "`quorate-sim run`" + ` on real processes,
with a redis-server for each region. It kills and stops processes, and drops and delays
messages. If real processes cannot do something in the file, live refuses it and names
the line. At the end all faults stop, and each region must get its fair share again. The
report is the same as that of run. Events go to standard error. The same seed gives the
same requests and faults, but the results differ a little. With --repeat, live loops the
scenario on the same processes, and reports their memory usage.

Without a scenario, live prints one line a second.
It runs until Ctrl-C, and then prints the results. All processes listen on 127.0.0.1 and
exit with live.`,
		Example: `  quorate-sim live
  quorate-sim live --duration 20s --seed 7 --json result.json
  quorate-sim live --json - 2>/dev/null | jq .utilization
  quorate-sim live game-day
  quorate-sim live sim/testdata/cut-off.yaml
  quorate-sim live sim/testdata/live/failover.yaml --duration 30s --seed 7 -o json
  quorate-sim live sim/testdata/live/soak.yaml --repeat 30m`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return cli.Fail(cli.Usage, fmt.Errorf("%d arguments: specify one scenario file, or none for the demo",
					len(args)), "See quorate-sim live --help.")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 && args[0] == gameDay {
				return runGameDay(c, gameday.Options{Duration: o.Duration, Seed: o.Seed, Keep: o.Keep}, s.format)
			}
			if len(args) == 1 {
				s.options.Seed, s.options.Duration, s.options.Keep = o.Seed, o.Duration, o.Keep
				return s.run(c, args[0])
			}
			if err := onlyFor(c, "a scenario", scenarioFlags); err != nil {
				return err
			}
			o.Store = live.Store(store)
			if store == "auto" {
				o.Store = live.StoreAny
			}
			if err := o.Validate(); err != nil {
				return cli.Fail(cli.Usage, err, "See quorate-sim live --help.")
			}
			// If standard output gets the JSON, all other output goes to standard error.
			o.Out = c.OutOrStdout()
			if report == "-" {
				o.Out = c.ErrOrStderr()
			}
			return runLive(c.Context(), o, report, c.OutOrStdout())
		},
	}
	f := c.Flags()
	f.DurationVar(&o.Duration, "duration", 0,
		"duration of the load; a scenario's times are scaled to fit (default: the scenario's, or until Ctrl-C)")
	f.Uint64Var(&o.Seed, "seed", 1, "seed of the requests and faults; default is the scenario's, or 1")
	f.Uint32Var(&o.Rate, "rate", 1000, "the limit, in requests per second")
	f.Uint32Var(&o.Burst, "burst", 1000, "burst size of the limit, in requests")
	f.StringVar(&o.Console, "console-addr", "127.0.0.1:7680",
		"listen address of the web console; falls back to a free port if it is in use")
	f.StringVar(&report, "json", "", "write the result as JSON to `FILE`, - for standard output")
	f.StringVar(&store, "store", "auto", "the regions' stores: auto, redis or embedded")
	f.StringVar(&o.Keep, "keep", "", "keep stores and logs in this `DIR`, which must be empty")
	f.IntVar(&s.options.Coordinators, "coordinators", 0, "with a scenario: 3 or 5 nodes; default is the scenario's, or 3")
	f.BoolVar(&s.options.Sentinel, "sentinel", false,
		"with a scenario: run a Redis primary, a replica and Sentinels in each region")
	f.DurationVar(&s.options.Repeat, "repeat", 0, "with a scenario: repeat it for this long (a soak test)")
	output.AddFlag(c, f, &s.format)
	return c
}

func runLive(ctx context.Context, o demo.Options, report string, stdout io.Writer) error {
	summary, err := demo.Run(ctx, o)
	if summary.Regions == 0 {
		if errors.Is(err, context.Canceled) {
			err = errors.New("interrupted before the load started: nothing was measured")
		}
		return cli.Fail(cli.Unavailable, err, "")
	}
	summary.Write(o.Out)
	if report != "" {
		if failed := writeReport(report, stdout, summary); failed != nil {
			return cli.Fail(cli.Unavailable, errors.Join(err, failed), "")
		}
	}
	switch {
	case summary.Broken():
		return cli.Fail(cli.No, fmt.Errorf("the overshoot bound was exceeded by %g tokens", summary.OvershootTokens), "")
	case summary.Budget != nil && !summary.Budget.Exact():
		return cli.Fail(cli.No, errors.New("the monthly budget was miscounted"), "")
	case err != nil:
		return cli.Fail(cli.Unavailable, err, "")
	}
	return nil
}

func writeReport(path string, stdout io.Writer, summary demo.Summary) error {
	data, err := json.MarshalIndent(summary, "", "  ")
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	data = append(data, '\n')
	if path == "-" {
		_, err = stdout.Write(data)
	} else {
		err = os.WriteFile(path, data, 0o644)
	}
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	return nil
}
