package coordinator

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestRulesFromServersGetOverrideReplaces(t *testing.T) {
	t.Parallel()
	server := xdstest.New(t, nil)
	server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	c := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesOf(server, xds.DefaultNode) })
	n := c.leader().node
	inForce(t, n, "http")
	if have := n.documents(); !strings.Contains(have, "override_replaces: all\n") {
		t.Errorf("have\n%s", have)
	}
}

func TestRulesFromADirectoryDoNotGetOverrideReplaces(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "a.yaml"), domain("a"))
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.Dialect = rules.DialectEnvoyproxy
		cfg.Rules = rulesIn(dir)
	})
	n := c.leader().node
	inForce(t, n, "a")
	if have := n.documents(); have != domain("a")+dialectLine {
		t.Errorf("have\n%s", have)
	}
}
