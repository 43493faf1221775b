package harness

import (
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// Deployment is one coordinator and three regions, whose round trips to it take 80, 160 and 240 ms.
type Deployment struct {
	*Cluster
	US, EU, AP *Region
}

// Region is one agent with its redis-server.
type Region struct {
	*Agent
	Redis *redistest.Server
	// Link leads to the coordinator. Cutting it partitions the region.
	Link *netproxy.Link
}

// Start starts a Deployment with a rule document, and waits until its agents are ready.
func Start(t *testing.T, rules string, agentFlags ...string) *Deployment {
	t.Helper()
	c := StartCoordinators(t, Config{Regions: []string{"ap", "eu", "us"}, Rules: []string{rules}})
	region := func(name string, roundTrip time.Duration) *Region {
		r := &Region{Redis: redistest.Run(t), Link: Link(t, c.Endpoints, roundTrip)}
		r.Agent = c.StartAgent(t, name+"-1", r.Redis.URL(), r.Link.Addr(), agentFlags...)
		return r
	}
	d := &Deployment{
		Cluster: c,
		US:      region("us", 80*time.Millisecond),
		EU:      region("eu", 160*time.Millisecond),
		AP:      region("ap", 240*time.Millisecond),
	}
	for _, r := range d.Regions() {
		AwaitReady(t, r.URL())
	}
	return d
}

// Regions returns all regions, the nearest first.
func (d *Deployment) Regions() []*Region { return []*Region{d.US, d.EU, d.AP} }
