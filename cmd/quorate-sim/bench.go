package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator/text/shell"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/bench"
	"github.com/quorate/quorate/sim/report"
)

// benchOptions are the flags of `bench`.
type benchOptions struct {
	workloads []string
	seeds     int
	chart     string
	dir       string
	format    output.Format
}

func benchCommand() *cobra.Command {
	var o benchOptions
	c := &cobra.Command{
		Use:   "bench",
		Short: "Measure wrong denials and overshoot against other approaches",
		Long: `bench sends the same requests in virtual time to quorate and to three other designs:
each region has a fixed share of the limit (static), each region has the whole limit
(independent), and regions tell each other what they have admitted (gossip). For each
design it prints how many requests are denied that one central bucket would admit (wrong
denials), and how much is admitted beyond the limit (overshoot). All values are medians
over the seeds.

Ctrl-C stops it early and prints the finished workloads. Files are written only if all
workloads are finished.

Exit code 1 means that a guarantee was violated. A missed goal is marked, but is not a
failure.`,
		Example: `  quorate-sim bench
  quorate-sim bench --workload 'follow the sun' --workload 'flash crowd 10x' --seeds 1 -o json
  quorate-sim bench --out sim/results`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if o.seeds < 1 {
				return cli.Fail(cli.Usage, fmt.Errorf("--seeds %d: must be at least 1", o.seeds), "See quorate-sim bench --help.")
			}
			chosen, err := chooseWorkloads(o.workloads)
			if err != nil {
				return err
			}
			if o.dir != "" {
				// Find mistakes before the bench, which takes minutes.
				if err := os.MkdirAll(o.dir, 0o755); err != nil {
					return cli.Fail(cli.Usage, fmt.Errorf("write results: %w", err), "")
				}
			}
			return runBench(c, o, chosen)
		},
	}
	f := c.Flags()
	f.StringArrayVar(&o.workloads, "workload", nil, "run only the workload with this `NAME`; may be repeated")
	f.IntVar(&o.seeds, "seeds", 3, "number of seeds per workload, starting at 1")
	f.StringVar(&o.chart, "chart", "", "also write a chart of the result to `FILE`, as SVG")
	f.StringVar(&o.dir, "out", "", "also write bench.json, bench.txt and bench.svg to `DIR`")
	output.AddFlag(c, f, &o.format)
	// It fails only if the flag has a completion already.
	_ = c.RegisterFlagCompletionFunc("workload", func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
		return workloadNames(bench.Workloads()), cobra.ShellCompDirectiveNoFileComp
	})
	return c
}

func workloadNames(all []bench.Workload) (names []string) {
	for _, w := range all {
		names = append(names, w.Name)
	}
	return names
}

// chooseWorkloads returns the workloads with the names, or all workloads if there are no names. It
// does not change their order.
func chooseWorkloads(names []string) ([]bench.Workload, error) {
	all := bench.Workloads()
	known := workloadNames(all)
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, cli.Fail(cli.Usage, fmt.Errorf("unknown workload %q", name), "Available: "+strings.Join(known, "; ")+".")
		}
	}
	if len(names) == 0 {
		return all, nil
	}
	return slices.DeleteFunc(all, func(w bench.Workload) bool { return !slices.Contains(names, w.Name) }), nil
}

func runBench(c *cobra.Command, o benchOptions, chosen []bench.Workload) error {
	ctx, began := c.Context(), time.Now()
	made := report.Here(version.Commit(), began)
	all := bench.Comparison{
		Origin:  bench.Origin{Commit: made.Commit, Go: made.Go, CPU: made.CPU, Date: made.Date, Command: commandLine("bench", c.Flags()), Seeds: o.seeds},
		Results: []bench.Result{},
	}
	p := progress{
		out: c.ErrOrStderr(), terminal: logging.Terminal(c.ErrOrStderr()), began: began,
		options: sweepOptions{seeds: uint64(len(chosen) * o.seeds)},
	}
	for i, w := range chosen {
		runs, err := runWorkload(ctx, w, o.seeds, func(done int) { p.done(i*o.seeds+done, 0) })
		if errors.Is(err, context.Canceled) {
			break
		}
		if err != nil {
			p.clear()
			return err
		}
		all.Workloads = append(all.Workloads, w)
		all.Results = append(all.Results, bench.Medians(runs)...)
	}
	p.clear()
	if len(all.Workloads) == 0 {
		return cli.Fail(cli.Unavailable,
			errors.New("interrupted before the first workload finished: nothing was measured"), "")
	}
	partial := len(all.Workloads) < len(chosen)
	if partial {
		fmt.Fprintf(c.ErrOrStderr(), "stopped early, after %d of %d workloads; no file was written\n", len(all.Workloads),
			len(chosen))
	} else if err := writeBench(c.ErrOrStderr(), o, all); err != nil {
		return err
	}
	return output.Write(c.OutOrStdout(), o.format, all.Results, all.WriteTable)
}

// runWorkload measures a workload with each seed. If ctx ends, it stops after the current seed.
func runWorkload(ctx context.Context, w bench.Workload, seeds int, done func(int)) (runs [][]bench.Result, err error) {
	for n := range seeds {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		seed := uint64(n + 1)
		results, err := bench.Run(w, seed)
		if err != nil {
			err = fmt.Errorf("seed %d: %w", seed, err)
			if errors.Is(err, sim.ErrBroken) {
				return nil, cli.Fail(cli.No, err, "")
			}
			return nil, err
		}
		runs = append(runs, results)
		done(n + 1)
	}
	return runs, nil
}

// writeBench writes the files of the flags --chart and --out.
func writeBench(stderr io.Writer, o benchOptions, all bench.Comparison) error {
	type file struct {
		name  string
		write func(io.Writer) error
	}
	var files []file
	if o.chart != "" {
		files = append(files, file{o.chart, all.WriteChart})
	}
	if o.dir != "" {
		asJSON := func(w io.Writer) error { return output.Write(w, output.JSON, all.Results, nil) }
		files = append(files,
			file{filepath.Join(o.dir, "bench.json"), asJSON},
			file{filepath.Join(o.dir, "bench.txt"), all.WriteTable},
			file{filepath.Join(o.dir, "bench.svg"), all.WriteChart})
	}
	for _, f := range files {
		var b bytes.Buffer
		if err := f.write(&b); err != nil {
			return err
		}
		if err := os.WriteFile(f.name, b.Bytes(), 0o644); err != nil {
			return fmt.Errorf("write results: %w", err)
		}
	}
	if len(files) > 0 && (all.Commit == "devel" || strings.HasSuffix(all.Commit, "dirty")) {
		fmt.Fprintf(stderr, "the files record commit %s, so they are not reproducible. "+
			"Use go run -buildvcs=true in a clean tree.\n", all.Commit)
	}
	return nil
}

// commandLine returns the command that repeats the measurement from the source code. Without
// -buildvcs=true the result would not name the commit.
func commandLine(command string, flags *pflag.FlagSet) string {
	words := []string{"go run -buildvcs=true"}
	if strings.HasPrefix(command, "bench-") {
		words = append(words, "-tags simtools")
	}
	words = append(words, "./cmd/quorate-sim", command)
	flags.Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		between := " "
		if f.NoOptDefVal != "" { // such a flag would not take the next word
			between = "="
		}
		for _, v := range values {
			words = append(words, "--"+f.Name+between+shell.Join(v))
		}
	})
	return strings.Join(words, " ")
}
