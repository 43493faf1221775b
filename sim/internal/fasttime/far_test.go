package fasttime

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// geography has the round trips to the leader.
type geography struct {
	name      string
	roundTrip map[string]time.Duration // by region
	followers [2]time.Duration         // a commit takes the shorter one
}

const ms = time.Millisecond

// Each region has a coordinator. From us, a round trip takes 80 ms to eu and 160 ms to ap. Between eu and ap it takes
// 240 ms. In allFar, every region is that far from the leader.
var (
	ledFromUS = far("led from us", 0, 80*ms, 160*ms, 160*ms)
	ledFromEU = far("led from eu", 80*ms, 0, 240*ms, 240*ms)
	ledFromAP = geography{
		name:      "led from ap",
		roundTrip: map[string]time.Duration{"us": 160 * ms, "eu": 240 * ms, "ap": 0},
		followers: [2]time.Duration{160 * ms, 240 * ms},
	}
	allFar = far("all far", 240*ms, 240*ms, 240*ms, 240*ms)
)

// far returns a geography in which the nearer follower is 80 ms away.
func far(name string, us, eu, ap, fartherFollower time.Duration) geography {
	return geography{
		name:      name,
		roundTrip: map[string]time.Duration{"us": us, "eu": eu, "ap": ap},
		followers: [2]time.Duration{80 * ms, fartherFollower},
	}
}

// runFar is run in regions that are far apart. The agents have measured their round trips when play begins.
func runFar(t *testing.T, g geography, doc string, play func(w *world)) {
	t.Helper()
	runWith(t, doc, coordinator.RaftTimeouts{}, all, func(w *world) {
		w.spread(g)
		time.Sleep(30 * time.Second)
		play(w)
	})
}

// spread moves the agents and the followers away from the leader.
func (w *world) spread(g geography) {
	for _, name := range all {
		for _, a := range w.regions[name].agents {
			w.network.slow(a.name, g.roundTrip[name]/2)
		}
	}
	trips := g.followers[:]
	leader := w.leader()
	w.network.slow(leader.name, 0)
	for _, n := range w.nodes {
		if n != leader {
			w.network.slow(n.name, trips[0]/2)
			trips = trips[1:]
		}
	}
}

// descriptor returns a descriptor with one entry.
func descriptor(key string, value any) enforce.Descriptor {
	return enforce.Descriptor{Entries: []rules.Entry{{Key: key, Value: fmt.Sprint(value)}}}
}

// callers send requests, each without waiting for the others, and count what becomes of them.
type callers struct {
	w        *world
	patience time.Duration // how long each waits for an answer

	open         sync.WaitGroup
	mu           sync.Mutex
	sent, denied int
	longest      time.Duration
}

// send sends one request to a region.
func (c *callers) send(region string, descriptors ...enforce.Descriptor) {
	c.sendTo(c.w.regions[region].agents[0], descriptors...)
}

// sendTo sends one request to an agent.
func (c *callers) sendTo(to *agent, descriptors ...enforce.Descriptor) {
	c.open.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), c.patience)
		defer cancel()
		began := time.Now()
		d, err := to.Decide(ctx, enforce.Request{Domain: "api", Hits: 1, Descriptors: descriptors})
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sent++
		c.longest = max(c.longest, time.Since(began))
		if err != nil || d.Over {
			c.denied++
		}
	})
}

// sendEvery sends n requests with a gap after each, and returns at once.
func (c *callers) sendEvery(gap time.Duration, n int, region string, descriptors ...enforce.Descriptor) {
	c.open.Go(func() {
		for range n {
			c.send(region, descriptors...)
			time.Sleep(gap)
		}
	})
}

// wantDeniedBelow waits for all answers, and fails the test unless less than that percentage was denied.
func (c *callers) wantDeniedBelow(percent float64, what string) {
	c.w.t.Helper()
	c.open.Wait()
	report := c.w.t.Logf
	if 100*float64(c.denied) >= percent*float64(c.sent) {
		report = c.w.t.Errorf
	}
	report("%s: %d of %d requests are denied; the slowest answer took %v", what, c.denied, c.sent, c.longest)
}

// wantNoneDenied waits for all answers, and fails the test if one is a denial.
func (c *callers) wantNoneDenied(what string) {
	c.w.t.Helper()
	c.open.Wait()
	c.wantDeniedBelow(100/float64(c.sent+1), what)
}

// hasRecord reports whether the store has anything of a key.
func (r *redis) hasRecord(key string) bool {
	_, ok, _ := r.store.Read(context.Background(), quota.Key(key))
	return ok
}
