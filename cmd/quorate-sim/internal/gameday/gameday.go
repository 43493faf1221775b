// Package gameday injects failures into real processes, and counts the wrong denials of each kind of limit.
//
// Three regions, 80 to 240 ms apart, each run a coordinator, an agent and a Redis, with production timings. All
// customers stay below their limits, so one central counter would admit every request, and every denial is wrong.
//
//	phases ──► live.World ◄── traffic for each kind of limit ──► Report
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
	defaultDuration = 3 * time.Minute
	minDuration     = 6 * time.Second
	maxDuration     = time.Hour
)

// Options configures a game day.
type Options struct {
	// Duration is the total length of all phases. Zero means three minutes. Election and lease timeouts are not scaled.
	Duration time.Duration
	// Seed determines when each customer sends their first request.
	Seed uint64
	// Keep is a directory in which data and logs are kept after the run. The default is a temporary directory.
	Keep string
	// Out receives a line at the start of each phase.
	Out io.Writer
}

// ErrOptions means that a game day cannot run with these options.
var ErrOptions = errors.New("invalid game day")

// Run runs the game day. If ctx is canceled, the report covers the phases that have started.
func Run(ctx context.Context, o Options) (Report, error) {
	if o.Duration == 0 {
		o.Duration = defaultDuration
	}
	if o.Duration < minDuration || o.Duration > maxDuration {
		return Report{}, fmt.Errorf("%w: duration %v is not between %v and %v", ErrOptions, o.Duration, minDuration,
			maxDuration)
	}
	fmt.Fprintln(o.Out, "starting 3 coordinators and 3 regions …")
	var regions []live.RegionSpec
	for _, name := range []string{lost, survivor, bystander} {
		regions = append(regions, live.RegionSpec{Name: name, Store: live.StoreRedis})
	}
	world, err := live.Start(ctx, live.Options{Seed: o.Seed, Dir: o.Keep, Regions: regions, Rules: ruleDocument()})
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
	start := time.Now()
	s.traffic.start(ctx, o.Seed)
	played := 0
	for i, p := range phases {
		fmt.Fprintf(o.Out, "%4.0f s  %s: %s\n", time.Since(start).Seconds(), p.name, p.description)
		played++
		err = s.play(ctx, i)
		if err != nil {
			err = fmt.Errorf("phase %q: %w", p.name, err)
			break
		}
	}
	return newReport(s.traffic.stop(), played, s.phaseLength), err
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
