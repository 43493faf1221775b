package agentbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// flood is a job that overloads one server. Nobody in it is over their limit, so each denial is wrong.
type flood struct {
	name        string
	limits      limits
	enforcement string
	// timeout is that of its open loops.
	timeout time.Duration
}

var floods = []flood{
	{"flood of addresses", smallRate, localFirst, floodTimeout},
	{"flood of customers", rateAndBudget, localFirst, floodTimeout},
	{"flood of strict customers", rateAndBudget, strict, floodTimeout},
	{"flood of customers at 20 ms", rateAndBudget, localFirst, envoyTimeout},
}

const (
	floodTimeout = time.Second
	// envoyTimeout is the default of Envoy's rate limit filter.
	envoyTimeout = 20 * time.Millisecond
	// capacityCallers is the size of the closed loop that finds the capacity.
	capacityCallers = 200
)

// FloodResult is one system at one offered load.
type FloodResult struct {
	Flood  string `json:"flood"`
	System string `json:"system"`
	// Load is a multiple of the capacity of the flood's first system.
	Load float64 `json:"load"`
	// These are checks a second.
	Offered  float64 `json:"offered_per_s"`
	Decided  float64 `json:"decided_per_s"`
	Refused  float64 `json:"refused_per_s"`
	TimedOut float64 `json:"timed_out_per_s"`

	WrongDenials int `json:"wrong_denials"`
	WithoutRedis int `json:"without_redis"`
	// PeakMB is the most resident memory of the server, at this load or a lower one.
	PeakMB int `json:"peak_mb"`
}

// RunFloods measures the floods among cfg.Jobs, which RunJobs leaves out. Each load is measured once, without a
// profile, and all systems get the same loads.
func RunFloods(ctx context.Context, cfg JobConfig) (results []FloodResult, err error) {
	for _, f := range floods {
		b := floodBench{flood: f, cfg: cfg}
		for _, name := range []string{Quorate, Peer} {
			if !slices.Contains(cfg.Jobs, f.name) || !cfg.measures(name) {
				continue
			}
			if cfg.Progress != nil {
				cfg.Progress(f.name + ", " + name)
			}
			if err := b.run(ctx, name, b.measureLoads); err != nil {
				return nil, fmt.Errorf("measure %s with %s: %w", f.name, name, err)
			}
		}
		results = append(results, b.rows...)
	}
	return results, nil
}

// floodBench is the run of one flood.
type floodBench struct {
	flood
	cfg      JobConfig
	capacity float64 // of the first system
	seed     uint64
	rows     []FloodResult
}

// run starts a system, warms it up, finds the capacity unless that is known, and calls measure.
func (b *floodBench) run(
	ctx context.Context, name string, measure func(context.Context, *deployment) error,
) (err error) {
	core, err := reserveCore()
	if err != nil {
		return err
	}
	d := &deployment{setup: setup{system: name, enforcement: b.enforcement, localCustomers: b.enforcement == localFirst}}
	defer func() { err = errors.Join(err, d.stop(), core.release()) }()
	if err := d.startFlooded(ctx, programs{peer: b.cfg.Peer, binaries: b.cfg.Binaries}, core); err != nil {
		return err
	}
	if _, err := b.send(ctx, d, 0, min(b.cfg.WarmUp, b.cfg.Time)); err != nil {
		return err
	}
	if b.capacity == 0 {
		fates, err := b.send(ctx, d, 0, b.cfg.Time)
		if err != nil {
			return err
		}
		b.capacity = float64(max(1, fates.Decided())) / b.cfg.Time.Seconds()
	}
	return measure(ctx, d)
}

// measureLoads adds the rows of one system.
func (b *floodBench) measureLoads(ctx context.Context, d *deployment) error {
	for _, times := range []float64{0.5, 1, 2} {
		row, err := b.measure(ctx, d, times)
		if err != nil {
			return err
		}
		b.rows = append(b.rows, row)
	}
	return nil
}

// startFlooded is start for one region whose server has a core to itself.
func (d *deployment) startFlooded(ctx context.Context, p programs, core *reservedCore) (err error) {
	s := &system{name: d.system, region: centre, floodedOn: core}
	d.servers = systems{s}
	if d.system == Quorate {
		if err := d.startCoordinators(ctx, p.binaries, []string{centre}); err != nil {
			return err
		}
		if s.coordinators, err = d.coordinatorsOf(centre); err != nil {
			return err
		}
	}
	return s.start(ctx, p)
}

// send makes a closed loop if rate is 0.
func (b *floodBench) send(ctx context.Context, d *deployment, rate float64, span time.Duration) (load.Fates, error) {
	return b.next(d, rate, span).Run(ctx)
}

// next returns a flood with new draws.
func (b *floodBench) next(d *deployment, rate float64, span time.Duration) load.Flood {
	b.seed++
	f := load.Flood{
		Addr: d.servers[0].server.grpc, Rate: rate, InFlight: capacityCallers, Time: span, Timeout: floodTimeout,
		Draw: newAddress, Seed: b.seed,
	}
	if rate > 0 {
		f.Timeout = b.timeout
	}
	if b.limits != smallRate {
		f.Draw = func(r *rand.Rand) load.Request { return b.limits.request(d.system, r.IntN(max(1, b.cfg.Customers))) }
	}
	return f
}

func (b *floodBench) measure(ctx context.Context, d *deployment, times float64) (FloodResult, error) {
	before, beforeErr := d.fallbacks(ctx)
	fates, sendErr := b.send(ctx, d, times*b.capacity, b.cfg.Time)
	after, afterErr := d.fallbacks(ctx)
	peak, peakErr := peakMB(d.servers[0].server.cmd.Process.Pid)
	perSecond := func(n int) float64 { return float64(n) / b.cfg.Time.Seconds() }
	return FloodResult{
		Flood:        b.name,
		System:       d.system,
		Load:         times,
		Offered:      perSecond(fates.Sent()),
		Decided:      perSecond(fates.Decided()),
		Refused:      perSecond(fates.Refused),
		TimedOut:     perSecond(fates.TimedOut),
		WrongDenials: fates.Denied,
		WithoutRedis: after.withoutRedis - before.withoutRedis,
		PeakMB:       peak,
	}, errors.Join(beforeErr, sendErr, afterErr, peakErr)
}

func peakMB(pid int) (int, error) {
	kB, err := statusField(fmt.Sprintf("/proc/%d/status", pid), "VmHWM")
	return kB >> 10, err
}

const floodLegend = `
A flood goes to one server with a core to itself, over gRPC in an open loop. Redis, coordinators and the load share the
other cores. The load is a multiple of what the first system decides for 200 callers in a closed loop. Unless the name
says otherwise, the timeout is 1 s, and limits are local_first. Nobody is over theirs. Each row is a single run.
`

const floodColumns = "\toffered/s\tdecided/s\trefused/s\ttimed out/s\twrong denials\twithout Redis\tpeak MB\t\n"

// writeFloods draws the rows of the floods. w aligns the columns.
func writeFloods(w io.Writer, rows []FloodResult) {
	for i, x := range rows {
		if i == 0 {
			fmt.Fprint(w, floodLegend)
		}
		if i == 0 || x.Flood != rows[i-1].Flood {
			fmt.Fprintf(w, "\n%s:\n%s", x.Flood, floodColumns)
		}
		fmt.Fprintf(w, "%s at %gx\t%.0f\t%.0f\t%.0f\t%.0f\t%d\t%d\t%d\t\n",
			x.System, x.Load, x.Offered, x.Decided, x.Refused, x.TimedOut, x.WrongDenials, x.WithoutRedis, x.PeakMB)
	}
}
