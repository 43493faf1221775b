package live

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// quickly is the reconnect policy of all connections to nodes: a node that came back is used at
// once.
var quickly = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.5, Jitter: 0.2, MaxDelay: 300 * time.Millisecond},
	MinConnectTimeout: time.Second,
}

// Region is one region: its store, its agents and their links.
type Region struct {
	Name   string
	Agents []*Agent

	store   *store
	storeMu sync.Mutex
	movedTo atomic.Pointer[Region]
}

// MoveTraffic sends the region's loads to another region, as a global load balancer would. With nil they return.
func (r *Region) MoveTraffic(to *Region) { r.movedTo.Store(to) }

// Destination returns the region that gets this one's traffic.
func (r *Region) Destination() *Region { return cmp.Or(r.movedTo.Load(), r) }

// Agent returns agent i of the region.
func (r *Region) Agent(i int) *Agent { return r.Agents[i] }

// Redis is the region's redis-server, or the primary if there are two. It is nil if the store is
// embedded.
func (r *Region) Redis() *redistest.Server { return r.store.current() }

// StoreURL is the address of the region's store in an agent's configuration.
func (r *Region) StoreURL() string { return r.store.address(nil) }

// Cut cuts the region off from all coordinators. Clients still reach its agents, and the agents
// their store.
func (r *Region) Cut() {
	for _, a := range r.Agents {
		a.Cut()
	}
}

// Heal reconnects the region. Messages that were held back arrive now.
func (r *Region) Heal() {
	for _, a := range r.Agents {
		a.Heal()
	}
}

// IsCut reports whether all agents of the region are cut off.
func (r *Region) IsCut() bool {
	for _, a := range r.Agents {
		if !a.IsCut() {
			return false
		}
	}
	return true
}

// connected returns how many agents run and are not cut off.
func (r *Region) connected() (n int) {
	for _, a := range r.Agents {
		if a.Running() && !a.IsCut() {
			n++
		}
	}
	return n
}

// Agent is one agent of a region.
type Agent struct {
	Name   string
	Region string

	grpcAddr, httpAddr, adminAddr string
	links                         map[string]*netproxy.Link // by coordinator
	store                         *netproxy.Link            // nil if it connects directly
	process                       *process
	conn                          *grpc.ClientConn // the load's
	// rotation is held for reading by each request of a load, and for writing while the agent is replaced.
	rotation sync.RWMutex
}

// GRPCAddr is where the agent serves the Envoy rate limit service.
func (a *Agent) GRPCAddr() string { return a.grpcAddr }

// HTTPAddr is where the agent serves /json and /v1/check.
func (a *Agent) HTTPAddr() string { return a.httpAddr }

// AdminAddr is where the agent serves /metrics.
func (a *Agent) AdminAddr() string { return a.adminAddr }

// Kill ends the agent at once, like kill -9.
func (a *Agent) Kill() { a.process.kill() }

// Stop shuts the agent down: it sends a last report.
func (a *Agent) Stop() error { return a.process.stop(stopGrace) }

// Restart starts the agent again. It does not wait until it is ready.
func (a *Agent) Restart() error { return a.process.start() }

// Freeze suspends the process, like a pause of its VM, until Thaw.
func (a *Agent) Freeze() error { return a.process.signal(syscall.SIGSTOP) }

// Thaw resumes a frozen agent.
func (a *Agent) Thaw() error { return a.process.signal(syscall.SIGCONT) }

// StepClocks changes the clocks that a running agent reads. A restart undoes it.
func (a *Agent) StepClocks(s ClockStep) error { return a.process.tell(s) }

// Running reports whether the agent's process runs.
func (a *Agent) Running() bool { return a.process.running() }

// Log is the path of the agent's log.
func (a *Agent) Log() string { return a.process.log }

// Link is the agent's link to a coordinator.
func (a *Agent) Link(coordinator string) *netproxy.Link { return a.links[coordinator] }

// StoreLink is the agent's link to its region's Redis, nil when it has none.
func (a *Agent) StoreLink() *netproxy.Link { return a.store }

// Cut cuts the agent off from all coordinators.
func (a *Agent) Cut() {
	for _, l := range a.links {
		l.Cut()
	}
}

// Heal reconnects the agent.
func (a *Agent) Heal() {
	for _, l := range a.links {
		l.Heal()
	}
}

// IsCut reports whether all links of the agent are cut.
func (a *Agent) IsCut() bool {
	for _, l := range a.links {
		if !l.IsCut() {
			return false
		}
	}
	return true
}

// Ready returns nil if the agent is ready.
func (a *Agent) Ready(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+a.httpAddr+"/readyz", nil)
	if err != nil {
		return fmt.Errorf("ask %s: %w", a.Name, err)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("ask %s: %w", a.Name, err)
	}
	defer func() { _ = answer.Body.Close() }() // only the code counts
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s is not ready: %s", a.Name, answer.Status)
	}
	return nil
}

// AwaitReady waits until every running agent is ready.
func (w *World) AwaitReady(ctx context.Context) error {
	return w.await(ctx, "all agents ready", func(ctx context.Context) error {
		for _, r := range w.regions {
			for _, a := range r.Agents {
				if !a.Running() {
					continue
				}
				if err := a.Ready(ctx); err != nil {
					return err
				}
			}
		}
		return nil
	})
}
