// Costbench gives the leading coordinator fixed amounts of work, and prints what they cost, optionally beside another
// build of it. `make bench-coordinator` runs it. It needs Linux.
//
// Each experiment runs in a process of its own, in turns for the two builds, and fails unless the measured event has
// happened.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/sim/agentbench"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/report"
)

// options are the flags.
type options struct {
	only     string
	baseline string
	rounds   int
	// scale is the part of the full number of rules, edits and seconds that the experiments use.
	scale     float64
	edits     int
	customers int
	nodes     int
}

func (o options) scaled(n int) int { return max(1, int(float64(n)*o.scale)) }

// commit is set by the linker.
var commit = "unknown"

func main() {
	live.Main()
	var o options
	flag.StringVar(&o.only, "only", "", "run the experiments whose names match this regular expression")
	flag.StringVar(&o.baseline, "baseline", "", "path to a costbench binary built from another commit")
	flag.IntVar(&o.rounds, "rounds", 3, "number of runs of each quick experiment; the median is reported")
	flag.Float64Var(&o.scale, "scale", 1, "scale factor for rule counts and durations")
	flag.IntVar(&o.edits, "edits", 1000, "number of edits in the heap experiment")
	flag.IntVar(&o.customers, "customers", 200_000, "number of customers in the billing experiments")
	flag.IntVar(&o.nodes, "nodes", 3, "number of coordinators in the billing experiments")
	child := flag.String("child", "", "run this one experiment, and print its figures as JSON")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if *child != "" {
		err = runChild(ctx, o, *child)
	} else {
		err = runAll(ctx, o)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "costbench:", err)
		os.Exit(1)
	}
}

func runChild(ctx context.Context, o options, name string) error {
	i := slices.IndexFunc(experiments, func(e experiment) bool { return e.name == name })
	if i < 0 {
		return fmt.Errorf("unknown experiment %q", name)
	}
	figures, err := experiments[i].run(ctx, o)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(figures)
}

func runAll(ctx context.Context, o options) error {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if min(o.rounds, o.customers, o.nodes) < 1 || o.scale <= 0 || o.edits < 10 {
		return errors.New("-rounds, -customers and -nodes must be at least 1, -edits at least 10, and -scale positive")
	}
	chosen := slices.DeleteFunc(slices.Clone(experiments), func(e experiment) bool { return !only.MatchString(e.name) })
	if len(chosen) == 0 {
		return fmt.Errorf("-only %q matches no experiment; see sim/costbench/experiments.go", o.only)
	}
	if _, err := agentbench.CPUTime(os.Getpid()); err != nil {
		return err
	}
	origin := report.Here(commit, time.Now())
	fmt.Printf("commit %s, %s, %s, %s\n", origin.Commit, origin.Go, origin.CPU, origin.Date)
	fmt.Println(strings.Join(os.Args, " "))
	for _, e := range chosen {
		c, err := compare(ctx, o, e)
		if err != nil {
			return fmt.Errorf("%s: %w", e.name, err)
		}
		c.write(os.Stdout, e.name)
	}
	return nil
}
