package agentbench

import (
	"context"
	"errors"
	"strings"

	"github.com/quorate/quorate/sim/agentbench/internal/load"
	"github.com/quorate/quorate/sim/live"
)

// deployment is all processes of a setup. As a load.Client it has an equal part of the callers in each region.
type deployment struct {
	setup
	world   *live.World    // its coordinators, nil for none
	servers systems        // one for each region
	warm    map[limits]int // how many customers have asked before the first round
}

// start returns when all servers are ready. After an error, stop ends what runs.
func (d *deployment) start(ctx context.Context, p programs, customers int) error {
	if !d.regions {
		d.servers = systems{{name: d.system, layout: d.layout}}
		return d.servers.start(ctx, p)
	}
	names := []string{"ap", "eu", "us"}
	if d.system == Peer {
		for range names {
			d.servers = append(d.servers, &system{name: d.system, layout: d.layout})
		}
		return d.servers.start(ctx, p)
	}
	opts := live.Options{Coordinators: 3, Binaries: p.binaries, Rules: jobRules}
	for _, name := range names {
		opts.Regions = append(opts.Regions, live.RegionSpec{Name: name, Store: live.StoreNone})
	}
	world, err := live.Start(ctx, opts)
	if err != nil {
		return err
	}
	d.world = world
	var addrs []string
	for _, c := range world.Coordinators() {
		addrs = append(addrs, c.GRPCAddr())
	}
	for _, name := range names {
		s := &system{name: d.system, layout: d.layout, region: name, coordinators: strings.Join(addrs, ",")}
		d.servers = append(d.servers, s)
	}
	if err := d.servers.start(ctx, p); err != nil {
		return err
	}
	if !d.records {
		return nil
	}
	if err := importRecords(ctx, world, customers); err != nil {
		return err
	}
	return d.awaitRecords(ctx)
}

func (d *deployment) stop() error {
	err := d.servers.stop()
	if d.world != nil {
		err = errors.Join(err, d.world.Close())
	}
	return err
}

// Ask implements load.Client.
func (d *deployment) Ask(ctx context.Context, caller int, r load.Request) (load.Answer, error) {
	regions := len(d.servers)
	return d.servers[caller%regions].clients[byGRPC].Ask(ctx, caller/regions, r)
}

// Close implements load.Client. The connections end with stop.
func (d *deployment) Close() error { return nil }
