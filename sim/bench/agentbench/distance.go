package agentbench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// In a setup that is far, each region has one of the coordinators. The leader and the central peer are in us.
// All requests come from ap, which is farthest from there. With farLeader, the leader is in ap, and they come from eu.
//
//	eu ──80 ms── us ──160 ms── ap
//	└──────────240 ms──────────┘
const (
	centre   = "us"
	farthest = "ap"
)

// places returns the regions: first that of the callers, and last that of the leader.
func (s setup) places() []string {
	if s.farLeader {
		return []string{"eu", centre, farthest}
	}
	return []string{farthest, "eu", centre}
}

func (s setup) callersRegion() string { return s.places()[0] }

func (s setup) leadersRegion() string { return s.places()[2] }

// roundTrip returns the time from one region to another and back.
func roundTrip(a, b string) time.Duration {
	return map[string]time.Duration{
		"eu us": 80 * time.Millisecond,
		"ap us": 160 * time.Millisecond,
		"ap eu": 240 * time.Millisecond,
	}[min(a, b)+" "+max(a, b)]
}

func oneWay(a, b string) netproxy.Delay {
	half := roundTrip(a, b) / 2
	return netproxy.Delay{Min: half, Max: half}
}

// spreadCoordinators puts the leader into its region, and a follower into each other region.
func (d *deployment) spreadCoordinators(ctx context.Context) (err error) {
	d.leader, err = d.world.AwaitLeader(ctx)
	if err != nil {
		return err
	}
	places := map[*live.Coordinator]string{d.leader: d.leadersRegion()}
	free := d.places()[:2]
	for _, c := range d.world.Coordinators() {
		if c != d.leader {
			places[c] = free[0]
			free = free[1:]
		}
	}
	for from, here := range places {
		for to, there := range places {
			if from != to {
				from.Link(to.Name).SetDelay(oneWay(here, there))
			}
		}
	}
	return nil
}

// reach returns the address at which a region reaches a server beside the leader.
func (d *deployment) reach(region, address string) (string, error) {
	link, err := netproxy.Listen(netproxy.Config{Target: address, Delay: oneWay(region, d.leadersRegion())})
	if err != nil {
		return "", fmt.Errorf("link %s to %s: %w", region, d.leadersRegion(), err)
	}
	d.links = append(d.links, link)
	return link.Addr(), nil
}

// callFromAfar lets the callers of a single server be in the farthest region.
func (d *deployment) callFromAfar() error {
	s := d.servers[0]
	address, err := d.reach(d.callersRegion(), s.server.grpc)
	if err != nil {
		return err
	}
	client, err := load.GRPC(address)
	if err != nil {
		return err
	}
	near := s.client
	s.client = client
	return near.Close()
}

// checkDistances returns an error if another node leads by now. Agents reach that one without a delay.
func (d *deployment) checkDistances(ctx context.Context) error {
	if d.leader == nil {
		return nil
	}
	leader, err := d.world.AwaitLeader(ctx)
	if err == nil && leader != d.leader {
		return errors.New("the leader changed, so the latencies did not match the job: run it again")
	}
	return err
}
