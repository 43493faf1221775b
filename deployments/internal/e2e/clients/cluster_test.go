//go:build clients

package clients

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

const token = harness.ClientToken

// farAway is the round trip between distant regions.
const farAway = 240 * time.Millisecond

// startRegions starts a coordinator, and an agent with a Redis in each of two regions. It returns the URLs of the
// agents, and of the billing API.
func startRegions(t *testing.T, documents ...string) (us, eu, api string) {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: documents})
	// Some tests flood this agent to count what a client rejects. On a busy machine, load shedding would add to that
	// count, and reject the checks of the tests that run beside them.
	us = c.StartAgent(t, "us-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis, "--shed-load=false").URL()
	eu = c.StartAgent(t, "eu-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis).URL()
	harness.AwaitReady(t, us)
	harness.AwaitReady(t, eu)
	return us, eu, "http://" + c.Coordinators[0].APIAddr
}

// farCluster is a coordinator for the regions eu and us, which both are farAway.
type farCluster struct {
	*harness.Cluster
	link   *netproxy.Link
	agents atomic.Int64 // how many were started
}

func startFarCluster(t *testing.T, rules string) *farCluster {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{rules}})
	return &farCluster{Cluster: c, link: harness.Link(t, c.Endpoints, farAway)}
}

// startAgent returns the URL of an agent that is soon ready.
func (c *farCluster) startAgent(t *testing.T, region, redis string, flags ...string) (string, *harness.Process) {
	t.Helper()
	name := fmt.Sprint(region, "-", c.agents.Add(1))
	a := c.StartAgent(t, name, redis, c.link.Addr(), append(flags, harness.PatientRedis)...)
	return a.URL(), a.Process
}
