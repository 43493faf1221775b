package agentbench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/sim/agentbench/internal/load"
)

// Config says what to measure.
type Config struct {
	Workloads   []Workload
	Concurrency []int
	Rounds      int
	Time        time.Duration // for one measurement
	// Systems, if set, are the only ones that are measured: some of Systems, and Peer.
	Systems []string
	// FullLoadOnly leaves out the measurements at half and at a tenth of the best rate.
	FullLoadOnly bool
	// Abridged measures only the hot key and the 10k keys in full. Other workloads get the median of
	// Concurrency and fewer systems, and some only full load.
	Abridged bool
	// Peer, if set, is the shell command of another RLS server that is measured, too: see
	// startPeer. It must know the domain and the descriptors of Rules.
	Peer string
	// Binaries, if set, is a directory with quorate-agent and quorate-coordinator. They run in the place of this
	// program's own, except in Empty and Each. Profile must then be empty.
	Binaries string
	// Profile, if set, is the file for a CPU profile of the agent that is last in the first
	// workload's rows: Quorate, unless Systems leaves it out.
	Profile string
	// Progress, if set, is called before each measurement.
	Progress func(done, all int, what string)
	// PeerLeftOut, if set, is called for each workload that the peer does not serve.
	PeerLeftOut func(workload, why string)
}

// Result is one system under one workload.
type Result struct {
	Workload    string `json:"workload"`
	Concurrency int    `json:"concurrency"`
	System      string `json:"system"`
	// Pace is the fraction of the system's own best rate at which requests came, in an open loop. With
	// 0, each caller sends the next request when it has its answer.
	Pace float64 `json:"pace,omitempty"`
	// HalfLoad is true if Pace is one half.
	HalfLoad bool `json:"half_load"`

	PerSecond float64 `json:"decisions_per_s"`
	ServerUS  float64 `json:"server_cpu_us"` // CPU time of a decision
	RedisUS   float64 `json:"redis_cpu_us"`
	P50MS     float64 `json:"p50_ms"`
	P99MS     float64 `json:"p99_ms"`
	// Calls is the number of script calls for each decision. Commands is the number of all Redis
	// commands, including those in scripts.
	Calls    float64 `json:"redis_calls"`
	Commands float64 `json:"redis_commands"`
	// RoundTripP99MS is the duration of a PING during the measurement, with a Pace only.
	RoundTripP99MS float64 `json:"redis_round_trip_p99_ms,omitempty"`
	// ToPeer is PerCPUSecond divided by that of the peer, 0 without one. It is the median of the
	// rounds' ratios, because the two measurements of a round see much the same machine.
	ToPeer float64 `json:"per_cpu_to_peer,omitempty"`
}

// PerCPUSecond returns how many decisions a second of CPU time is enough for, of server and Redis
// together.
func (r Result) PerCPUSecond() float64 { return 1e6 / (r.ServerUS + r.RedisUS) }

// Run measures everything and returns the medians.
func Run(ctx context.Context, cfg Config) (results []Result, err error) {
	if cfg.Profile != "" && cfg.Binaries != "" {
		return nil, errors.New("write profile: workloads can only profile the built-in agent, not external binaries")
	}
	var plan []rows
	for _, w := range cfg.Workloads {
		plan = append(plan, cfg.rows(w))
	}
	b := bench{cfg: cfg}
	if b.systems, err = systemsOf(plan, cfg.Profile); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, b.systems.stop()) }()
	if err := b.systems.start(ctx, programs{peer: cfg.Peer, binaries: cfg.Binaries}); err != nil {
		return nil, err
	}
	for i := range plan {
		b.leaveOutPeer(&plan[i])
		b.all += cfg.Rounds * plan[i].count()
	}
	rounds := make([][]Result, cfg.Rounds) // all have the same rows
	for i := range rounds {
		for _, r := range plan {
			measured, err := b.round(ctx, r)
			if err != nil {
				return nil, err
			}
			rounds[i] = append(rounds[i], measured...)
		}
	}
	return medians(rounds), checkBooked(ctx, b.systems)
}

