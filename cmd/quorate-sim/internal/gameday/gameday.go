// Package gameday plays failures on real processes, and counts the wrong denials of each kind of limit.
//
// Three regions, 80 to 240 ms apart, have a coordinator, an agent and a Redis each, with the timing of production. All
// customers stay below their limits, so one central counter would admit every request, and every denial is wrong.
//
//	phases ──► live.World ◄── traffic of the kinds ──► Report
package gameday

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// The default and the bounds of Options.Duration.
const (
	usual    = 3 * time.Minute
	shortest = 6 * time.Second
	longest  = time.Hour
)

// Options of a game day.
type Options struct {
	// Duration is that of all phases together. Zero means three minutes. Elections and leases keep their usual times.
	Duration time.Duration
	// Seed selects when each customer begins.
	Seed uint64
	// Keep is a directory for data and logs that is not removed. Default: a temporary one.
	Keep string
	// Out gets a line when a phase begins.
	Out io.Writer
}

// ErrOptions means that a game day cannot run with these options.
var ErrOptions = errors.New("invalid game day")

// Run plays the game day. If ctx ends early, the report has the phases that have begun.
func Run(ctx context.Context, o Options) (Report, error) {
	if o.Duration == 0 {
		o.Duration = usual
	}
	if o.Duration < shortest || o.Duration > longest {
		return Report{}, fmt.Errorf("%w: duration %v is not between %v and %v", ErrOptions, o.Duration, shortest, longest)
	}
	fmt.Fprintln(o.Out, "starting 3 coordinators and 3 regions …")
	var regions []live.RegionSpec
	for _, name := range []string{lost, survivor, bystander} {
		regions = append(regions, live.RegionSpec{Name: name, Store: live.StoreRedis})
	}
	world, err := live.Start(ctx, live.Options{Seed: o.Seed, Dir: o.Keep, Regions: regions, Rules: document()})
	if err != nil {
		return Report{}, err
	}
	report, err := play(ctx, world, o)
	return report, errors.Join(err, world.Died(), world.Close())
}

func play(ctx context.Context, world *live.World, o Options) (Report, error) {
	s, err := newStage(ctx, world, o.Duration/time.Duration(len(phases)))
	if err != nil {
		return Report{}, err
	}
	began := time.Now()
	s.traffic.start(ctx, o.Seed)
	played := 0
	for i, p := range phases {
		fmt.Fprintf(o.Out, "%4.0f s  %s: %s\n", time.Since(began).Seconds(), p.name, p.story)
		played++
		err = s.play(ctx, i)
		if err != nil {
			err = fmt.Errorf("phase %q: %w", p.name, err)
			break
		}
	}
	return newReport(s.traffic.stop(), played, s.length), err
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
