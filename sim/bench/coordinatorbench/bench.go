package coordinatorbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/bench/agentbench"
	"github.com/quorate/quorate/sim/live"
)

// Config says what to measure.
type Config struct {
	// Keys is the number of busy keys of a rate. With 0, rates are not measured.
	Keys int
	// Budgets, if set, are measured after the rates, in a cluster of their own.
	Budgets *BudgetConfig
	// Customers, if set, are measured last, in a cluster of their own.
	Customers *CustomerConfig
	// Time is how long a phase without changes takes, and how long the other phases of rates may take at most.
	Time time.Duration
	// Progress, if set, is called when something begins.
	Progress func(what string)
}

// Phase is what was measured in one phase.
type Phase struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	// Reports is how many keys a second the regions report, and Changes how many assignments they apply.
	Reports   float64 `json:"key_reports_per_s"`
	Changes   float64 `json:"lease_changes_per_s"`
	LeaderCPU float64 `json:"leader_cpu_s"`
	// Leased is the part of the keys that have got a lease in this phase.
	Leased float64 `json:"leased"`
	// CommitMS is the average time from proposing a log entry until it is applied, and PerCommit the
	// average number of operations in an entry.
	CommitMS  float64 `json:"commit_ms"`
	PerCommit float64 `json:"operations_per_commit"`
}

// Result is what was measured.
type Result struct {
	Keys   int     `json:"keys"`
	Phases []Phase `json:"phases"`
	// Bytes of the heap for each account.
	LeaderBytes   float64 `json:"leader_bytes_per_account"`
	FollowerBytes float64 `json:"follower_bytes_per_account"`

	Budgets   *BudgetResult   `json:"budgets,omitempty"`
	Customers *CustomerResult `json:"customers,omitempty"`
}

// names are the regions.
var names = []string{"ap", "eu", "us"}

// bench is a running benchmark.
type bench struct {
	Config
	world   *live.World
	leader  *live.Coordinator
	regions []*region
}

// Run measures everything.
func Run(ctx context.Context, cfg Config) (result Result, err error) {
	if cfg.Keys > 0 {
		result, err = runRates(ctx, cfg)
	}
	if cfg.Budgets != nil && err == nil {
		result.Budgets, err = runBudgets(ctx, cfg)
	}
	if cfg.Customers != nil && err == nil {
		result.Customers, err = runCustomers(ctx, cfg)
	}
	return result, err
}

// startWorld starts the coordinators, with regions that the caller plays.
func startWorld(ctx context.Context, rules string) (*live.World, error) {
	options := live.Options{Rules: rules}
	for _, name := range names {
		options.Regions = append(options.Regions, live.RegionSpec{Name: name, Store: live.StoreNone})
	}
	return live.Start(ctx, options)
}

func runRates(ctx context.Context, cfg Config) (result Result, err error) {
	b := &bench{Config: cfg}
	if b.world, err = startWorld(ctx, Rules); err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, b.world.Close()) }()
	if b.leader, err = b.world.AwaitLeader(ctx); err != nil {
		return result, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel(nil)
	busy := make(chan struct{})
	if err := b.connect(ctx); err != nil {
		return result, err
	}
	for _, r := range b.regions {
		running.Go(func() {
			if err := r.run(ctx, busy); err != nil {
				cancel(err)
			}
		})
	}
	return b.measure(ctx, busy)
}

// connect connects the regions.
func (b *bench) connect(ctx context.Context) error {
	keys, err := keysOf(b.Keys)
	if err != nil {
		return err
	}
	for i, name := range names {
		r := newRegion(name, i, keys)
		if err := r.connect(ctx, b.leader.GRPCAddr()); err != nil {
			return err
		}
		b.regions = append(b.regions, r)
	}
	return nil
}

// measure measures all phases.
func (b *bench) measure(ctx context.Context, busy chan struct{}) (result Result, err error) {
	result.Keys = b.Keys
	if err := b.await(ctx, func() (bool, error) { return b.adopted(ctx) }); err != nil {
		return result, err
	}
	before, err := b.heaps(ctx)
	if err != nil {
		return result, err
	}
	for _, p := range []struct {
		name   string
		begin  func()
		steady bool
	}{
		{"keys become busy", func() { close(busy) }, false},
		{"nothing changes", func() {}, true},
		{"requests move to another region", b.move, false},
	} {
		b.progress(p.name)
		phase, err := b.phase(ctx, p.begin, p.steady)
		if err != nil {
			return result, err
		}
		phase.Name = p.name
		result.Phases = append(result.Phases, phase)
		if !p.steady {
			continue
		}
		status, err := b.leader.Status(ctx)
		if err != nil {
			return result, err
		}
		after, err := b.heaps(ctx)
		if err != nil {
			return result, err
		}
		accounts := float64(status.GetAccounts())
		result.LeaderBytes = (after.leader - before.leader) / accounts
		result.FollowerBytes = (after.follower - before.follower) / accounts
	}
	return result, nil
}

