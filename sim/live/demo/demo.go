package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// Run builds the World, plays the demo and returns the results, also if ctx ends early. An error
// means that there is nothing to report, or that a node ended by itself.
func Run(ctx context.Context, o Options) (Summary, error) {
	if err := o.Validate(); err != nil {
		return Summary{}, err
	}
	fmt.Fprintln(o.Out, "starting 3 coordinators and 3 regions …")
	o.dayEnds = time.Now().Add(firstDay)
	world, err := live.Start(ctx, o.world())
	if err != nil {
		return Summary{}, err
	}
	summary, err := play(ctx, world, o)
	if err = errors.Join(err, world.Died(), world.Close()); err != nil {
		return summary, fmt.Errorf("demo: %w", err)
	}
	return summary, nil
}

func play(ctx context.Context, world *live.World, o Options) (Summary, error) {
	if err := enrol(ctx, world); err != nil {
		return Summary{}, err
	}
	track := world.Track(public, o.limit())
	watch := world.Watch(track)
	defer watch.Stop()
	playing, end := context.WithCancel(ctx)
	defer end()
	script := &script{options: o, start: time.Now()}
	script.faults = &faults{world: world, watch: watch, note: script.note, away: o.cycle() / 9, ctx: playing}
	defer script.faults.running.Wait()
	defer end()
	page, err := serveConsole(world, o, script.faults)
	if err != nil {
		return Summary{}, err
	}
	defer page.Close()
	fmt.Fprintf(o.Out, "for quoratectl: export QUORATE_ENDPOINTS=%s\n", strings.Join(endpointsOf(world), ","))
	loads, err := load(world, o, track)
	if err != nil {
		return Summary{}, err
	}
	visitors := new(visitors)
	twins := new(twins)
	camera := &camera{
		options: o, world: world, track: track, watch: watch, script: script, visitors: visitors, page: page.URL,
		twins: twins,
	}
	var showing sync.WaitGroup
	showing.Go(func() { lines(playing, o.Out, camera) })
	showing.Go(func() { callModels(playing, world) })
	showing.Go(func() { visitors.come(playing, world) })
	showing.Go(func() { twins.call(playing, world) })
	causes := newCauses()
	counting, counted := context.WithCancel(context.WithoutCancel(ctx)) // until the last answer, also after Ctrl-C
	showing.Go(func() { causes.follow(counting, script, track, watch) })
	wiped := func(region string) { causes.wiped(time.Since(script.start), region) }
	budget := make(chan *BudgetSummary, 1)
	waits := new(waits)
	customer := &customer{options: o, world: world, note: script.note, wiped: wiped, waits: waits}
	go func() { budget <- customer.tell(playing) }()
	script.run(playing)
	for _, l := range loads {
		l.Stop()
	}
	counted()
	took := min(time.Since(script.start), o.length())
	told := <-budget // a short demo waits for it
	end()
	showing.Wait()
	summary := summarize(o, world, took, track.Tally(), track.Audit(), watch.Sight(), script.history(), script.faults.cuts())
	summary.Budget, summary.Causes = told, causes.summary()
	summary.Visitors = visitors.summary()
	summary.Failover = twins.summary()
	waits.collectAll(world)
	summary.Waits = waits.summary()
	return summary, nil
}
