package coordinator

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestRulesFromServersGetOverrideReplacesWithTheUpgrade(t *testing.T) {
	t.Parallel()
	server := xdstest.New(t, nil)
	server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.ClusterVersion = quota.StrictVersion
		cfg.Rules = rulesOf(server, xds.DefaultNode)
	})
	n := c.leader().node
	inForce(t, n, "http")
	before := n.documents()
	if strings.Contains(before, "override_replaces") {
		t.Fatalf("version %d has\n%s", quota.StrictVersion, before)
	}
	if errs, err := n.Propose(t.Context(), ledger.Upgrade{Version: quota.OutageVersion}); err != nil || errs[0] != nil {
		t.Fatal(errs, err)
	}
	eventually(t, "the rules have the key", func() bool { return n.documents() == before+"override_replaces: all\n" })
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
