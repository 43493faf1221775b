package agentbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"runtime/pprof"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/sim/live"
)

// The systems that are compared.
const (
	Empty   = "empty handler"  // answers OK and decides nothing
	Each    = "call for each"  // an agent that makes one script call for each request
	Exact   = "quorate, exact" // the agent without prefetched tokens
	Quorate = "quorate"        // the agent
	Peer    = "peer"           // another RLS server, see Config.Peer

	// onBudgets is the agent with a coordinator, whose limits are by the month.
	onBudgets = "quorate, budget"
)

// Systems are all except Peer, in the order of the table.
var Systems = []string{Empty, Each, Exact, onBudgets, Quorate}

// Environment variables for a server of a benchmark: the system that it runs, the addresses of its
// Redis and its coordinator, and the file for its CPU profile.
const (
	roleVariable    = "QUORATE_BENCH_SERVER"
	redisVariable   = "QUORATE_BENCH_REDIS"
	leaderVariable  = "QUORATE_BENCH_COORDINATOR"
	profileVariable = "QUORATE_BENCH_PROFILE"
)

// role is what a server is told in these variables.
type role struct{ system, redis, coordinator, profile string }

func (r role) environment() []string {
	return []string{roleVariable + "=" + r.system, redisVariable + "=" + r.redis, leaderVariable + "=" + r.coordinator, profileVariable + "=" + r.profile}
}

// Main runs a server and does not return if a benchmark has started this process as one. Otherwise
// it does nothing.
func Main() {
	live.Main() // for the coordinator
	r := role{system: os.Getenv(roleVariable), redis: os.Getenv(redisVariable), coordinator: os.Getenv(leaderVariable), profile: os.Getenv(profileVariable)}
	if r.system == "" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // until the parent closes it or has ended
		cancel()
	}()
	stop := func() error { return nil }
	err := error(nil)
	if r.profile != "" {
		stop, err = profile(r.profile)
	}
	if err == nil {
		err = errors.Join(serve(ctx, r, os.Stdout), stop())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench server:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// profile writes a CPU profile into file until stop.
func profile(file string) (stop func() error, err error) {
	f, err := os.Create(file)
	if err != nil {
		return nil, fmt.Errorf("write profile: %w", err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(fmt.Errorf("write profile: %w", err), f.Close())
	}
	return func() error { pprof.StopCPUProfile(); return f.Close() }, nil
}

// redisTimeout replaces an agent's 25 ms. With the load on the same cores, those would pass now and
// then, and the fallback would be measured.
const redisTimeout = 5 * time.Second

// agentConfig returns the configuration that quorate-agent has by default, but for redisTimeout and the log.
func agentConfig(r role) regional.Config {
	cfg := regional.Config{
		Region: "here", Agent: "bench", Coordinators: []string{r.coordinator}, Redis: r.redis, RedisTimeout: redisTimeout,
		GRPCAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", AdminAddr: "127.0.0.1:0", Reflection: true,
		Exact: r.system == Each || r.system == Exact,
	}
	if r.coordinator == "" { // not used: the rules are in Redis
		cfg.Coordinators = []string{"127.0.0.1:1"}
		cfg.DialCoordinator = func(context.Context, string) (net.Conn, error) { return nil, errors.New("there is no coordinator") }
	}
	return cfg
}

// serve runs a system until ctx ends. It prints its addresses when it is ready.
func serve(ctx context.Context, r role, out io.Writer) (err error) {
	if r.system == Empty {
		return serveEmpty(ctx, out)
	}
	if r.coordinator == "" {
		if err := adopt(ctx, r.redis); err != nil {
			return err
		}
	}
	cfg := agentConfig(r)
	if r.system == Each {
		cfg.Redis = ""
		if cfg.Store, err = newEach(r.redis); err != nil {
			return err
		}
	}
	regional.TuneProcess()
	a, err := regional.New(cfg)
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- a.Run(ctx) }()
	for ; len(a.NotReady()) > 0; time.Sleep(5 * time.Millisecond) {
		select {
		case err := <-done:
			return err
		default:
		}
	}
	var p ports
	p.grpc, p.http, p.admin = a.Addrs()
	p.announce(out)
	return <-done
}

func openStore(url string) (*redisbucket.Store, error) {
	return redisbucket.New(redisbucket.Config{URL: url, Region: "here", Budget: redisTimeout})
}

// adopt makes Rules the configuration of the region whose Redis is at url.
func adopt(ctx context.Context, url string) (err error) {
	store, err := openStore(url)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	st, err := store.State(ctx)
	if err != nil {
		return err
	}
	blob, err := configuration()
	if err != nil {
		return err
	}
	if err := store.MarkFirst(ctx, st.Incarnation); err != nil {
		return err
	}
	return store.Adopt(ctx, st.Incarnation, 1, blob)
}

// configuration returns version 1 of a region's configuration as stored in Redis: Rules, with every
// limit as a standing share of region "here".
func configuration() ([]byte, error) {
	return lease.Encode(quota.Config{
		Version: 1, Sources: []quota.Source{{Name: "bench.yaml", Text: Rules}},
		Shares: quota.Shares{{Region: "here", Weight: 1}},
	}, "here", nil)
}

// empty is the handler that decides nothing.
type empty struct {
	rls.UnimplementedRateLimitServiceServer
}

func (empty) ShouldRateLimit(context.Context, *rls.RateLimitRequest) (*rls.RateLimitResponse, error) {
	return &rls.RateLimitResponse{OverallCode: rls.RateLimitResponse_OK}, nil
}

func (empty) ServeHTTP(http.ResponseWriter, *http.Request) {}

func serveEmpty(ctx context.Context, out io.Writer) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("open port: %w", err)
	}
	web, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(fmt.Errorf("open port: %w", err), l.Close())
	}
	defer func() { _ = web.Close() }()
	go func() { _ = http.Serve(web, empty{}) }() // until web is closed
	s := grpc.NewServer()
	rls.RegisterRateLimitServiceServer(s, empty{})
	context.AfterFunc(ctx, s.Stop)
	ports{grpc: l.Addr().String(), http: web.Addr().String()}.announce(out)
	return s.Serve(l)
}