func (b *bench) progress(phase string) {
	if b.Progress != nil {
		b.Progress(fmt.Sprintf("%s; profiles of the leader: http://%s/debug/pprof/", phase, b.leader.AdminAddr()))
	}
}

// move gives the requests of each region to the next one.
func (b *bench) move() {
	for _, r := range b.regions {
		r.home.Store((r.home.Load() + 1) % int64(len(names)))
	}
}

// adopted reports whether all regions use the rules.
func (b *bench) adopted(ctx context.Context) (bool, error) {
	answer, err := b.leader.Admin().ListRegions(ctx, &quoratev1.ListRegionsRequest{})
	if err != nil {
		return false, fmt.Errorf("list regions: %w", err)
	}
	for _, r := range answer.GetRegions() {
		if r.GetConfigConfirmed() < answer.GetConfigVersion() {
			return false, nil
		}
	}
	return true, nil
}

// await waits until done reports true.
func (b *bench) await(ctx context.Context, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// counts are sums since the start.
type counts struct {
	at                                 time.Time
	reports, changes, grown            int64
	cpu                                time.Duration
	commits, commitSeconds, operations float64
}

func (b *bench) counts(ctx context.Context) (c counts, err error) {
	text, err := b.get(ctx, b.leader, "/metrics")
	if err != nil {
		return c, err
	}
	for name, v := range map[string]*float64{
		"quorate_commit_duration_seconds_count": &c.commits, "quorate_commit_duration_seconds_sum": &c.commitSeconds,
		`quorate_operations_total{outcome="applied"}`: &c.operations,
	} {
		if *v, err = number(text, regexp.QuoteMeta(name)+` (\S+)`); err != nil {
			return c, err
		}
	}
	c.cpu, err = agentbench.CPUTime(b.leader.PID())
	c.at = time.Now()
	for _, r := range b.regions {
		c.reports += r.reports.Load()
		c.changes += r.changes.Load()
		c.grown += r.grown.Load()
	}
	return c, err
}

// phase measures from begin on until 99 % of the keys have got a lease, or for the whole time if the phase is
// steady.
func (b *bench) phase(ctx context.Context, begin func(), steady bool) (Phase, error) {
	from, err := b.counts(ctx)
	if err != nil {
		return Phase{}, err
	}
	begin()
	err = b.await(ctx, func() (bool, error) {
		var grown int64
		for _, r := range b.regions {
			grown += r.grown.Load()
		}
		return !steady && grown-from.grown > int64(b.Keys)*99/100 || time.Since(from.at) > b.Time, nil
	})
	if err != nil {
		return Phase{}, err
	}
	to, err := b.counts(ctx)
	if err != nil {
		return Phase{}, err
	}
	s, n := to.at.Sub(from.at).Seconds(), max(1, to.commits-from.commits)
	return Phase{
		Seconds: s, Reports: float64(to.reports-from.reports) / s, Changes: float64(to.changes-from.changes) / s,
		LeaderCPU: (to.cpu - from.cpu).Seconds(), Leased: float64(to.grown-from.grown) / float64(b.Keys),
		CommitMS: (to.commitSeconds - from.commitSeconds) * 1000 / n, PerCommit: (to.operations - from.operations) / n,
	}, nil
}

// heaps are the bytes in use after a garbage collection.
type heaps struct{ leader, follower float64 }

func (b *bench) heaps(ctx context.Context) (h heaps, err error) {
	for _, c := range b.world.Coordinators() {
		size, err := b.heap(ctx, c)
		if err != nil {
			return h, err
		}
		if c == b.leader {
			h.leader = size
		} else {
			h.follower = size
		}
	}
	return h, nil
}

func (b *bench) heap(ctx context.Context, c *live.Coordinator) (float64, error) {
	text, err := b.get(ctx, c, "/debug/pprof/heap?gc=1&debug=1")
	if err != nil {
		return 0, err
	}
	return number(text, `# HeapAlloc = (\d+)`)
}

// get reads a page of a node's admin port.
func (b *bench) get(ctx context.Context, c *live.Coordinator, path string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+c.AdminAddr()+path, nil)
	if err != nil {
		return "", fmt.Errorf("ask %s: %w", c.Name, err)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", fmt.Errorf("ask %s: %w", c.Name, err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return "", fmt.Errorf("ask %s: %w", c.Name, err)
	}
	return string(text), nil
}

// number returns the number that a pattern finds in a text.
func number(text, pattern string) (float64, error) {
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		return 0, fmt.Errorf("no %s in the answer of a coordinator", pattern)
	}
	return strconv.ParseFloat(found[1], 64)
}
