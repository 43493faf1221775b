package agentbench

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime/pprof"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/bucket"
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
// Redis and its coordinators, its region, the file for its CPU profile, and whether it gets floods.
const (
	roleVariable    = "QUORATE_BENCH_SERVER"
	redisVariable   = "QUORATE_BENCH_REDIS"
	leaderVariable  = "QUORATE_BENCH_COORDINATOR"
	regionVariable  = "QUORATE_BENCH_REGION"
	profileVariable = "QUORATE_BENCH_PROFILE"
	floodedVariable = "QUORATE_BENCH_FLOODED"
)

// role is what a server is told in these variables.
type role struct {
	system, redis, coordinator, region, profile string
	flooded                                     bool
}

func (r role) environment() []string {
	return []string{
		roleVariable + "=" + r.system, redisVariable + "=" + r.redis, leaderVariable + "=" + r.coordinator,
		regionVariable + "=" + r.region, profileVariable + "=" + r.profile,
		floodedVariable + "=" + strconv.FormatBool(r.flooded),
	}
}

// Main runs a server and does not return if a benchmark has started this process as one. Otherwise
// it does nothing.
func Main() {
	live.Main() // for the coordinator
	r := role{
		system: os.Getenv(roleVariable), redis: os.Getenv(redisVariable), coordinator: os.Getenv(leaderVariable),
		region: os.Getenv(regionVariable), profile: os.Getenv(profileVariable), flooded: os.Getenv(floodedVariable) == "true",
	}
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
	region := cmp.Or(r.region, "here")
	cfg := regional.Config{
		Region: region, Agent: "bench-" + rand.Text()[:8], Coordinators: strings.Split(r.coordinator, ","),
		Redis: r.redis, RedisTimeout: redisTimeout,
		GRPCAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", AdminAddr: "127.0.0.1:0", Reflection: true,
		Exact: r.system == Each || r.system == Exact, ShedLoad: true,
	}
	if r.flooded {
		cfg.RedisTimeout = 0 // the default, so that a false outage shows
	}
	if r.coordinator == "" { // not used: the rules are in Redis
		cfg.Coordinators = []string{"127.0.0.1:1"}
		cfg.DialCoordinator = func(context.Context, string) (net.Conn, error) { return nil, errors.New("there is no coordinator") }
	}
	return cfg
}

// serve runs a system until ctx ends. It prints its addresses when it is ready.
func serve(ctx context.Context, r role, out io.Writer) (err error) {
	regional.TuneProcess()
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
	return adoptIn(ctx, store)
}

// configStore is a region's store, in Redis or in memory.
type configStore interface {
	State(context.Context) (bucket.State, error)
	MarkFirst(ctx context.Context, incarnation string) error
	Adopt(ctx context.Context, incarnation string, version uint64, blob []byte) error
}

func adoptIn(ctx context.Context, store configStore) error {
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
		Shares: quota.Shares{{Region: "here", Weight: 1}}, Cluster: quota.NewestVersion,
	}, "here", nil)
}
