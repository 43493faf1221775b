package live

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/resolver"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
)

const (
	roleVariable    = "QUORATE_LIVE_ROLE"
	roleCoordinator = "coordinator"
	roleAgent       = "agent"
	roleReaper      = "reaper"
)

// A whole world runs on one machine: a slow Redis may only be waiting for a processor.
const defaultRedisTimeout = 250 * time.Millisecond

// runner is what coordinator.New and regional.New return.
type runner interface{ Run(context.Context) error }

// coordinatorSpec is coordinator.Config as it is sent to the child. Links maps the Raft addresses
// of the other nodes to their proxies.
type coordinatorSpec struct {
	Node, DataDir                 string
	RaftAddr, GRPCAddr, AdminAddr string
	InitialCluster                string
	Links                         map[string]string
	Regions                       map[string]int64
	Timing                        quota.Timing
	Raft                          coordinator.RaftTimeouts
}

// agentSpec is regional.Config as it is sent to the child. Links maps the addresses of the
// coordinators to their proxies.
type agentSpec struct {
	Region, Agent                 string
	Coordinators                  []string
	Links                         map[string]string
	Redis                         string
	GRPCAddr, HTTPAddr, AdminAddr string
	Timing                        quota.Timing
	DrainDelay, RedisTimeout      time.Duration
	ClientToken                   string
	// DriftPPM is how fast the agent's clocks are.
	DriftPPM int64
}

// Main runs this process as a node if a World has started it as one, and then does not return. In
// any other process it does nothing. A program or TestMain that calls Start must call Main first.
func Main() {
	role := os.Getenv(roleVariable)
	if role == "" {
		return
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug}))
	if err := runChild(role, os.Stdin, log); err != nil {
		log.Error("node failed", "err", err)
		os.Exit(1)
	}
	os.Exit(0)
}

func runChild(role string, stdin io.Reader, log *slog.Logger) error {
	in := bufio.NewReader(stdin)
	spec, err := in.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	if role == roleReaper {
		return reap(in, log)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	clocks := &clocks{}
	// The parent keeps the other end open while it lives. This goroutine ends with the process.
	go func() {
		for d := json.NewDecoder(in); ; {
			var s ClockStep
			if d.Decode(&s) != nil {
				break // any error means that the parent is gone
			}
			log.Info("clocks are set", "mono", s.Mono, "boot", s.Boot, "real", s.Real)
			clocks.step(s)
		}
		log.Error("parent process is gone")
		os.Exit(1)
	}()
	node, err := build(role, spec, clocks, log)
	if err != nil {
		return err
	}
	if err := node.Run(ctx); err != nil && !errors.Is(err, context.Canceled) {
		return fmt.Errorf("run %s: %w", role, err)
	}
	return nil
}

func build(role string, spec []byte, clocks *clocks, log *slog.Logger) (runner, error) {
	switch role {
	case roleCoordinator:
		var s coordinatorSpec
		if err := json.Unmarshal(spec, &s); err != nil {
			return nil, fmt.Errorf("decode configuration: %w", err)
		}
		return coordinator.New(coordinator.Config{
			Node: s.Node, DataDir: s.DataDir,
			RaftAddr: s.RaftAddr, GRPCAddr: s.GRPCAddr, AdminAddr: s.AdminAddr,
			InitialCluster: s.InitialCluster, Regions: s.Regions,
			Timing: s.Timing, RaftTimeouts: s.Raft,
			DialRaft: func(network, address string, timeout time.Duration) (net.Conn, error) {
				return net.DialTimeout(network, routes(s.Links).of(address), timeout)
			},
			Logger: log, Registerer: prometheus.NewRegistry(),
		})
	case roleAgent:
		var s agentSpec
		if err := json.Unmarshal(spec, &s); err != nil {
			return nil, fmt.Errorf("decode configuration: %w", err)
		}
		routeThrough(s.Links)
		clocks.drift(s.DriftPPM)
		return regional.New(regional.Config{
			Region: s.Region, Agent: s.Agent, Coordinators: s.Coordinators, Redis: s.Redis,
			GRPCAddr: s.GRPCAddr, HTTPAddr: s.HTTPAddr, AdminAddr: s.AdminAddr,
			DrainDelay: s.DrainDelay, Drain: time.Second, Timing: s.Timing, ClientToken: s.ClientToken,
			RedisTimeout: cmp.Or(s.RedisTimeout, defaultRedisTimeout),
			Clocks:       clocks.read, Logger: log, Registerer: prometheus.NewRegistry(),
		})
	}
	return nil, fmt.Errorf("unknown role %q", role)
}

// routeThrough lets every gRPC client of this process reach the addresses in links through their
// proxies. It does this in the resolver, so that it also works for a leader's address that a
// follower returns.
func routeThrough(links map[string]string) {
	resolver.Register(routes(links))
	resolver.SetDefaultScheme(routes(links).Scheme())
}

type routes map[string]string

// of returns the proxy of an address, or the address if it has none.
func (r routes) of(addr string) string {
	if proxy, ok := r[addr]; ok {
		return proxy
	}
	return addr
}

// Scheme implements resolver.Builder.
func (routes) Scheme() string { return "quorate-live" }

// Build implements resolver.Builder: it answers once.
func (r routes) Build(target resolver.Target, cc resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	addr := r.of(target.Endpoint())
	if err := cc.UpdateState(resolver.State{Addresses: []resolver.Address{{Addr: addr}}}); err != nil {
		return nil, fmt.Errorf("route to %s: %w", addr, err)
	}
	return route{}, nil
}

// route is a resolver whose addresses never change.
type route struct{}

func (route) ResolveNow(resolver.ResolveNowOptions) {}
func (route) Close()                                {}
