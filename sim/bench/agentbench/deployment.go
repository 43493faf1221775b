package agentbench

import (
	"context"
	"errors"
	"strings"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// deployment is all processes of a setup. As a load.Client it has an equal part of the callers at each server.
type deployment struct {
	setup
	world   *live.World    // its coordinators, nil for none
	servers systems        // one for each region, or setup.agents
	redis   sharedRedis    // of setup.agents
	warm    map[limits]int // how many customers have asked before the first round
	judge   *denialJudge   // only a skewed setup has one
	// Only a setup that is far has these.
	leader *live.Coordinator
	links  []*netproxy.Link
}

// start returns when all servers are ready. After an error, stop ends what runs.
func (d *deployment) start(ctx context.Context, p programs, customers int) error {
	if d.agents > 0 {
		return d.startFleet(ctx, p)
	}
	if !d.regions {
		d.servers = systems{{name: d.system, layout: d.layout}}
		if err := d.servers.start(ctx, p); err != nil || !d.far {
			return err
		}
		return d.callFromAfar()
	}
	names := d.places()
	if d.system == Peer {
		for range names {
			d.servers = append(d.servers, &system{name: d.system, layout: d.layout})
		}
		return d.servers.start(ctx, p)
	}
	if err := d.startCoordinators(ctx, p.binaries, names); err != nil {
		return err
	}
	for _, name := range names {
		coordinators, err := d.coordinatorsOf(name)
		if err != nil {
			return err
		}
		s := &system{name: d.system, layout: d.layout, region: name, coordinators: coordinators}
		d.servers = append(d.servers, s)
	}
	if err := d.servers.start(ctx, p); err != nil {
		return err
	}
	if !d.records {
		return nil
	}
	if err := importRecords(ctx, d.world, customers); err != nil {
		return err
	}
	return d.awaitRecords(ctx)
}

// sharedRedis is the Redis of several servers.
type sharedRedis struct {
	nodes
	url string
}

// startFleet starts the servers of one region. The cluster has two more regions, so that limits are divided as usual.
func (d *deployment) startFleet(ctx context.Context, p programs) (err error) {
	if d.redis.nodes, d.redis.url, err = startRedis(d.layout); err != nil {
		return err
	}
	if d.layout != oneRedis {
		d.redis.url += "?partitions=12"
	}
	server := system{name: d.system, layout: d.layout, region: centre, shared: &d.redis, api: d.api}
	if d.system != Peer {
		if err := d.startCoordinators(ctx, p.binaries, []string{farthest, "eu", centre}); err != nil {
			return err
		}
		server.coordinators = d.world.Coordinator(0).GRPCAddr()
	}
	for range d.agents { // one at a time: on a small machine, the first connections of all would time out together
		s := new(server)
		d.servers = append(d.servers, s)
		if err := s.start(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (d *deployment) startCoordinators(ctx context.Context, binaries string, regions []string) (err error) {
	opts := live.Options{Coordinators: 3, Rules: d.rules()}
	if d.agents > 0 {
		opts.Coordinators = 1
	}
	if !d.far { // only this program's own coordinators have links between them
		opts.Binaries = binaries
	}
	for _, name := range regions {
		opts.Regions = append(opts.Regions, live.RegionSpec{Name: name, Store: live.StoreNone})
	}
	d.world, err = live.Start(ctx, opts)
	if err != nil || !d.far {
		return err
	}
	return d.spreadCoordinators(ctx)
}

// coordinatorsOf returns the addresses that the agent of a region gets, with commas between them.
func (d *deployment) coordinatorsOf(region string) (string, error) {
	if d.far {
		return d.reach(region, d.leader.GRPCAddr())
	}
	var addrs []string
	for _, c := range d.world.Coordinators() {
		addrs = append(addrs, c.GRPCAddr())
	}
	return strings.Join(addrs, ","), nil
}

func (d *deployment) stop() error {
	err := errors.Join(d.servers.stop(), d.redis.stop())
	for _, link := range d.links {
		link.Close()
	}
	if d.world != nil {
		err = errors.Join(err, d.world.Close())
	}
	return err
}

// Ask implements load.Client.
func (d *deployment) Ask(ctx context.Context, caller int, r load.Request) (load.Answer, error) {
	regions := len(d.servers)
	if d.far {
		regions = 1 // the first is that of the callers
	}
	return d.servers[caller%regions].client.Ask(ctx, caller/regions, r)
}

// Close implements load.Client. The connections end with stop.
func (d *deployment) Close() error { return nil }
