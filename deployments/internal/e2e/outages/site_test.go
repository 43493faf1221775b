package outages

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// layout describes a site.
type layout struct {
	// descriptors are the rules of the domain shop.
	descriptors []string
	// redis is the URL of the Redis of us, which is the one that fails.
	redis string
	// firstRedis, if set, is the URL by which the first agent of us reaches it.
	firstRedis string
	// agents is the number of agents in us, and flags are their further flags.
	agents int
	flags  []string
	// isOneRegion leaves out eu and ap.
	isOneRegion bool
	// othersFail says that the Redis servers of eu and ap fail too, so that their agents have the default timeout.
	othersFail bool
}

// site is a running cluster and its clients. us is 160 ms away from the coordinator, eu 80 ms and ap 240 ms.
// A single region is 2 ms away.
type site struct {
	layout
	t       *testing.T
	cluster *harness.Cluster
	// othersRedis has the Redis of each other region.
	othersRedis []*redistest.Server
	// us are the agents that share the Redis that fails. others has one agent of each other region.
	us, others []*harness.Agent
	probe      *probe

	// running ends with stopClients. clients counts their goroutines and open requests.
	running context.Context
	stop    context.CancelFunc
	clients sync.WaitGroup
}

// startSite returns when all agents are ready.
func startSite(t *testing.T, l layout) *site {
	t.Helper()
	cfg := harness.Config{
		Regions: []string{"ap", "eu", "us"},
		Rules:   []string{documentOf(l.descriptors)},
	}
	roundTrip := 160 * time.Millisecond
	if l.isOneRegion {
		cfg.Regions = []string{"us"}
		roundTrip = 2 * time.Millisecond
	}
	c := harness.StartCoordinators(t, cfg)
	s := &site{layout: l, t: t, cluster: c}

	leader := harness.Link(t, c.Endpoints, roundTrip).Addr()
	for i := range l.agents {
		redis := l.redis
		if i == 0 && l.firstRedis != "" {
			redis = l.firstRedis
		}
		s.us = append(s.us, c.StartAgent(t, fmt.Sprint("us-", i), redis, leader, l.flags...))
	}
	if !l.isOneRegion {
		other := func(name string, roundTrip time.Duration) *harness.Agent {
			leader := harness.Link(t, c.Endpoints, roundTrip).Addr()
			redis := redistest.Run(t)
			s.othersRedis = append(s.othersRedis, redis)
			if l.othersFail {
				return c.StartAgent(t, name, redis.URL(), leader)
			}
			return c.StartAgent(t, name, redis.URL(), leader, harness.PatientRedis)
		}
		s.others = []*harness.Agent{other("eu-1", 80*time.Millisecond), other("ap-1", 240*time.Millisecond)}
	}

	for _, a := range slices.Concat(s.us, s.others) {
		harness.AwaitReady(t, a.URL())
	}
	s.probe = startProbe(t)
	s.running, s.stop = context.WithCancel(t.Context())
	t.Cleanup(s.stopClients)
	return s
}

func documentOf(descriptors []string) string {
	return "{domain: shop, descriptors: [" + strings.Join(descriptors, ",\n") + "]}"
}

// stopClients returns when all requests are answered.
func (s *site) stopClients() {
	s.stop()
	s.clients.Wait()
}

// oneOfEachRegion returns an agent of each region.
func (s *site) oneOfEachRegion() []*harness.Agent { return slices.Concat(s.us[:1], s.others) }

// span is a time in a test.
type span struct{ from, to time.Time }

func (p span) length() time.Duration { return p.to.Sub(p.from) }

func (p span) overlaps(other span) bool { return p.from.Before(other.to) && other.from.Before(p.to) }

// timed runs an event.
func timed(event func()) span {
	from := time.Now()
	event()
	return span{from, time.Now()}
}
