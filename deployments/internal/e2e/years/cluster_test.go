//go:build years && linux && amd64

package years

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var (
	nodeNames   = []string{"n1", "n2", "n3"}
	regionNames = []string{"ap", "eu", "us"}
)

const (
	operator      = "operator/ops"
	billingSystem = "billing/system"
)

// cluster is three coordinators and three regions with mTLS, on a clock that the test moves.
type cluster struct {
	*clock
	t        *testing.T
	bin, dir string

	nodes     []*harness.Process
	endpoints string
	apiAddr   string
	regions   map[string]*region
	// away is the region that is partitioned or stopped, if any.
	away string
	// issued is when the certificates were last renewed.
	issued time.Time
}

type region struct {
	agent, redis   *harness.Process
	url, redisAddr string
}

func startCluster(t *testing.T, start time.Time, webhookURL string) *cluster {
	bin, err := buildWithClock()
	harness.Must(t, err)
	c := &cluster{clock: newClock(t, start), t: t, bin: bin, dir: t.TempDir(), regions: map[string]*region{}}
	harness.Write(t, c.dir, "token", harness.ClientToken)
	harness.Write(t, c.dir, "revoked", "")
	harness.Write(t, c.dir, "webhook.secret", "whsec_"+strings.Repeat("test", 8))
	c.certs("init")
	c.renewCertificates()
	c.launchNodes(webhookURL)
	c.ctl("cluster", "status", "--wait", harness.Patience.String())
	for _, name := range regionNames {
		c.launchRegion(name)
	}
	c.apply("clock", plan("probe", "day", "strict"))
	for _, r := range c.regions {
		harness.AwaitReady(t, r.url)
	}
	c.ctl("customers", "set", "--domain", "clock", "probe=today", "--limit", "1") // its period shows the books' date
	return c
}

func (c *cluster) launchNodes(webhookURL string) {
	var members, endpoints []string
	for _, name := range nodeNames {
		members = append(members, name+"="+harness.Address(c.t))
		endpoints = append(endpoints, harness.Address(c.t))
	}
	c.endpoints = strings.Join(endpoints, ",")
	for i, member := range members {
		name, raft, _ := strings.Cut(member, "=")
		c.apiAddr = harness.Address(c.t)
		command := c.commandLine("quorate-coordinator", "coordinator/"+name,
			"--node", name, "--data-dir", name, "--initial-cluster", strings.Join(members, ","),
			"--regions", strings.Join(regionNames, "=1,")+"=1", "--revoked-file", "revoked",
			"--raft-addr", raft, "--grpc-addr", endpoints[i], "--api-addr", c.apiAddr, "--admin-addr", harness.Address(c.t),
			"--webhook-url", webhookURL, "--webhook-secret-file", "webhook.secret",
			"--raft-stall", "20000h") // a step in the middle of a commit is no stalled disk
		c.nodes = append(c.nodes, harness.Launch(c.t, c.dir, c.env("coordinators"), command...))
	}
}

func (c *cluster) launchRegion(name string) {
	httpAddr := harness.Address(c.t)
	r := &region{url: "http://" + httpAddr, redisAddr: harness.Address(c.t)}
	host, port, err := net.SplitHostPort(r.redisAddr)
	harness.Must(c.t, err)
	r.redis = harness.Launch(c.t, c.t.TempDir(), append(c.env(name), "LD_PRELOAD="+filepath.Join(c.bin, redisClock)),
		"redis-server", "--bind", host, "--port", port, "--save", "", "--appendonly", "yes")
	r.agent = harness.Launch(c.t, c.dir, c.env(name), c.commandLine("quorate-agent", agentOf(name),
		"--agent", name+"-1", "--region", name, "--coordinators", c.endpoints, "--redis", "redis://"+r.redisAddr,
		"--http-addr", httpAddr, "--grpc-addr", harness.Address(c.t), "--admin-addr", harness.Address(c.t),
		"--client-token-file", "token", harness.PatientRedis)...)
	c.regions[name] = r
}

func agentOf(region string) string { return fmt.Sprintf("agent/%s/%[1]s-1", region) }

// certFile returns the path of an identity's certificate or key.
func (c *cluster) certFile(identity, extension string) string {
	return filepath.Join(c.dir, "certs", strings.ReplaceAll(identity, "/", "-")+extension)
}

func (c *cluster) commandLine(program, identity string, args ...string) []string {
	return slices.Concat([]string{filepath.Join(c.bin, program)}, args, []string{
		"--tls-cert", c.certFile(identity, ".crt"), "--tls-key", c.certFile(identity, ".key"),
		"--tls-ca", c.certFile("ca", ".crt"),
	})
}

