package keepalive_test

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/webapi"
	"github.com/quorate/quorate/coordinator/internal/webhook"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/client"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// patience is the timeout of a call, which a busy machine does not reach.
const patience = 5 * time.Second

// scene is the set-up of one case.
type scene struct {
	t *testing.T
	// leader is the address of the coordinator that all cases share. No other case has an agent in region.
	leader, region string
	link           *netproxy.Link
}

// through opens the scene's link to a server, and returns its address.
func (s *scene) through(server string) string {
	link, err := netproxy.Listen(netproxy.Config{Target: server})
	must(s.t, err)
	s.t.Cleanup(link.Close)
	s.link = link
	return link.Addr()
}

func holdPort(t *testing.T) *redistest.Port {
	port, err := redistest.HoldPort()
	must(t, err)
	t.Cleanup(port.Release)
	return port
}

// startCoordinator returns the address of a cluster of one node, with a region for each fault.
func startCoordinator(t *testing.T) string {
	raft := holdPort(t).Addr()
	cfg := coordinator.Config{
		Node: "n1", DataDir: t.TempDir(), InitialCluster: "n1=" + raft, RaftAddr: raft, GRPCAddr: holdPort(t).Addr(),
		Regions: map[string]int64{}, RaftTimeouts: coordinator.RaftTimeouts{Stall: time.Minute},
	}
	for region := range faults {
		cfg.Regions[region] = 1
	}
	node, err := coordinator.New(cfg)
	must(t, err)
	var running errgroup.Group
	running.Go(func() error { return node.Run(t.Context()) })
	t.Cleanup(func() { must(t, running.Wait()) })
	return cfg.GRPCAddr
}

// xds edits the rules, and waits for them.
func (s *scene) xds() request {
	server := xdstest.New(s.t, nil)
	source := xds.New(xds.Server{Address: s.through(server.Address), Node: xds.DefaultNode})
	source.Watch(s.t.Context(), slog.New(slog.DiscardHandler))
	limit := 0
	return func(ctx context.Context) error {
		limit++
		server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(s.t, "shop", "user="+strconv.Itoa(limit))))
		return repeated(func(context.Context) error {
			rules, err := source.Read(nil)
			if len(rules) == 0 || !strings.Contains(rules[0].Text, fmt.Sprintf("requests_per_unit: %d\n", limit)) {
				return errors.Join(errors.New("the edit has not arrived"), err)
			}
			return err
		})(ctx)
	}
}

// agent waits until the leader gets the next sync.
func (s *scene) agent() request {
	agent, err := regional.Start(regional.Config{
		Region: s.region, Coordinators: []string{s.through(s.leader)}, Store: memory.New(),
	})
	must(s.t, err)
	s.t.Cleanup(func() { must(s.t, agent.Close()) })
	direct, err := grpc.NewClient(s.leader, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	must(s.t, err)
	s.t.Cleanup(func() { must(s.t, direct.Close()) })
	return func(ctx context.Context) error {
		began := time.Now()
		return repeated(func(ctx context.Context) error {
			waited := time.Since(began).Microseconds()
			list, err := quoratev1.NewAdminClient(direct).ListRegions(ctx, &quoratev1.ListRegionsRequest{})
			hasSynced := slices.ContainsFunc(list.GetRegions(), func(r *quoratev1.Region) bool {
				return r.GetName() == s.region && r.GetHeardUs() >= 0 && r.GetHeardUs() < waited
			})
			if !hasSynced {
				return errors.Join(errors.New("the agent has not synced"), err)
			}
			return nil
		})(ctx)
	}
}

// follower forwards a call of the HTTP API.
func (s *scene) follower() request {
	address := s.through(s.leader)
	leader := webapi.NewLeader(func() string { return address }, insecure.NewCredentials())
	s.t.Cleanup(leader.Close)
	return func(ctx context.Context) error {
		_, err := quoratev1.NewAdminClient(leader).ListRegions(ctx, &quoratev1.ListRegionsRequest{})
		return err
	}
}

// console loads the list of changes.
func (s *scene) console() request {
	cluster := console.NewCluster(nil, s.through(s.leader))
	s.t.Cleanup(cluster.Close)
	page := console.New(console.Config{Cluster: cluster})
	return func(ctx context.Context) error {
		response := httptest.NewRecorder()
		page.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/console/changes", nil))
		if response.Code != http.StatusOK {
			return errors.New(response.Body.String())
		}
		return nil
	}
}

// TestMain makes the certificate of httptest a root, because the webhook and the default transport of the Go client
// trust only the system's roots.
func TestMain(m *testing.M) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	server.Close()
	dir, err := os.MkdirTemp("", "roots")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	roots := filepath.Join(dir, "roots.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := errors.Join(os.WriteFile(roots, text, 0o600), os.Setenv("SSL_CERT_FILE", roots)); err != nil {
		panic(err)
	}
	m.Run()
}

