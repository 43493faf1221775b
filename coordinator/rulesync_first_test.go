package coordinator

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

// waitsForRules syncs until the agent is told why there are no rules. It must get no configuration.
func (a *agent) waitsForRules(why string) {
	a.t.Helper()
	eventually(a.t, "the agent is told "+why, func() bool {
		if a.answered() || a.req.Config != 0 {
			a.t.Fatalf("the agent has got a session, or the configuration %d", a.req.Config)
		}
		return a.refused != nil && a.refused.Code == quota.RefusedNoRules && strings.Contains(a.refused.Message, why)
	})
}

// rulesOf is the rules that a server has for a node id.
func rulesOf(s *xdstest.Server, node string) RuleSource {
	return xds.New(xds.Server{Address: s.Address, Node: node})
}

func TestASilentServerGivesNoFirstRules(t *testing.T) {
	t.Parallel()
	const why = `sends no rules for the node id "typo"`
	server, log := xdstest.New(t, nil), &logBuffer{}
	server.Set(xds.DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.Rules, cfg.Logger = rulesOf(server, "typo"), slog.New(slog.NewTextHandler(log, nil))
	})
	n := c.members[0].node
	eu := newAgent(t, c, "eu", "eu-1")
	eu.waitsForRules(why)
	if err, s := n.ready(), n.Status(); err == nil || !strings.Contains(err.Error(), why) || s.RulesProblem != err.Error() {
		t.Errorf("have the readiness %v and the problem %q", err, s.RulesProblem)
	}
	eventually(t, "the log says why", func() bool { return log.count("sends no rules for the node id") == 1 })

	server.Set("typo") // a gateway without a policy
	eu.must()
	eventually(t, "the node is ready", func() bool { return n.ready() == nil && n.Status().RulesProblem == "" })
}

func TestStoredRulesOutlastASilentServer(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	m := c.leader()
	c.rules(domain("stored"))
	c.stop(m)
	m.cfg.Rules = rulesOf(xdstest.New(t, nil), "typo")
	c.start(m)
	newAgent(t, c, "eu", "eu-1").must()
	eventually(t, "the silence is a problem", func() bool { return strings.HasPrefix(m.node.Status().RulesProblem, "xds://") })
	if text := m.node.documents(); m.node.ready() != nil || text != domain("stored") {
		t.Errorf("have the readiness %v and the documents %q", m.node.ready(), text)
	}
}
