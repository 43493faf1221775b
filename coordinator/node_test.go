package coordinator

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAgentsGetSessionsConfigurationAndLeases(t *testing.T) {
	bubbletest.Run(t, testAgentsGetSessionsConfigurationAndLeases)
}

func testAgentsGetSessionsConfigurationAndLeases(t *testing.T) {
	c := newCluster(t, 3)
	c.rules(document)
	eu, us := newAgent(t, c, "eu", "eu-1"), newAgent(t, c, "us", "us-1")
	eu.must()
	us.must()
	if eu.session == us.session || eu.req.Cluster == "" {
		t.Fatalf("have sessions %d and %d of cluster %q", eu.session, us.session, eu.req.Cluster)
	}
	divide(ada, eu, us)
	if sum := eu.usable(ada) + us.usable(ada); sum > 100*quota.Token {
		t.Errorf("the regions hold %v of 100", sum)
	}
	if eu.pushed+us.pushed == 0 {
		t.Error("no assignment was pushed")
	}
	c.agree()
}

func TestANodeThatDoesNotRunYetDoesNotLead(t *testing.T) {
	n, err := New(Config{Node: "n1", DataDir: t.TempDir(), RaftAddr: "127.0.0.1:0", GRPCAddr: "127.0.0.1:0", InitialCluster: "n1=127.0.0.1:1"})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Read(t.Context(), func(rpc.View) {}); !errors.Is(err, rpc.ErrNotLeader) {
		t.Errorf("have %v, want %v", err, rpc.ErrNotLeader)
	}
}

// K75: a follower decides nothing from its own view, it says where to ask.
func TestK75FollowersSayWhereTheLeaderIs(t *testing.T) {
	bubbletest.Run(t, testK75FollowersSayWhereTheLeaderIs)
}

func testK75FollowersSayWhereTheLeaderIs(t *testing.T) {
	c := newCluster(t, 3)
	l := c.leader()
	for _, f := range c.followers(l) {
		var hint *quoratev1.LeaderHint
		eventually(t, "a follower knows the leader", func() bool {
			_, err := admin(t, f).GetRules(context.Background(), &quoratev1.GetRulesRequest{})
			if status.Code(err) != codes.FailedPrecondition {
				t.Fatalf("have %v, want FAILED_PRECONDITION", err)
			}
			for _, d := range status.Convert(err).Details() {
				hint, _ = d.(*quoratev1.LeaderHint)
			}
			return hint.GetAddress() != ""
		})
		if hint.GetNode() != l.cfg.Node || hint.GetAddress() != l.cfg.GRPCAddr {
			t.Errorf("have %v, want %s at %s", hint, l.cfg.Node, l.cfg.GRPCAddr)
		}
	}
}

// K73: a session that is not renewed lives as long as it was promised, and then ends.
// How soon after it is in the tests of sim/internal/fasttime, in virtual time.
func TestK73SessionEndsInTime(t *testing.T) { bubbletest.Run(t, testK73SessionEndsInTime) }

func testK73SessionEndsInTime(t *testing.T) {
	c := newCluster(t, 3, brief)
	c.rules(document)
	eu := newAgent(t, c, "eu", "eu-1")
	eu.must()
	eu.must()
	last, l := time.Now(), c.leader()
	eventually(t, "the session ends", func() (is bool) {
		l.node.fsm.View(func(l *ledger.Ledger) { is = l.Region("eu").Session == nil })
		return is
	})
	if life := time.Since(last); life < c.timing.TTL {
		t.Errorf("the session lived %s, want at least %s", life, c.timing.TTL)
	}
}

func TestLateAndDuplicateSyncsChangeNothing(t *testing.T) {
	c := newCluster(t, 1)
	c.rules(document)
	eu := newAgent(t, c, "eu", "eu-1")
	eu.feed(ada)
	session := eu.session
	// The very first request again, which names no session, on a stream of its own.
	again := newAgent(t, c, "eu", "eu-1")
	again.must()
	again.must()
	if again.session != session {
		t.Errorf("a repeated first request got session %d, want %d", again.session, session)
	}
	// An old confirmation.
	again.req.Applied = []quota.Applied{{Key: ada, Session: session, Epoch: 1, Surrendered: 1000 * quota.Token}}
	again.must()
	eu.must()
	if eu.session != session {
		t.Errorf("session %d became %d", session, eu.session)
	}
	c.members[0].node.fsm.View(func(l *ledger.Ledger) {
		if a := l.Account(ada); a.Level(l.Clock()) > 100*quota.Token {
			t.Errorf("the pool has %v", a.Level(l.Clock()))
		}
	})
}