// httpServer returns the URL of a server that admits every check, and accepts every event.
func (s *scene) httpServer(withHTTP2 bool) string {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isHTTP2 := r.ProtoMajor == 2; isHTTP2 != withHTTP2 {
			s.t.Errorf("the request has %s", r.Proto)
		}
		_, _ = io.WriteString(w, `{"allowed": true}`)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.t.Cleanup(server.Close)
	address := s.through(server.Listener.Addr().String())
	if !withHTTP2 {
		server.Start()
		return "http://" + address
	}
	server.EnableHTTP2 = true
	server.StartTLS()
	return "https://" + address
}

// burst returns a request that is sent four times at once, so that a pool opens several connections.
func burst(send request) request {
	return func(ctx context.Context) error {
		failures := make([]error, 4)
		var all sync.WaitGroup
		for i := range failures {
			all.Go(func() { failures[i] = send(ctx) })
		}
		all.Wait()
		return errors.Join(failures...)
	}
}

func (s *scene) webhook(url string) request {
	endpoint, err := webhook.NewEndpoint(url, "whsec_"+strings.Repeat("a", 32))
	must(s.t, err)
	s.t.Cleanup(endpoint.Close)
	return burst(func(ctx context.Context) error { return endpoint.Post(ctx, "1", []byte("{}")) })
}

func (s *scene) client(url string) request {
	c, err := client.New(client.Config{
		URL: url, Domain: "shop", OnFailure: client.Deny, Timeout: patience, Log: log.New(io.Discard, "", 0),
	})
	must(s.t, err)
	return burst(func(ctx context.Context) error {
		d, err := c.Check(ctx, client.Request{Descriptors: []client.Descriptor{{"user": "ann"}}})
		if err == nil && !d.Allowed {
			return fmt.Errorf("denied: %+v", d)
		}
		return err
	})
}

// store runs the script that reads the region's state.
func (s *scene) store(url string, access redisbucket.Access) request {
	store, err := redisbucket.New(redisbucket.Config{
		URL: url, Access: access, Region: s.region, Timeout: patience, DialTimeout: patience,
	})
	must(s.t, err)
	s.t.Cleanup(func() { _ = store.Close() }) // it may still have a dead connection
	return burst(func(ctx context.Context) error {
		_, err := store.State(ctx)
		return err
	})
}

func (s *scene) redis() request {
	return s.store("redis://"+s.through(redistest.Run(s.t).Addr()), redisbucket.Access{})
}

func (s *scene) redisWithTLS() request {
	ca := identitytest.New(s.t)
	cert, key := ca.Files("coordinator/redis")
	port := holdPort(s.t)
	redistest.Run(s.t, "--tls-port", strconv.Itoa(port.Number), "--tls-cert-file", cert, "--tls-key-file", key,
		"--tls-auth-clients", "no")
	config := ca.Client("agent/us/us-1")
	return s.store("rediss://"+s.through(port.Addr()), redisbucket.Access{TLS: func() *tls.Config { return config }})
}

func (s *scene) redisCluster() request {
	node := redistest.RunCluster(s.t, 1, false).Nodes[0]
	address := s.through(node.Addr())
	_, port, err := net.SplitHostPort(address)
	must(s.t, err)
	_, err = node.Do("CONFIG", "SET", "cluster-announce-port", port)
	must(s.t, err)
	return s.store("redis+cluster://"+address+"?partitions=2", redisbucket.Access{})
}

// sentinel makes the store ask where the primary is, and waits until it subscribes to failovers.
func (s *scene) sentinel() request {
	watched := redistest.RunSentinels(s.t, 0, 1)
	sentinel := watched.Sentinels[0]
	readState := s.store("redis+sentinel://"+s.through(sentinel.Addr())+"/"+watched.Name, redisbucket.Access{})
	subscriber := regexp.MustCompile(` sub=[1-9]`)
	isSubscribed := func(context.Context) error {
		clients, err := sentinel.Do("CLIENT", "LIST")
		if err == nil && !subscriber.MatchString(clients) {
			return errors.New("the store has no subscription")
		}
		return err
	}
	return func(ctx context.Context) error {
		if _, err := watched.Servers[0].Do("CLIENT", "KILL", "TYPE", "normal"); err != nil {
			return err
		}
		if err := readState(ctx); err != nil {
			return err
		}
		return repeated(isSubscribed)(ctx)
	}
}
