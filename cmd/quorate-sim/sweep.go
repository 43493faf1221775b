package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/report"
)

// sweepOptions are the flags of a sweep.
type sweepOptions struct {
	seeds  uint64
	first  uint64
	length time.Duration
	stop   bool
	file   string
	format output.Format
}

func sweepCommand() *cobra.Command {
	var o sweepOptions
	c := &cobra.Command{
		Use:   "sweep",
		Short: "Run randomized simulations and check every guarantee",
		Long: `sweep runs randomized simulations on all cores. A run's seed switches each feature
and fault on or off. Most runs last one or two minutes, and every twentieth lasts 1 to
30 hours, with minutes between load and faults. sweep reports how often each feature was
enabled, how much the checkers tolerated, and which states were reached.

Ctrl-C stops it early and prints the results so far. The summary shows the value of --first
to resume with, and quorate-sim report merges several parts. Exit code 1
means that a guarantee was violated. Run such a seed again with quorate-sim replay.`,
		Example: `  quorate-sim sweep --seeds 2000
  quorate-sim sweep --for 10m --first 100000 -o json > sweep.json
  quorate-sim sweep --seeds 100000 --json sweep.json    # see make sweep`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			timed, counted := c.Flags().Changed("for"), c.Flags().Changed("seeds")
			switch {
			case timed && o.length <= 0:
				return cli.Fail(cli.Usage, fmt.Errorf("--for %v: must be positive", o.length), "See quorate-sim sweep --help.")
			case o.seeds == 0 || o.seeds > math.MaxInt:
				return cli.Fail(cli.Usage, fmt.Errorf("--seeds %d: must be at least 1", o.seeds), "See quorate-sim sweep --help.")
			case timed && !counted:
				o.seeds = math.MaxInt
			}
			return sweep(c, o)
		},
	}
	f := c.Flags()
	f.Uint64Var(&o.seeds, "seeds", 1000, "how many seeds to run; no limit if only --for is given")
	f.DurationVar(&o.length, "for", 0, "start no new runs after this time")
	f.Uint64Var(&o.first, "first", 1, "the first seed")
	f.BoolVar(&o.stop, "stop-at-first", false, "stop at the first violation")
	f.StringVar(&o.file, "json", "", "also write the result as JSON to `FILE`")
	output.AddFlag(c, f, &o.format)
	return c
}

func sweep(c *cobra.Command, o sweepOptions) error {
	ctx, began := c.Context(), time.Now()
	if ctx.Err() != nil {
		return nothingChecked()
	}
	defer collectLess()()
	if o.length > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.length)
		defer cancel()
	}
	p := progress{out: c.ErrOrStderr(), terminal: logging.Terminal(c.ErrOrStderr()), began: began, options: o}
	found, err := sim.RunSweep(ctx, sim.SweepOptions{First: o.first, Seeds: int(o.seeds), StopAtFirst: o.stop, Progress: p.done})
	p.clear()
	if err != nil {
		return fmt.Errorf("sweep: %w", err)
	}
	if found.Seeds == 0 { // a run that has begun is finished
		return nothingChecked()
	}
	s := report.NewSweep(found, o.first, version.Commit(), began, time.Since(began))
	s.Partial = c.Context().Err() != nil
	if o.file != "" {
		if err := writeJSON(o.file, s); err != nil {
			return err
		}
	}
	if err := output.Write(c.OutOrStdout(), o.format, s, s.Write); err != nil {
		return err
	}
	if !s.Broken() {
		return nil
	}
	if s.Violations == 0 {
		return cli.Fail(cli.No, fmt.Errorf("the runs together violated a guarantee: %s", s.BrokenTotals()[0]),
			"Compare the count with that of the same seeds before the change.")
	}
	var seeds []string
	for _, r := range s.Failed {
		seeds = append(seeds, fmt.Sprint(r.Seed))
	}
	more := ""
	if s.Violations > len(s.Failed) {
		more = ", …"
	}
	return cli.Fail(cli.No, fmt.Errorf("%d of %d runs violated a guarantee: seeds %s%s", s.Violations, s.Seeds,
		strings.Join(seeds, ", "), more),
		traceHint("", s.Failed[0].Seed, s.Failed[0].Violations[0]))
}

// collectLess lets the heap grow by 400 % between two garbage collections, until the result is
// called. Most memory of a simulation is in use until its end, and this saves 20 % of the time.
func collectLess() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	was := debug.SetGCPercent(400)
	return func() { debug.SetGCPercent(was) }
}

func nothingChecked() error {
	return cli.Fail(cli.Unavailable, errors.New("interrupted before the first run: nothing was checked"), "")
}

func writeJSON(file string, s report.Sweep) error {
	f, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	err = output.Write(f, output.JSON, s, nil)
	return errors.Join(err, f.Close())
}

// progress prints the progress of a long command: on one line of a terminal, otherwise as a new line every
// 10 seconds.
type progress struct {
	out      io.Writer
	terminal bool
	began    time.Time
	printed  time.Time // when the last line was printed
	width    int       // of the line on the terminal
	options  sweepOptions
}

const (
	terminalInterval = 200 * time.Millisecond
	logInterval      = 10 * time.Second
)

// done is called after each run, one call at a time.
func (p *progress) done(runs int, hours float64) {
	p.show(func() string { return p.options.status(runs, hours, time.Since(p.began)) })
}

// show prints a line if it is time for one.
func (p *progress) show(status func() string) {
	now := time.Now()
	interval := logInterval
	if p.terminal {
		interval = terminalInterval
	}
	if p.printed.IsZero() {
		p.printed = p.began
	}
	if now.Sub(p.printed) < interval {
		return
	}
	p.printed = now
	line := status()
	if !p.terminal {
		fmt.Fprintln(p.out, line)
		return
	}
	fmt.Fprintf(p.out, "\r%-*s", p.width, line)
	p.width = max(p.width, len(line))
}

// clear removes the line from the terminal.
func (p *progress) clear() {
	if p.width > 0 {
		fmt.Fprintf(p.out, "\r%-*s\r", p.width, "")
	}
}

// status returns the progress of a sweep and an estimate of when it ends. It ends after all runs, or
// after o.length if that comes first.
func (o sweepOptions) status(runs int, hours float64, took time.Duration) string {
	rate := float64(runs) / took.Seconds()
	text := fmt.Sprintf("%d runs", runs)
	left := time.Duration(math.MaxInt64)
	if o.seeds < math.MaxInt {
		text = fmt.Sprintf("%d of %d runs", runs, o.seeds)
		left = time.Duration(float64(o.seeds-uint64(runs)) / rate * float64(time.Second))
	}
	if o.length > 0 {
		left = min(left, o.length-took)
	}
	text += fmt.Sprintf(", %.0f per second", rate)
	if hours > 0 {
		text += fmt.Sprintf(", %.0f simulated hours", hours)
	}
	return text + fmt.Sprintf(", about %v left", max(left, 0).Round(time.Second))
}
