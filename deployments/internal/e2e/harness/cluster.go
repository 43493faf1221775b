package harness

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// ClientToken permits costs, overrides and refunds at the agents of a Cluster.
const ClientToken = "the-token-of-these-tests"

// Config describes the coordinators of a Cluster.
type Config struct {
	// Nodes is the number of coordinators, n1 and so on. Zero means one.
	Nodes int
	// Regions are the names of the regions, which have equal weights.
	Regions []string
	// Rules are the first rule documents. Without any, no agent is ready before `rules apply`.
	Rules []string
	// Flags returns further flags of a node, counted from 0. It may be nil.
	Flags func(node int) []string
}

// Cluster is coordinators with default settings, except a timeout that a busy machine would reach.
type Cluster struct {
	// Dir has the coordinators' data in data/NODE, and the ClientToken in the file token.
	Dir string
	// Endpoints are the coordinators' addresses, as agents and quoratectl take them.
	Endpoints    string
	Coordinators []*Coordinator

	quoratectl string
}

// Coordinator is one node, with the addresses of its billing API and of its metrics.
type Coordinator struct {
	*Process
	APIAddr, AdminAddr string
}

// StartCoordinators starts a cluster without agents. It does not wait for a leader.
func StartCoordinators(t testing.TB, cfg Config) *Cluster {
	t.Helper()
	c := &Cluster{Dir: t.TempDir(), quoratectl: Binary(t, "quoratectl")}
	Write(t, c.Dir, "token", ClientToken)
	for i, document := range cfg.Rules {
		Write(t, c.Dir, fmt.Sprintf("rules/%d.yaml", i), document)
	}
	var members, endpoints []string
	for i := range max(cfg.Nodes, 1) {
		members = append(members, fmt.Sprintf("n%d=%s", i+1, Address(t)))
		endpoints = append(endpoints, Address(t))
	}
	c.Endpoints = strings.Join(endpoints, ",")
	for i, member := range members {
		name, raft, _ := strings.Cut(member, "=")
		node := &Coordinator{APIAddr: Address(t), AdminAddr: Address(t)}
		flags := []string{
			"--node", name, "--data-dir", filepath.Join(c.Dir, "data", name), "--raft-stall", "1m",
			"--initial-cluster", strings.Join(members, ","), "--regions", strings.Join(cfg.Regions, "=1,") + "=1",
			"--raft-addr", raft, "--grpc-addr", endpoints[i], "--admin-addr", node.AdminAddr, "--api-addr", node.APIAddr,
		}
		if len(cfg.Rules) > 0 {
			flags = append(flags, "--rules", filepath.Join(c.Dir, "rules"))
		}
		if cfg.Flags != nil {
			flags = append(flags, cfg.Flags(i)...)
		}
		node.Process = Background(t, nil, "quorate-coordinator", flags...)
		c.Coordinators = append(c.Coordinators, node)
	}
	return c
}

// Command returns a call of quoratectl for this cluster.
func (c *Cluster) Command(args ...string) *exec.Cmd {
	cmd := exec.Command(c.quoratectl, append([]string{"--endpoints", c.Endpoints, "--timeout", "30s"}, args...)...)
	cmd.Env = []string{}
	return cmd
}

// Ctl runs quoratectl once, and returns its standard output. It must succeed.
func (c *Cluster) Ctl(t testing.TB, args ...string) string {
	t.Helper()
	stdout, _, err := Output(c.Command(args...))
	Must(t, err)
	return string(stdout)
}
