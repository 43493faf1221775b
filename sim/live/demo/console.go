package demo

import (
	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/live"
)

// serveConsole serves the page for all coordinators, so that it stays when one of them is stopped.
func serveConsole(world *live.World, o Options, f console.Faults) (*console.Page, error) {
	// The demo's story is about the public API, although its visitors can have more denials.
	featured := rules.Identity{Domain: domain, Parts: []rules.Part{{Key: "api", Value: "public"}}}.Key()
	return console.Start(o.Console, console.Config{
		Cluster: console.NewCluster(nil, endpointsOf(world)...), Faults: f, Featured: featured,
	})
}

// endpointsOf returns the gRPC addresses of all coordinators.
func endpointsOf(world *live.World) (endpoints []string) {
	for _, c := range world.Coordinators() {
		endpoints = append(endpoints, c.GRPCAddr())
	}
	return endpoints
}
