package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"
)

// runs has the figures of each round of an experiment. All rounds have the same names, in the same order.
type runs [][]figure

func (r runs) median(row int) float64 {
	var values []float64
	for _, figures := range r {
		values = append(values, figures[row].Value)
	}
	return median(values)
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// add runs an experiment in a child process.
func (r *runs) add(ctx context.Context, program, name string) error {
	cmd := exec.CommandContext(ctx, program, slices.Concat(os.Args[1:], []string{"-child", name})...)
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it removes its files
	cmd.WaitDelay = 5 * time.Second
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("run %s: %w", program, err)
	}
	var figures []figure
	if err := json.Unmarshal(out, &figures); err != nil {
		return fmt.Errorf("read the figures of %s: %w", program, err)
	}
	*r = append(*r, figures)
	return nil
}

// comparison is one experiment in both builds. baseline can be empty.
type comparison struct{ current, baseline runs }

func compare(ctx context.Context, o options, e experiment) (c comparison, err error) {
	self, err := os.Executable()
	if err != nil {
		return c, err
	}
	if e.once {
		o.rounds = 1
	}
	for range o.rounds {
		if err := c.current.add(ctx, self, e.name); err != nil {
			return c, err
		}
		if o.baseline == "" {
			continue
		}
		if err := c.baseline.add(ctx, o.baseline, e.name); err != nil {
			return c, err
		}
		if !slices.EqualFunc(c.current[0], c.baseline[0], func(a, b figure) bool { return a.Name == b.Name }) {
			return c, fmt.Errorf("%s measures different figures; build it from the same sim/costbench", o.baseline)
		}
	}
	return c, nil
}

func (c comparison) write(w io.Writer, name string) {
	title := fmt.Sprintf("%s, runs: %d", name, len(c.current))
	fmt.Fprintf(w, "\n%-68s %10s %10s %6s\n", title, "now", "baseline", "ratio")
	for row, f := range c.current[0] {
		now := c.current.median(row)
		fmt.Fprintf(w, "  %-66s %10.2f", f.Name, now)
		if len(c.baseline) > 0 {
			before := c.baseline.median(row)
			fmt.Fprintf(w, " %10.2f %6.2f", before, now/before)
		}
		fmt.Fprintln(w)
	}
}
