package agentbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// traceFloodLoad is the offered load, as a multiple of the server's own capacity.
const traceFloodLoad = 3

// TraceFloodResult is what trace ids cost one overloaded server. Its figures are medians over the rounds.
type TraceFloodResult struct {
	System  string  `json:"system"`
	Offered float64 `json:"offered_per_s"`
	// Plain and Traced are the checks that were admitted in time, for each second of the server's CPU time.
	Plain  float64 `json:"plain_per_cpu_s"`
	Traced float64 `json:"traced_per_cpu_s"`
	// Ratio is Traced divided by Plain, round by round. It is 0 if some round has admitted no plain check.
	Ratio float64 `json:"ratio"`
}

// RunTraceFloods measures the flood with trace ids, if it is among cfg.Jobs. Floods with and without ids take turns.
// The systems do not, because each needs the reserved core for itself.
func RunTraceFloods(ctx context.Context, cfg JobConfig) (results []TraceFloodResult, err error) {
	for _, mode := range modes {
		if !slices.Contains(cfg.Jobs, traceFloodJob) || !cfg.measures(mode.system) {
			continue
		}
		if cfg.Rounds < 1 {
			return nil, errors.New("a flood with trace ids needs at least one round")
		}
		result := TraceFloodResult{System: mode.name}
		if mode.system == Peer {
			result.System = Peer // there is one region
		}
		if cfg.Progress != nil {
			cfg.Progress(traceFloodJob + ", " + result.System)
		}
		b := floodBench{flood: flood{traceFloodJob, smallRate, mode.enforcement, floodTimeout}, cfg: cfg}
		measure := func(ctx context.Context, d *deployment) error { return b.measureTraceIDs(ctx, d, &result) }
		if err := b.run(ctx, mode.system, measure); err != nil {
			return nil, fmt.Errorf("measure %s with %s: %w", traceFloodJob, result.System, err)
		}
		results = append(results, result)
	}
	return results, nil
}

func (b *floodBench) measureTraceIDs(ctx context.Context, d *deployment, result *TraceFloodResult) error {
	const plain, traced = 0, 1
	var goodputs [2][]float64
	var ratios []float64
	for round := range b.cfg.Rounds {
		for _, kind := range turns(len(goodputs), round) {
			goodput, err := b.goodput(ctx, d, kind == traced)
			if err != nil {
				return err
			}
			goodputs[kind] = append(goodputs[kind], goodput)
		}
		ratios = append(ratios, goodputs[traced][round]/goodputs[plain][round])
	}
	result.Offered = traceFloodLoad * b.capacity
	result.Plain = middle(goodputs[plain])
	result.Traced = middle(goodputs[traced])
	if slices.Min(goodputs[plain]) > 0 {
		result.Ratio = middle(ratios)
	}
	return nil
}

// goodput sends one flood, and returns the admitted checks for each second of the server's CPU time.
func (b *floodBench) goodput(ctx context.Context, d *deployment, traced bool) (float64, error) {
	pid := d.servers[0].server.cmd.Process.Pid
	f := b.next(d, traceFloodLoad*b.capacity, b.cfg.Time)
	f.Traced = traced
	before, beforeErr := CPUTime(pid)
	fates, sendErr := f.Run(ctx)
	after, afterErr := cpuTimeAtRest(ctx, pid)
	return float64(fates.Admitted) / (after - before).Seconds(), errors.Join(beforeErr, sendErr, afterErr)
}

// cpuTimeAtRest returns the CPU time of a server once it has worked off its backlog, which must not burden the next
// flood.
func cpuTimeAtRest(ctx context.Context, pid int) (time.Duration, error) {
	const step = 200 * time.Millisecond
	ctx, cancel := context.WithTimeoutCause(ctx, time.Minute, errors.New("the server is still busy after a minute"))
	defer cancel()
	for {
		before, beforeErr := CPUTime(pid)
		pauseErr := pause(ctx, step)
		after, afterErr := CPUTime(pid)
		if err := errors.Join(beforeErr, pauseErr, afterErr); err != nil || after-before < step/5 {
			return after, err
		}
	}
}

const traceFloodHead = `
One server with a core to itself gets new addresses at three times its own capacity, with a timeout of 1 s. The figures
are the checks that it admits in time for each second of its CPU time, without and with a trace id on each.

` + traceFloodJob + ":\n\toffered/s\twithout\twith\tratio\t\n"

// writeTraceFloods draws a row for each system. w aligns the columns.
func writeTraceFloods(w io.Writer, rows []TraceFloodResult) {
	if len(rows) > 0 {
		fmt.Fprint(w, traceFloodHead)
	}
	for _, x := range rows {
		fmt.Fprintf(w, "%s\t%.0f\t%.0f\t%.0f\t%s\t\n", x.System, x.Offered, x.Plain, x.Traced, ifMeasured(x.Ratio))
	}
}