// run runs a command in the office, and returns its standard output.
func (c *cluster) run(line ...string) (string, error) {
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Dir = c.dir
	cmd.Env = append(c.env("office"), "QUORATE_ENDPOINTS="+c.endpoints, "QUORATE_TIMEOUT=30s")
	stdout, _, err := harness.Output(cmd)
	return string(stdout), err
}

func (c *cluster) tryCtl(args ...string) (string, error) {
	return c.run(c.commandLine("quoratectl", operator, args...)...)
}

// ctl repeats a call of quoratectl until it succeeds, because an election can follow each step of the clock.
func (c *cluster) ctl(args ...string) (stdout string) {
	c.t.Helper()
	c.await("quoratectl succeeds", func() (err error) {
		stdout, err = c.tryCtl(args...)
		return err
	})
	return stdout
}

func (c *cluster) certs(args ...string) {
	c.t.Helper()
	_, err := c.run(append([]string{filepath.Join(c.bin, "quoratectl"), "certs"}, args...)...)
	harness.Must(c.t, err)
}

func (c *cluster) renewCertificates() {
	for _, name := range nodeNames {
		c.certs("issue", "--force", "--host", "localhost", "coordinator/"+name)
	}
	for _, name := range regionNames {
		c.certs("issue", "--force", agentOf(name))
	}
	c.certs("issue", "--force", operator, billingSystem)
	c.issued = c.now()
}

// planLimit is what each plan includes in a period.
const planLimit = 1000

// plan returns a descriptor with a budget. more are further settings of its quota.
func plan(key, unit, enforcement string, more ...string) string {
	return fmt.Sprintf("{key: %s, rate_limit: {unit: %s, requests_per_unit: %d, "+
		"quota: {algorithm: fixed_window, enforcement: %s, %s}}}", key, unit, planLimit, enforcement, strings.Join(more, ","))
}

// apply sets the rules of a domain, and waits until they are in force.
func (c *cluster) apply(domain string, descriptors ...string) {
	c.t.Helper()
	file := domain + ".yaml"
	harness.Write(c.t, c.dir, file, fmt.Sprintf("{domain: %s, descriptors: [%s]}", domain, strings.Join(descriptors, ",")))
	c.await("the rules are in force", func() error {
		return contains(c.ctl("rules", "apply", "--yes", file), "in force now")
	})
}

func contains(have, want string) error {
	if !strings.Contains(have, want) {
		return fmt.Errorf("have %q, want %q in it", have, want)
	}
	return nil
}

// await is harness.Await with the date, and at a slower pace, since most attempts start a process or flush all regions.
func (c *cluster) await(what string, try func() error) {
	c.t.Helper()
	harness.Await(c.t, fmt.Sprintf("%s (%s)", what, c.now().Format(time.DateTime)), func() error {
		err := try()
		if err != nil {
			time.Sleep(300 * time.Millisecond)
		}
		return err
	})
}

// flush waits until the books have today's date, and the usage of all regions but the one that is away.
func (c *cluster) flush() {
	c.t.Helper()
	c.await("the books are up to date", func() error {
		e := c.export("clock", "current")
		if away := strings.Join(e.AwayRegions, ","); away != c.away {
			return fmt.Errorf("have %q away, want %q", away, c.away)
		}
		if p := e.Rows[0].Period; !p.End.Equal(c.now().Truncate(day).Add(day)) {
			return fmt.Errorf("today is %v", p.span)
		}
		return nil
	})
}

// propagate gives changes the two seconds in which they reach all connected regions.
func (c *cluster) propagate() {
	c.t.Helper()
	c.flush()
	time.Sleep(2 * time.Second)
	c.flush()
}

// travel skips to a time with no usage in flight, and waits until the cluster has arrived.
func (c *cluster) travel(to time.Time) {
	c.t.Helper()
	if to.Sub(c.issued) > 300*day {
		c.renewCertificates()
	}
	c.flush()
	c.skipTo(to)
	c.flush()
}

// partition separates a region from the coordinators, by revoking its certificate. A proxy could not do that, because
// agents follow redirects to the leader.
func (c *cluster) partition(region string) {
	c.flush()
	harness.Write(c.t, c.dir, "revoked", agentOf(region)+"\n")
	c.away = region
	c.flush()
}

func (c *cluster) heal() {
	harness.Write(c.t, c.dir, "revoked", "")
	c.away = ""
	c.propagate()
}

func (c *cluster) stopAgent(region string) {
	c.regions[region].agent.Stop(c.t)
	c.away = region
}

func (c *cluster) startAgents(regions ...string) {
	for _, name := range regions {
		c.regions[name].agent.Start(c.t)
	}
	for _, name := range regions {
		harness.AwaitReady(c.t, c.regions[name].url)
	}
	c.away = ""
}
