package live

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/workload"
)

// Request is one request of a load.
type Request struct {
	At    time.Duration // since the load began
	Track *Track
	Cost  uint32 // its hits_addend
}

// LoadSpec is the demand in one region, usually for one identity. Requests go to the region's
// agents in turn, like Envoy's. They are sent at their own times: a slow answer does not delay the
// next request.
type LoadSpec struct {
	Region string
	Track  *Track
	// Demand is the number of requests a second since the load began.
	Demand workload.Curve
	// Cost is the hits_addend of each request. Default 1.
	Cost uint32
	// Requests, if set, replaces Track, Demand and Cost: it returns one request after the other. ok
	// is false if there are no more.
	Requests func() (r Request, ok bool)
	// Agent, if set, is the number of the only agent that gets requests, from 1.
	Agent int
	// Waiting is how many requests may wait for their answers. Further ones are dropped. Default
	// 512.
	Waiting int64
	// Timeout of a request. Default 1 s.
	Timeout time.Duration
	// ClientToken, if set, goes with each request. Agents that have one require it for the costs of budgets.
	ClientToken string
}

// ErrLoad means that a load cannot run as described.
var ErrLoad = errors.New("invalid load")

// Load is a running load.
type Load struct {
	spec    LoadSpec
	home    *Region
	agents  []*Agent
	slots   *semaphore.Weighted
	cancel  context.CancelFunc
	running sync.WaitGroup
	turn    atomic.Uint64
}

// Load starts a load. It runs until Stop or until the World closes.
func (w *World) Load(spec LoadSpec) (*Load, error) {
	r := w.Region(spec.Region)
	switch {
	case r == nil:
		return nil, fmt.Errorf("%w: no region %q", ErrLoad, spec.Region)
	case spec.Track == nil && spec.Requests == nil:
		return nil, fmt.Errorf("%w: no track", ErrLoad)
	case spec.Agent < 0 || spec.Agent > len(r.Agents):
		return nil, fmt.Errorf("%w: region %s has no agent %d", ErrLoad, spec.Region, spec.Agent)
	}
	if err := spec.Demand.Validate(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLoad, err)
	}
	if spec.Cost == 0 {
		spec.Cost = 1
	}
	if spec.Waiting == 0 {
		spec.Waiting = 512
	}
	if spec.Timeout == 0 {
		spec.Timeout = time.Second
	}
	agents := r.Agents
	if spec.Agent > 0 {
		agents = agents[spec.Agent-1 : spec.Agent]
	}
	ctx, cancel := context.WithCancel(context.Background())
	l := &Load{spec: spec, home: r, agents: agents, slots: semaphore.NewWeighted(spec.Waiting), cancel: cancel}
	w.mu.Lock()
	w.loads = append(w.loads, l)
	stream := uint64(len(w.loads))
	w.mu.Unlock()
	if spec.Requests == nil {
		arrivals := workload.NewArrivals(spec.Demand, w.opts.Seed, stream)
		l.spec.Requests = func() (Request, bool) {
			at, ok := arrivals.Next()
			return Request{at, spec.Track, spec.Cost}, ok
		}
	}
	l.running.Go(func() { l.dispatch(ctx) })
	return l, nil
}

// Stop ends the load and waits for the answers in flight.
func (l *Load) Stop() {
	l.cancel()
	l.running.Wait()
}

// dispatch starts each request when it is due.
func (l *Load) dispatch(ctx context.Context) {
	start := time.Now()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		r, ok := l.spec.Requests()
		if !ok {
			return
		}
		if wait := time.Until(start.Add(r.At)); wait > 0 {
			timer.Reset(wait)
			select {
			case <-timer.C:
			case <-ctx.Done():
				return
			}
		} else if ctx.Err() != nil {
			return
		}
		cost := quota.Whole(uint64(r.Cost))
		region := l.home.Destination()
		sent := r.Track.arrive(region.Name, cost)
		if !l.slots.TryAcquire(1) {
			r.Track.record(region.Name, cost, sent, dropped)
			continue
		}
		l.running.Go(func() {
			defer l.slots.Release(1)
			r.Track.record(region.Name, cost, sent, l.ask(r, region))
		})
	}
}

// next returns the next agent that is not being replaced, with its rotation locked for reading. It
// returns nil if there is none.
func (l *Load) next(region *Region) *Agent {
	agents := l.agents
	if region != l.home {
		agents = region.Agents
	}
	turn := l.turn.Add(1)
	for i := range uint64(len(agents)) {
		if a := agents[(turn+i)%uint64(len(agents))]; a.rotation.TryRLock() {
			return a
		}
	}
	return nil
}

// ask sends one request to the next agent. Its context does not end with the load: an answer that
// arrives later still counts.
func (l *Load) ask(r Request, region *Region) outcome {
	ctx, cancel := context.WithTimeout(context.Background(), l.spec.Timeout)
	defer cancel()
	agent := l.next(region)
	if agent == nil {
		return failed
	}
	defer agent.rotation.RUnlock()
	if l.spec.ClientToken != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+l.spec.ClientToken)
	}
	answer, err := rls.NewRateLimitServiceClient(agent.conn).ShouldRateLimit(ctx, &rls.RateLimitRequest{
		Domain: r.Track.Identity.Domain, HitsAddend: r.Cost,
		Descriptors: []*ratelimitv3.RateLimitDescriptor{r.Track.descriptor},
	})
	switch {
	case err != nil:
		return failed
	case answer.GetOverallCode() == rls.RateLimitResponse_OVER_LIMIT:
		return denied
	}
	return admitted // like Envoy: everything passes that is not over the limit
}
