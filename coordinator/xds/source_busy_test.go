package xds

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

// Envoy Gateway sends a snapshot for every change of a backend's endpoints, so it may never be quiet.
func TestABusyServersRulesCount(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]func(round int) string{
		"the same rules": func(int) string { return "user=1" },
		"changing rules": func(round int) string { return "user=" + strconv.Itoa(round) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := xdstest.New(t, nil)
			r := follow(t, s)
			done := make(chan struct{})
			var pushing sync.WaitGroup
			pushing.Go(func() {
				for round := 1; ; round++ {
					s.Set(DefaultNode, xdstest.Listener("http",
						xdstest.Route(t, "shop", "user=4711"), xdstest.Route(t, "cart", other(round))))
					select {
					case <-done:
						return
					case <-time.After(quietTime / 10):
					}
				}
			})
			defer pushing.Wait()
			defer close(done)
			r.await("", "requests_per_unit: 4711")
		})
	}
}

// Of the five seconds in which rules arrive, the commit and the agents need up to two.
func TestNewsWaitsThreeSecondsAtMost(t *testing.T) {
	for every, want := range map[time.Duration]time.Duration{
		time.Minute:            time.Second,
		999 * time.Millisecond: 3 * time.Second,
		7 * time.Millisecond:   3 * time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			s := New(Server{})
			changed := make(chan struct{}, 1)
			go s.settle(t.Context(), changed)
			go func() { // until the test ends
				for t.Context().Err() == nil {
					s.set(0, func(one *state) { one.set = []document{} })
					pause(t.Context(), every)
				}
			}()
			began := time.Now()
			for !s.Heard() && time.Since(began) < time.Minute {
				<-changed
			}
			if have := time.Since(began); have != want {
				t.Errorf("with news every %v, the rules count after %v, want %v", every, have, want)
			}
		})
	}
}

// scriptedServer sends its snapshots one after the other, each under a new version, and passes on the replies.
type scriptedServer struct {
	discoveryv3.UnimplementedAggregatedDiscoveryServiceServer
	snapshots chan []*anypb.Any
	replies   chan *discoveryv3.DiscoveryRequest
}

func (s *scriptedServer) StreamAggregatedResources(
	stream discoveryv3.AggregatedDiscoveryService_StreamAggregatedResourcesServer,
) error {
	if _, err := stream.Recv(); err != nil {
		return err
	}
	version := 0
	for resources := range s.snapshots {
		version++
		err := stream.Send(&discoveryv3.DiscoveryResponse{VersionInfo: strconv.Itoa(version), Resources: resources})
		if err != nil {
			return err
		}
		reply, err := stream.Recv()
		if err != nil {
			return err
		}
		s.replies <- reply
	}
	return nil
}

func resourcesOf(t *testing.T, configs ...*configv3.RateLimitConfig) (all []*anypb.Any) {
	t.Helper()
	for _, c := range configs {
		resource, err := anypb.New(c)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, resource)
	}
	return all
}

func TestARepeatedSnapshotIsAnsweredWithoutBeingRead(t *testing.T) {
	t.Parallel()
	script := &scriptedServer{snapshots: make(chan []*anypb.Any), replies: make(chan *discoveryv3.DiscoveryRequest)}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	discoveryv3.RegisterAggregatedDiscoveryServiceServer(server, script)
	var changes atomic.Int64
	c := &client{
		Server: Server{Address: listener.Addr().String()}, log: slog.New(slog.DiscardHandler),
		set: func(func(*state)) { changes.Add(1) },
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = server.Serve(listener) })
	running.Go(func() { c.run(ctx) })
	defer running.Wait()
	defer server.Stop()
	defer close(script.snapshots)
	defer cancel()

	a := xdstest.Listener("a", xdstest.Route(t, "shop", "user=1"))
	b := xdstest.Listener("b", xdstest.Route(t, "shop", "user=2"))
	invalid := xdstest.Listener("b", xdstest.Route(t, "shop", "user=2", "user=3"))
	for i, step := range []struct {
		why      string
		snapshot []*anypb.Any
		isRead   bool
		accepted int // the version in the reply, which has an error unless that is the newest
	}{
		{"the first rules", resourcesOf(t, a, b), true, 1},
		{"the same", resourcesOf(t, a, b), false, 2},
		{"another order", resourcesOf(t, b, a), false, 3},
		{"a mistake", resourcesOf(t, a, invalid), true, 3},
		{"the same mistake", resourcesOf(t, a, invalid), false, 3},
		{"the first rules again", resourcesOf(t, a, b), true, 6},
		{"no rules", nil, true, 7},
		{"still no rules", nil, false, 8},
	} {
		before := changes.Load()
		script.snapshots <- step.snapshot
		reply := <-script.replies
		if isRead := changes.Load() > before; isRead != step.isRead {
			t.Errorf("%s: is read: %t", step.why, isRead)
		}
		isRefused := reply.GetErrorDetail() != nil
		if reply.GetVersionInfo() != strconv.Itoa(step.accepted) || isRefused != (step.accepted != i+1) {
			t.Errorf("%s: the reply is %v", step.why, reply)
		}
	}
}

// Allocations stand for CPU time, which depends on the machine.
func TestUnchangedRulesAreNotMergedAgain(t *testing.T) {
	var routes []*configv3.RateLimitDescriptor
	for i := range 200 {
		routes = append(routes, xdstest.Route(t, fmt.Sprint("route-", i), "user=1"))
	}
	resources := resourcesOf(t, xdstest.Listener("http", routes...))
	set, err := read(resources, policy{})
	if err != nil {
		t.Fatal(err)
	}
	known := state{set: set, digest: digestOf(resources)}
	for name, second := range map[string]state{"both servers have rules": known, "one has none": {}} {
		s := New(Server{}, Server{})
		s.settled = []state{known, second}
		inForce, err := s.Read(nil)
		if err != nil || len(inForce) != 1 {
			t.Fatalf("%s: have %d documents: %v", name, len(inForce), err)
		}
		if have := testing.AllocsPerRun(10, func() { _, _ = s.Read(inForce) }); have > 20 {
			t.Errorf("%s: reading 200 unchanged limits takes %.0f allocations", name, have)
		}
	}
}
