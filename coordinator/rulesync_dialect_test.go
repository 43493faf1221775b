package coordinator

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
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

// The operator adds the setting, and changes no file.
func TestADirectoryGetsTheDialectOfTheSetting(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesIn(dir) })
	m := c.leader()
	inForce(t, m.node, "a")
	c.stop(m)
	m.cfg.Dialect = rules.DialectEnvoyproxy
	c.start(m)
	eventually(t, "the rules have the dialect", func() bool { return m.node.documents() == domain("a")+dialectLine })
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
