package coordinator

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

const dialectLine = "dialect: envoyproxy\n"

// documents returns the text of all documents in force.
func (n *Node) documents() (text string) {
	n.fsm.View(func(l *ledger.Ledger) {
		for _, s := range l.Current().Sources {
			text += s.Text
		}
	})
	return text
}

// raise commits an upgrade, whatever agents there are.
func (n *Node) raise(t *testing.T) {
	t.Helper()
	if errs, err := n.Propose(t.Context(), ledger.Upgrade{Version: quota.DialectVersion}); err != nil || errs[0] != nil {
		t.Fatal(errs, err)
	}
}

func TestRulesFromServersGetTheirDialectWithTheUpgrade(t *testing.T) {
	t.Parallel()
	server := xdstest.New(t, nil)
	server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	c := newCluster(t, 1, atFirstVersion, func(cfg *Config) { cfg.Rules = rulesOf(server, xds.DefaultNode) })
	n := c.leader().node
	inForce(t, n, "http")
	before := n.documents()
	if strings.Contains(before, "dialect") {
		t.Fatalf("the first version has\n%s", before)
	}
	n.raise(t)
	eventually(t, "the rules have the dialect", func() bool { return n.documents() == before+dialectLine })
}

func TestTheDialectOfServersInANewCluster(t *testing.T) {
	t.Parallel()
	server := xdstest.New(t, nil)
	server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	for dialect, want := range map[rules.Dialect]bool{"": true, rules.DialectQuorate: false} {
		n := newCluster(t, 1, func(cfg *Config) { cfg.Rules, cfg.Dialect = rulesOf(server, xds.DefaultNode), dialect }).leader().node
		inForce(t, n, "http")
		if have := n.documents(); strings.Contains(have, dialectLine) != want {
			t.Errorf("with the setting %q, the first rules are\n%s", dialect, have)
		}
	}
}

// The operator adds the setting before the upgrade, and changes no file.
func TestTheDialectOfADirectoryWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	const advice = "quoratectl cluster upgrade"
	dir, log := t.TempDir(), &logBuffer{}
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, atFirstVersion, func(cfg *Config) { cfg.Rules, cfg.Logger = rulesIn(dir), slog.New(slog.NewTextHandler(log, nil)) })
	m := c.leader()
	inForce(t, m.node, "a")
	c.stop(m)
	m.cfg.Dialect = rules.DialectEnvoyproxy
	c.start(m)
	eventually(t, "the node says what to do", func() bool { return strings.Contains(m.node.Status().RulesProblem, advice) })
	newAgent(t, c, "eu", "eu-1").must()
	if have := m.node.documents(); have != domain("a") {
		t.Errorf("the first version has\n%s", have)
	}
	m.node.raise(t)
	eventually(t, "the rules have the dialect", func() bool {
		return m.node.documents() == domain("a")+dialectLine && m.node.Status().RulesProblem == ""
	})
	if n := log.count("failed to load some rules"); n != 1 {
		t.Errorf("the problem was logged %d times, want once", n)
	}
}

func TestWrongDialectSettings(t *testing.T) {
	for want, cfg := range map[string]Config{
		"did you mean `envoyproxy`?":                  {Dialect: "envoyprox", Rules: rulesIn("rules")},
		"quoratectl rules apply --dialect envoyproxy": {Dialect: rules.DialectEnvoyproxy},
	} {
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
}
