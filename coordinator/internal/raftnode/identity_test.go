package raftnode

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

func TestParseCluster(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		reason, list string
		want         string
		problems     int
	}{
		{"sorted by node", "n2=b:2, n1=a:1", "n1=a:1,n2=b:2", 0},
		{"IPv6", "n1=[::1]:7601", "n1=[::1]:7601", 0},
		{"nothing", "", "", 1},
		{"no node", "a:1", "", 1},
		{"no port, and port 0", "n1=a,n2=b:0", "", 2},
		{"a node twice, an address twice", "n1=a:1,n1=b:1,n2=a:1", "", 2},
	} {
		have, err := ParseCluster(tt.list)
		problems := 0
		if err != nil {
			problems = strings.Count(err.Error(), ErrCluster.Error())
		}
		if clusterText(have) != tt.want || problems != tt.problems {
			t.Errorf("%s: have %v, %v, want %s and %d problems", tt.reason, have, err, tt.want, tt.problems)
		}
	}
}

func TestTimeoutsNameTheirProblems(t *testing.T) {
	if err := (Timeouts{}).Validate(); err != nil {
		t.Errorf("defaults: %v", err)
	}
	err := Timeouts{Heartbeat: time.Second, Election: time.Millisecond, LeaderLease: 2 * time.Second}.Validate()
	for _, want := range []string{"election timeout: 1ms is below 5ms", "leader-lease timeout: 2s is above", "election timeout: 1ms is below the heartbeat"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want it to say %q", err, want)
		}
	}
}

func TestContradictionsAreRefusedAtStart(t *testing.T) {
	bubbletest.Run(t, testContradictionsAreRefusedAtStart)
}

func testContradictionsAreRefusedAtStart(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	for _, tt := range []struct {
		reason string
		change func(*Config)
		want   error
		text   string
	}{
		{"the directory is in use", func(*Config) {}, ErrDataDir, "locked by another process"},
		{
			"the directory is another node's", func(cfg *Config) { cfg.Node, cfg.Advertise = "n2", "" }, ErrMismatch,
			"was created with --node n1, not n2",
		},
		{"the node is not in the list", func(cfg *Config) { cfg.Node = "n9" }, ErrCluster, `node "n9" is not in the list`},
		{"the name has a slash", func(cfg *Config) { cfg.Node = "n/1" }, ErrCluster, `"n/1" is not a valid node name`},
	} {
		if tt.want != ErrDataDir {
			c.stop(c.members[0])
		}
		cfg := c.members[0].cfg
		tt.change(&cfg)
		_, err := Open(t.Context(), cfg)
		if !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.text) {
			t.Errorf("%s: have %v, want %v with %q", tt.reason, err, tt.want, tt.text)
		}
	}
}

func TestNodesOfAnotherClusterAndOtherDirectoriesAreRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.propose("a")
	c.id = "c-1"
	address := c.members[0].cfg.Bind
	id := c.members[0].node.id
	dial := func(member raft.ServerID, cluster string) error {
		cfg := c.members[0].cfg
		cfg.Cluster = func() string { return cluster }
		s := &stream{cfg: cfg, directories: &directories{}, ctx: t.Context()}
		conn, err := s.Dial(memberAddress(member, address), patient)
		if err == nil {
			conn.Close()
		}
		return err
	}
	if err := dial(id, "c-1"); err != nil {
		t.Errorf("the same cluster: %v", err)
	}
	if err := dial(id, ""); err != nil {
		t.Errorf("a node that knows no cluster yet: %v", err)
	}
	if err := dial(id, "c-2"); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "belongs to cluster c-2") {
		t.Errorf("another cluster: have %v", err)
	}
	if err := dial("n1/lost", "c-1"); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "this is not member n1/lost, but "+string(id)) {
		t.Errorf("a message for another directory at the same address: have %v", err)
	}
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET / HTTP/1.1\r\n\r\n")
	conn.SetReadDeadline(time.Now().Add(patient))
	if n, err := conn.Read(make([]byte, 1)); err == nil {
		t.Errorf("a browser: have %d bytes, want the connection closed", n)
	}
}

func TestMutualTLS(t *testing.T) {
	t.Parallel()
	ca := identitytest.New(t)
	secure := func(cfg *Config, ca *identitytest.CA, path string) {
		cfg.ServerTLS, cfg.ClientTLS = ca.Server(path), ca.Client(path)
	}
	c := newCluster(t, 3, func(cfg *Config) { secure(cfg, ca, "coordinator/"+cfg.Node) })
	c.propose("a")
	c.agree("[a]")
	address := c.members[0].cfg.Bind
	for _, tt := range []struct {
		reason string
		change func(*Config)
		want   string
	}{
		{"", func(*Config) {}, ""},
		{"no TLS", func(cfg *Config) { cfg.ClientTLS = nil }, ""},
		{"no certificate", func(cfg *Config) { cfg.ClientTLS.Certificates = nil }, ""},
		{"a certificate of another CA", func(cfg *Config) {
			secure(cfg, identitytest.New(t), "coordinator/n2")
			cfg.ClientTLS.RootCAs = ca.Pool
		}, ""},
		{
			"the certificate of another node", func(cfg *Config) { secure(cfg, ca, "coordinator/n3") },
			"the certificate of coordinator n2 belongs to coordinator n3",
		},
		{
			"the certificate of an agent", func(cfg *Config) { secure(cfg, ca, "agent/us/n2") },
			"belongs to agent n2 of region us",
		},
	} {
		cfg := c.members[1].cfg
		cfg.Advertise, cfg.ClientTLS = cfg.Bind, ca.Client("coordinator/n2")
		tt.change(&cfg)
		s := &stream{cfg: cfg, directories: &directories{}, ctx: t.Context()}
		conn, err := s.Dial(memberAddress(c.members[0].node.id, address), patient)
		if err == nil {
			conn.Close()
		}
		if (err == nil) != (tt.reason == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%q: have %v, want %q", tt.reason, err, tt.want)
		}
	}
}
