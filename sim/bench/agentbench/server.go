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
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/sim/live"
)

// The systems that are compared.
const (
	Quorate = "quorate" // the agent
	Peer    = "peer"    // another RLS server, see JobConfig.Peer
)

// Environment variables for a server of a benchmark: the system that it runs, the addresses of its
// Redis and its coordinators, its region, and whether it gets floods.
const (
	roleVariable    = "QUORATE_BENCH_SERVER"
	redisVariable   = "QUORATE_BENCH_REDIS"
	leaderVariable  = "QUORATE_BENCH_COORDINATOR"
	regionVariable  = "QUORATE_BENCH_REGION"
	floodedVariable = "QUORATE_BENCH_FLOODED"
)

// role is what a server is told in these variables.
type role struct {
	system, redis, coordinator, region string
	flooded                            bool
}

func (r role) environment() []string {
	return []string{
		roleVariable + "=" + r.system, redisVariable + "=" + r.redis, leaderVariable + "=" + r.coordinator,
		regionVariable + "=" + r.region,
		floodedVariable + "=" + strconv.FormatBool(r.flooded),
	}
}

// Main runs a server and does not return if a benchmark has started this process as one. Otherwise
// it does nothing.
func Main() {
	live.Main() // for the coordinator
	r := role{
		system: os.Getenv(roleVariable), redis: os.Getenv(redisVariable), coordinator: os.Getenv(leaderVariable),
		region: os.Getenv(regionVariable), flooded: os.Getenv(floodedVariable) == "true",
	}
	if r.system == "" {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // until the parent closes it or has ended
		cancel()
	}()
	if err := serve(ctx, r, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "bench server:", err)
		os.Exit(1)
	}
	os.Exit(0)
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
		ShedLoad: true, ClientToken: clientToken,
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
	if r.coordinator == "" {
		if err := adopt(ctx, r.redis); err != nil {
			return err
		}
	}
	a, err := regional.New(agentConfig(r))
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

// adopt makes Rules the configuration of the region whose Redis is at url.
func adopt(ctx context.Context, url string) (err error) {
	store, err := redisbucket.New(redisbucket.Config{URL: url, Region: "here", Budget: redisTimeout})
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
		Shares: quota.Shares{{Region: "here", Weight: 1}}, Cluster: quota.NewestVersion,
	}, "here", nil)
}
