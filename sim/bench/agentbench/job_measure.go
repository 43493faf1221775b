package agentbench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

const (
	// bookingLag is longer than a charge waits to be booked, as long as booking keeps up.
	bookingLag = 1200 * time.Millisecond
	// bookingGap is longer than the time between two bookings while they catch up.
	bookingGap = 250 * time.Millisecond
)

// warmUp lets each customer make one request in each region that gets load, but for no longer than limit. A round sends
// a customer to any of them, and their first request in a region costs more than later ones.
func (d *deployment) warmUp(ctx context.Context, j job, limit time.Duration) error {
	nth := func(n int) load.Request { return j.limits.request(d.system, n) }
	end := time.Now().Add(limit)
	warm := j.keys
	for _, region := range d.loadedRegions() {
		asked, err := load.Once(ctx, region, max(1, j.callers), j.keys, time.Until(end), nth)
		if err != nil {
			return err
		}
		warm = min(warm, asked)
	}
	d.warm[j.limits] = warm
	return d.settle(ctx)
}

// loadedRegions returns a client for each Redis that Ask reaches.
func (d *deployment) loadedRegions() (all []load.Client) {
	if d.far || d.agents > 0 {
		return []load.Client{d}
	}
	for _, s := range d.servers {
		all = append(all, s.client)
	}
	return all
}

// settle waits until the coordinators have booked all requests.
func (d *deployment) settle(ctx context.Context) error {
	if d.world == nil {
		return nil
	}
	last := -1.0
	for wait := bookingLag; ; wait = bookingGap {
		if err := pause(ctx, wait); err != nil {
			return err
		}
		now, err := d.books(ctx)
		if err != nil || now.booked == last {
			return err
		}
		last = now.booked
	}
}

// measure makes one round.
//
// Work that a system puts off must count. At full load booking can fall behind, so the CPU time is that from the first
// request until all is booked. At a low rate that wait would add much idle time. There the load begins earlier, so that
// the round books as much of earlier requests as it leaves of its own.
func (d *deployment) measure(ctx context.Context, plan load.Plan) (JobRound, error) {
	if plan.Callers == 0 {
		return d.measureIdle(ctx, plan.Time)
	}
	paced := plan.Rate > 0
	if paced {
		if err := d.leadIn(ctx, plan); err != nil {
			return JobRound{}, err
		}
	}
	// Counters are read outside of the CPU times, because serving them takes CPU.
	booksBefore, booksErr := d.books(ctx)
	fallbacksBefore, fallbacksErr := d.fallbacks(ctx)
	before, usageErr := d.usage()
	if err := errors.Join(booksErr, fallbacksErr, usageErr); err != nil {
		return JobRound{}, err
	}
	began := time.Now()
	got, overLimit, err := d.run(ctx, plan)
	if err != nil {
		return JobRound{}, err
	}
	took := time.Since(began)
	after, usageErr := d.usage()
	books, booksErr := d.books(ctx)
	if err := errors.Join(usageErr, booksErr); err != nil {
		return JobRound{}, err
	}
	if !paced {
		if err := d.settle(ctx); err != nil {
			return JobRound{}, err
		}
		after, usageErr = d.usage()
	}
	fallbacks, fallbacksErr := d.fallbacks(ctx)
	if err := errors.Join(usageErr, fallbacksErr); err != nil {
		return JobRound{}, err
	}
	used := after.since(before)
	if err := checkUsage(d.system, used); err != nil {
		return JobRound{}, err
	}
	n := float64(len(got.Took))
	us := func(t time.Duration) float64 { return t.Seconds() * 1e6 / n }
	return JobRound{
		JobFigures: JobFigures{
			PerSecond:      n / took.Seconds(),
			AllUS:          us(used.server + used.redis.cpu + used.coordinators),
			ServersUS:      us(used.server),
			RedisUS:        us(used.redis.cpu),
			CoordinatorsUS: us(used.coordinators),
			RaftEntries:    (books.committed - booksBefore.committed) / took.Seconds(),
			Calls:          float64(used.redis.calls) / n,
			Commands:       float64(used.redis.commands) / n,
			P50MS:          got.Took.At(0.5).Seconds() * 1e3,
			P99MS:          got.Took.At(0.99).Seconds() * 1e3,
			P999MS:         got.Took.At(0.999).Seconds() * 1e3,
		},
		Requests:     len(got.Took),
		Denied:       got.Count[load.Denied] - overLimit,
		OverLimit:    overLimit,
		Unlimited:    got.Count[load.Unlimited],
		WithoutRedis: fallbacks.withoutRedis - fallbacksBefore.withoutRedis,
		Unbounded:    fallbacks.unbounded - fallbacksBefore.unbounded,
		Far:          d.far,
		Waited:       d.waited(got.Took),
	}, nil
}