// bench is a run.
type bench struct {
	cfg       Config
	systems   systems
	done, all int // measurements
}

// leaveOutPeer takes the peer out of rows that it does not serve.
func (b *bench) leaveOutPeer(r *rows) {
	i := slices.Index(r.systems, Peer)
	if i < 0 {
		return
	}
	peer := b.systems.find(Peer, r.layout)
	if peer.clients[r.route] != nil {
		return
	}
	r.systems = slices.Delete(r.systems, i, i+1)
	why := "it does not listen on $HTTP_PORT"
	if peer.server == nil {
		why = "it does not start with REDIS_TYPE=cluster"
	}
	if b.cfg.PeerLeftOut != nil {
		b.cfg.PeerLeftOut(r.Name, why)
	}
}

// round measures each of the rows once.
func (b *bench) round(ctx context.Context, r rows) (results []Result, err error) {
	best := make(map[string]float64)
	for _, callers := range r.callers {
		block, err := b.block(ctx, r, callers, 0, nil)
		if err != nil {
			return nil, err
		}
		for _, x := range block {
			best[x.System] = max(best[x.System], x.PerSecond)
		}
		results = append(results, block...)
	}
	for _, pace := range r.paces {
		block, err := b.block(ctx, r, slices.Max(r.callers), pace, best)
		if err != nil {
			return nil, err
		}
		results = append(results, block...)
	}
	return results, nil
}

// block measures the systems one after the other under one load, and compares them with the peer.
// With a pace, each gets that fraction of its best rate.
func (b *bench) block(ctx context.Context, r rows, callers int, pace float64, best map[string]float64) (block []Result, err error) {
	// All systems get the same draws, and no other block does: a repetition would find rare keys in the caches.
	plan := load.Plan{Callers: callers, Time: b.cfg.Time, Draw: r.draw, Seed: uint64(b.done)}
	for _, name := range r.systems {
		if b.cfg.Progress != nil {
			b.cfg.Progress(b.done, b.all, title(Result{Workload: r.Name, Concurrency: callers, Pace: pace})+", "+name)
		}
		plan.Rate = pace * best[name]
		x, err := b.systems.find(name, r.layout).measure(ctx, r.Workload, plan)
		if err != nil {
			return nil, fmt.Errorf("measure %s with %s: %w", name, r.Name, err)
		}
		x.Pace, x.HalfLoad = pace, pace == half
		block = append(block, x)
		b.done++
	}
	compareWithPeer(block)
	return block, nil
}

func compareWithPeer(block []Result) {
	if peer := slices.IndexFunc(block, func(x Result) bool { return x.System == Peer }); peer >= 0 {
		for i := range block {
			block[i].ToPeer = block[i].PerCPUSecond() / block[peer].PerCPUSecond()
		}
	}
}

// medians returns the median of each row over the rounds.
func medians(rounds [][]Result) (results []Result) {
	if len(rounds) == 0 {
		return nil
	}
	for row := range rounds[0] {
		var runs []Result
		for _, round := range rounds {
			runs = append(runs, round[row])
		}
		results = append(results, median(runs))
	}
	return results
}

// median returns the median of every figure.
func median(runs []Result) Result {
	r := runs[0]
	of := func(f func(*Result) *float64) {
		var v []float64
		for i := range runs {
			v = append(v, *f(&runs[i]))
		}
		*f(&r) = middle(v)
	}
	of(func(r *Result) *float64 { return &r.PerSecond })
	of(func(r *Result) *float64 { return &r.ServerUS })
	of(func(r *Result) *float64 { return &r.RedisUS })
	of(func(r *Result) *float64 { return &r.P50MS })
	of(func(r *Result) *float64 { return &r.P99MS })
	of(func(r *Result) *float64 { return &r.Calls })
	of(func(r *Result) *float64 { return &r.Commands })
	of(func(r *Result) *float64 { return &r.RoundTripP99MS })
	of(func(r *Result) *float64 { return &r.ToPeer })
	return r
}
