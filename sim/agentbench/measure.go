package agentbench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/sim/agentbench/internal/load"
)

// usage is what a system has used.
type usage struct {
	server       time.Duration
	redis        work
	coordinators time.Duration // in jobs only
}

// usage returns what the system has used so far.
func (s *system) usage() (u usage, err error) {
	if u.server, err = CPUTime(s.server.cmd.Process.Pid); err != nil {
		return u, err
	}
	u.redis, err = s.redis.work()
	return u, err
}

func (u usage) since(before usage) usage {
	u.server -= before.server
	u.coordinators -= before.coordinators
	u.redis.cpu -= before.redis.cpu
	u.redis.calls -= before.redis.calls
	u.redis.commands -= before.redis.commands
	return u
}

// measure puts the load of a plan on the system, after a short warm-up with other draws.
func (s *system) measure(ctx context.Context, w Workload, plan load.Plan) (Result, error) {
	client, warmUp := s.clients[w.route], plan
	warmUp.Time, warmUp.Seed = plan.Time/5, ^plan.Seed
	if _, err := load.Run(ctx, client, warmUp); err != nil {
		return Result{}, err
	}
	before, err := s.usage()
	if err != nil {
		return Result{}, err
	}
	var pings pinger
	if plan.Rate > 0 && len(s.redis) > 0 {
		pings.start(s.redis[0].Addr())
	}
	began := time.Now()
	got, err := load.Run(ctx, client, plan)
	took := time.Since(began)
	trip, pingErr := pings.stop()
	if err := errors.Join(err, pingErr); err != nil {
		return Result{}, err
	}
	after, err := s.usage()
	if err != nil {
		return Result{}, err
	}
	used := after.since(before)
	if err := errors.Join(checkAnswers(s.name, w, got), checkUsage(s.name, w, used), checkDecisions(ctx, s.server.admin)); err != nil {
		return Result{}, fmt.Errorf("%w, so the results are invalid", err)
	}
	n := float64(len(got.Took))
	us := func(t time.Duration) float64 { return t.Seconds() * 1e6 / n }
	ms := func(t time.Duration) float64 { return t.Seconds() * 1e3 }
	return Result{
		Workload: w.Name, Concurrency: plan.Callers, System: s.name,
		PerSecond: n / took.Seconds(), ServerUS: us(used.server), RedisUS: us(used.redis.cpu),
		P50MS: ms(got.Took.At(0.5)), P99MS: ms(got.Took.At(0.99)), RoundTripP99MS: ms(trip),
		Calls: float64(used.redis.calls) / n, Commands: float64(used.redis.commands) / n,
	}, nil
}