// measureIdle makes one round without requests.
func (d *deployment) measureIdle(ctx context.Context, span time.Duration) (JobRound, error) {
	began := time.Now()
	before, usageErr := d.usage()
	wakeUpsBefore, wakeUpsErr := d.wakeUps()
	if err := errors.Join(usageErr, wakeUpsErr); err != nil {
		return JobRound{}, err
	}
	if err := pause(ctx, span); err != nil {
		return JobRound{}, err
	}
	took := time.Since(began)
	after, usageErr := d.usage()
	wakeUps, wakeUpsErr := d.wakeUps()
	if err := errors.Join(usageErr, wakeUpsErr); err != nil {
		return JobRound{}, err
	}
	used := after.since(before)
	return JobRound{JobFigures: JobFigures{
		IdleCores:   (used.server + used.redis.cpu).Seconds() / took.Seconds(),
		IdleWakeUps: (wakeUps - wakeUpsBefore) / took.Seconds(),
		IdleCalls:   float64(used.redis.calls) / took.Seconds(),
	}}, nil
}

// leadIn puts the load of a plan on the deployment, with other draws, until booking has begun.
func (d *deployment) leadIn(ctx context.Context, plan load.Plan) error {
	plan.Seed = ^plan.Seed
	plan.Time = bookingLag
	if d.world == nil {
		plan.Time = bookingGap
	}
	_, err := load.Run(ctx, d, plan)
	return err
}

// usage returns what all processes have used so far.
func (d *deployment) usage() (all usage, err error) {
	if all.redis, err = d.redis.work(); err != nil {
		return all, err
	}
	for _, s := range d.servers {
		u, err := s.usage()
		if err != nil {
			return all, err
		}
		all.server += u.server
		all.redis.cpu += u.redis.cpu
		all.redis.calls += u.redis.calls
		all.redis.commands += u.redis.commands
	}
	if d.world == nil {
		return all, nil
	}
	for _, c := range d.world.Coordinators() {
		cpu, err := CPUTime(c.PID())
		if err != nil {
			return all, errors.Join(err, d.world.Died())
		}
		all.coordinators += cpu
	}
	return all, nil
}

// books are counters of the coordinators. They never fall, also when the leader changes.
type books struct {
	committed float64 // Raft entries
	booked    float64 // entries of budgets, summed over the nodes
}

func (d *deployment) books(ctx context.Context) (b books, err error) {
	if d.world == nil {
		return b, nil
	}
	for _, c := range d.world.Coordinators() {
		text, err := metrics(ctx, c.AdminAddr())
		if err != nil {
			return b, errors.Join(err, d.world.Died())
		}
		b.committed = max(b.committed, sum(text, "quorate_raft_commit_index", ""))
		b.booked += sum(text, "quorate_budget_entries_booked_total", "")
	}
	if b.committed == 0 {
		return b, errors.New("no coordinator has the metric quorate_raft_commit_index")
	}
	return b, nil
}

// fallbacks are the decisions that agents have made by a policy for failures. Replies do not show them.
type fallbacks struct{ withoutRedis, unbounded int }

func (d *deployment) fallbacks(ctx context.Context) (f fallbacks, err error) {
	for _, s := range d.servers {
		if s.server.admin == "" {
			continue
		}
		text, err := metrics(ctx, s.server.admin)
		if err != nil {
			return f, err
		}
		f.count(text)
	}
	return f, nil
}

// count adds those in the metrics of an agent.
func (f *fallbacks) count(text string) {
	f.withoutRedis += int(sum(text, "quorate_decisions_total", fmt.Sprintf("reason=%q", enforce.StoreDegraded)))
	f.unbounded += int(sum(text, "quorate_unbounded_admissions_total", ""))
}

// pause waits for d, unless ctx ends first.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