func TestRefusalsNameTheReason(t *testing.T) {
	c := newCluster(t, 1)
	c.rules(document)
	eu := newAgent(t, c, "eu", "eu-1")
	eu.must()
	for _, tt := range []struct {
		reason string
		change func(*quota.SyncRequest)
		code   quota.RefusalCode
		text   string
	}{
		{"a region that nobody registered", func(r *quota.SyncRequest) { r.Region = "moon" }, quota.RefusedUnknownRegion, `"moon" is not registered`},
		{"another cluster", func(r *quota.SyncRequest) { r.Cluster = "other" }, quota.RefusedWrongCluster, "belongs to cluster other"},
		{"a second store", func(r *quota.SyncRequest) { r.Incarnation.ID = "store-2" }, quota.RefusedSecondStore, "store-2"},
	} {
		a := newAgent(t, c, "eu", "eu-2")
		tt.change(&a.req)
		eventually(t, tt.reason, func() bool { return a.sync() == nil })
		if a.refused == nil || a.refused.Code != tt.code || !strings.Contains(a.refused.Message, tt.text) {
			t.Errorf("%s: have %+v, want code %d with %q", tt.reason, a.refused, tt.code, tt.text)
		}
	}
}

// The log of a steady cluster grows by its ticks, whatever the leases.
func TestSteadyStateWritesTicksOnly(t *testing.T) { bubbletest.Run(t, testSteadyStateWritesTicksOnly) }

func testSteadyStateWritesTicksOnly(t *testing.T) {
	c := newCluster(t, 1)
	c.rules(document)
	eu := newAgent(t, c, "eu", "eu-1")
	var usage []quota.Usage
	for i := range 500 {
		k := quota.Key("api|user=u" + string(rune('A'+i/26%26)) + string(rune('A'+i%26)) + string(rune('0'+i/676)))
		usage = append(usage, quota.Usage{Key: k, Window: 100 * time.Millisecond, Admitted: quota.Token, Denied: quota.Token, Largest: quota.Token, Burst: quota.Token})
	}
	eventually(t, "500 leases", func() bool {
		eu.must(usage...)
		return len(eu.leases) == 500
	})
	entries := func() (n uint64) { return c.members[0].node.fsm.Last().Index }
	var grown uint64
	eventually(t, "the log grows by its ticks", func() bool {
		before, started := entries(), time.Now()
		for time.Since(started) < time.Second {
			eu.must()
			time.Sleep(50 * time.Millisecond)
		}
		grown = entries() - before
		return grown <= 3+uint64(time.Since(started)/c.timing.Tick)
	})
	if grown == 0 {
		t.Error("no tick in a second")
	}
}

func TestHealthAndDrain(t *testing.T) { bubbletest.Run(t, testHealthAndDrain) }

func testHealthAndDrain(t *testing.T) {
	c := newCluster(t, 3)
	l := c.leader()
	client := &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return bubbletest.Dial(ctx, address) },
	}}
	get := func(path string) (int, string) {
		resp, err := client.Get("http://" + l.cfg.AdminAddr + path)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, string(body)
	}
	defer client.CloseIdleConnections()
	for _, path := range []string{"/livez", "/healthz", "/readyz"} {
		if code, body := get(path); code != http.StatusOK {
			t.Errorf("%s: have %d %s", path, code, body)
		}
	}
	if _, body := get("/metrics"); !strings.Contains(body, "quorate_leading 1") {
		t.Errorf("metrics: have %s", body)
	}
	l.node.draining.Store(true)
	if code, body := get("/readyz"); code != http.StatusServiceUnavailable || !strings.Contains(body, "shutting down") {
		t.Errorf("readyz while draining: have %d %s", code, body)
	}
	l.node.draining.Store(false)
	for _, f := range c.followers(l) {
		c.stop(f)
	}
	eventually(t, "not ready without a leader", func() bool {
		code, body := get("/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(body, "no leader")
	})
	if code, _ := get("/livez"); code != http.StatusOK {
		t.Error("livez looks at the other nodes")
	}
}

// A client that stays connected keeps the server of a leader from stopping, but not another node from leading.
func TestLeaderHandsOverBeforeItWaitsForClients(t *testing.T) {
	bubbletest.Run(t, testLeaderHandsOverBeforeItWaitsForClients)
}

func testLeaderHandsOverBeforeItWaitsForClients(t *testing.T) {
	c := newCluster(t, 3, func(cfg *Config) { cfg.Drain = time.Hour })
	l := c.leader()
	conn, err := newClient(l.cfg.GRPCAddr, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	watch, err := healthv1.NewHealthClient(conn).Watch(t.Context(), &healthv1.HealthCheckRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := watch.Recv(); err != nil {
		t.Fatal(err)
	}
	l.cancel()
	c.leader(l)
}

// logged closes seen when a line with the text is written.
type logged struct {
	text string
	once sync.Once
	seen chan struct{}
}

func (l *logged) Write(b []byte) (int, error) {
	if strings.Contains(string(b), l.text) {
		l.once.Do(func() { close(l.seen) })
	}
	return len(b), nil
}

func TestClusterWithoutRegionsSaysHowToAddThem(t *testing.T) {
	l := &logged{text: "quoratectl regions add", seen: make(chan struct{})}
	newCluster(t, 1, func(cfg *Config) {
		cfg.Regions, cfg.Logger = nil, slog.New(slog.NewTextHandler(l, nil))
	})
	select {
	case <-l.seen:
	case <-time.After(time.Minute):
		t.Error("nothing was said")
	}
}
