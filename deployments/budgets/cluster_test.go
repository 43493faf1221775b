//go:build budgets

package budgets

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// clientToken permits costs, overrides and refunds.
const clientToken = "the-token-of-this-test"

// cluster is three coordinators and three regions, each with another kind of Redis. All settings are the defaults, except
// two time-outs that a busy machine would reach.
type cluster struct {
	dir          string // has the binaries, the logs and the coordinators' data
	endpoints    string
	coordinators []*process
	apis         []string // the addresses of the coordinators' HTTP API
	agents       []*agent // that get requests

	eu *redistest.Server
	us *redistest.Watched
	ap *redistest.Cluster
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	c := startCoordinators(t, func(int) []string { return nil })
	c.startRegions(t, c.endpoints)
	return c
}

// startCoordinators starts a cluster without agents. more returns further flags of each node.
func startCoordinators(t *testing.T, more func(node int) []string) *cluster {
	t.Helper()
	c := &cluster{dir: t.TempDir()}
	c.build(t)

	var members, endpoints []string
	for i := range 3 {
		members, endpoints = append(members, fmt.Sprintf("n%d=%s", i+1, address(t))), append(endpoints, address(t))
	}
	c.endpoints = strings.Join(endpoints, ",")
	for i, member := range members {
		name, raft, _ := strings.Cut(member, "=")
		c.apis = append(c.apis, address(t))
		c.coordinators = append(c.coordinators, c.launch(t, "quorate-coordinator", name, append([]string{
			"--node", name, "--data-dir", filepath.Join(c.dir, "data", name), "--initial-cluster", strings.Join(members, ","),
			"--regions", "ap=1,eu=1,us=1", "--raft-addr", raft, "--grpc-addr", endpoints[i], "--admin-addr", address(t), "--raft-stall", "1m",
			"--api-addr", c.apis[i],
		}, more(i)...)...))
	}
	return c
}

// startRegions starts the stores and the agents. That of ap has its own addresses of the coordinators.
func (c *cluster) startRegions(t *testing.T, fromAP string) {
	t.Helper()
	c.eu, c.us, c.ap = redistest.Run(t), redistest.RunSentinels(t, 1, 3), redistest.RunCluster(t, 2, false)
	c.startAgent(t, "eu-1", c.eu.URL(), c.endpoints)
	c.startAgent(t, "us-1", c.us.URL(), c.endpoints)
	c.startAgent(t, "ap-1", c.ap.URL(), fromAP)
	c.startAgent(t, "eu-2", c.eu.URL(), c.endpoints)
}

// startAgent starts an agent, whose name begins with its region. It gets requests until the test ends.
func (c *cluster) startAgent(t *testing.T, name, redis, coordinators string) {
	t.Helper()
	region, _, _ := strings.Cut(name, "-")
	a := &agent{name: name, addr: address(t)}
	c.launch(t, "quorate-agent", name, "--region", region, "--agent", name, "--coordinators", coordinators, "--redis", redis,
		"--http-addr", a.addr, "--grpc-addr", "", "--admin-addr", "", "--client-token-file", filepath.Join(c.dir, "token"), "--redis-timeout", "10s")
	c.agents = append(c.agents, a)
	t.Cleanup(func() { c.leave(name) })
}

// leave sends an agent no more requests.
func (c *cluster) leave(name string) {
	c.agents = slices.DeleteFunc(c.agents, func(a *agent) bool { return a.name == name })
}

func (c *cluster) agent(name string) *agent {
	return c.agents[slices.IndexFunc(c.agents, func(a *agent) bool { return a.name == name })]
}

// ctl runs quoratectl until it succeeds: a busy machine can cause an election at any time.
func (c *cluster) ctl(args ...string) (stdout, stderr []byte, err error) {
	err = retry(func() error {
		cmd := exec.Command(filepath.Join(c.dir, "quoratectl"), append([]string{"--endpoints", c.endpoints, "--timeout", "30s"}, args...)...)
		cmd.Env = []string{}
		stdout, stderr, err = output(cmd)
		return err
	})
	return stdout, stderr, err
}

// do is ctl for a command that must succeed.
func (c *cluster) do(t *testing.T, args ...string) {
	t.Helper()
	_, _, err := c.ctl(args...)
	must(t, err)
}

// read decodes what a command of quoratectl prints.
func (c *cluster) read(into any, args ...string) error {
	stdout, _, err := c.ctl(append(args, "-o", "json")...)
	if err != nil {
		return err
	}
	return json.Unmarshal(stdout, into)
}

// leader returns the index of the coordinator that leads.
func (c *cluster) leader(t *testing.T) (i int) {
	t.Helper()
	must(t, retry(func() error {
		var status struct {
			Leader string `json:"leader"`
		}
		if err := c.read(&status, "cluster", "status"); err != nil {
			return err
		}
		_, err := fmt.Sscanf(status.Leader, "n%d", &i)
		return err
	}))
	return i - 1
}

// apply applies a rule document, and waits until it is in force.
func (c *cluster) apply(t *testing.T, document string) {
	t.Helper()
	c.submit(t, document)
	c.awaitRules(t)
}

// submit is apply without waiting for the regions.
func (c *cluster) submit(t *testing.T, document string) {
	t.Helper()
	path := filepath.Join(c.dir, "rules.yaml")
	must(t, os.WriteFile(path, []byte(document), 0o600))
	c.do(t, "rules", "apply", "--yes", path)
}

// awaitRules waits until all regions have the latest rules, and all agents are ready.
func (c *cluster) awaitRules(t *testing.T) {
	t.Helper()
	for _, a := range c.agents {
		must(t, retry(a.ready))
	}
	must(t, retry(func() error {
		stdout, stderr, err := c.ctl("rules", "get")
		if err == nil && !bytes.Contains(append(stdout, stderr...), []byte("in force now")) {
			return fmt.Errorf("the rules are not in force: %s", stderr)
		}
		return err
	}))
}

// addRegion adds a region with a Redis and the agent NAME-1.
func (c *cluster) addRegion(t *testing.T, name string) {
	t.Helper()
	c.do(t, "regions", "add", name)
	c.startAgent(t, name+"-1", redistest.Run(t).URL(), c.endpoints)
	c.awaitRules(t)
}

// removeRegion removes a region of addRegion, as the manual says.
func (c *cluster) removeRegion(t *testing.T, name string) {
	t.Helper()
	c.do(t, "regions", "drain", name)
	c.leave(name + "-1")
	c.do(t, "regions", "rm", name)
}

// build puts the binaries and the token into the folder of the cluster.
func (c *cluster) build(t *testing.T) {
	t.Helper()
	build := exec.Command("go", "build", "-buildvcs=false", "-o", c.dir, "./cmd/quorate-coordinator",
		"./cmd/quorate-agent", "./cmd/quoratectl")
	build.Dir = "../.."
	_, _, err := output(build)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(c.dir, "token"), []byte(clientToken), 0o600))
}
