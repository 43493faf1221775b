package scale_test

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/bench/agentbench"
)

// shop has the budget of the customers and the rate limit of the keys.
const shop = `domain: shop
descriptors:
- key: org
  rate_limit: {unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window, notify_at: [50%]}}
- {key: user, rate_limit: {unit: hour, requests_per_unit: 10, quota: {algorithm: token_bucket}}}
`

// cluster is one coordinator and two regions, with an agent and a Redis each.
type cluster struct {
	*harness.Cluster
	sim  string            // the path of quorate-sim
	dir  string            // where commands run
	urls map[string]string // of the servers that calls name
	pids []int             // of all servers
}

// start returns a cluster with n customers, n keys with leases, and a tenth as many rules and blocks.
func start(b *testing.B, sim string, n int) *cluster {
	c := &cluster{sim: sim, dir: b.TempDir()}
	c.Cluster = harness.StartCoordinators(b, harness.Config{Regions: []string{"eu", "us"}})
	leader := c.Coordinators[0]
	c.pids = []int{leader.PID()}
	c.urls = map[string]string{"api": "http://" + leader.APIAddr, "console": "http://" + leader.AdminAddr}
	c.writeFiles(b, n)
	harness.Await(b, "the rules are applied", func() error {
		return c.Command("rules", "apply", filepath.Join(c.dir, "rules")).Run()
	})
	for _, name := range []string{"us-1", "eu-1"} {
		redis := redistest.Run(b)
		agent := c.StartAgent(b, name, redis.URL(), c.Endpoints, harness.PatientRedis)
		harness.AwaitReady(b, agent.URL())
		c.pids = append(c.pids, redis.PID(), agent.PID())
		c.urls["agent"] = agent.URL()
	}
	c.run(b, "quoratectl customers import --domain shop customers.csv")
	c.run(b, "quoratectl block --domain shop --key user --file blocks.txt")
	c.sendTraffic(b, n)
	for command, row := range map[string]string{
		"quoratectl leases ls --limit 100000":    "user=u",
		"quoratectl usage --domain shop -o json": `"used": 12000`,
	} {
		harness.Await(b, command+" has all rows", func() error {
			answer, _ := c.run(b, command)
			if have := strings.Count(answer, row); have < n {
				return fmt.Errorf("have %d of %d in %.1000s", have, n, answer)
			}
			return nil
		})
	}
	return c
}

// writeFiles writes what the commands read. Half of the rules are in shop, and the others in domains of ten.
func (c *cluster) writeFiles(b *testing.B, n int) {
	const route = "- {key: route, value: r%d, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 600}}]}\n"
	const feature = "- {key: feature, value: f%d, descriptors: [{key: org, rate_limit: {unit: month, requests_per_unit: 900}}]}\n"
	team := lines(route, 9) + lines(feature, 1)
	for i := range n / 200 {
		harness.Write(b, c.dir, fmt.Sprintf("rules/team%d.yaml", i), fmt.Sprintf("domain: team%d\ndescriptors:\n%s", i, team))
	}
	harness.Write(b, c.dir, "rules/shop.yaml", shop+lines(route, n/20-2-n/200)+lines(feature, n/200))
	harness.Write(b, c.dir, "customers.csv", "org,limit\n"+lines("c%d,20000\n", n))
	harness.Write(b, c.dir, "blocks.txt", lines("b%d\n", n/10))
	for i := 1; i <= runs; i++ {
		edited := strings.Replace(team, "600", fmt.Sprint(600+i), 1)
		harness.Write(b, c.dir, fmt.Sprintf("edit%d.yaml", i), "domain: team0\ndescriptors:\n"+edited)
		harness.Write(b, c.dir, fmt.Sprintf("row%d.csv", i), fmt.Sprintf("org,limit\nc8%d,9\n", i))
	}
	log := []string{"time,user"}
	for i := range large { // the same number of requests for both clusters
		at := time.Date(2026, time.March, 2, 0, 0, i/10, 0, time.UTC)
		log = append(log, fmt.Sprintf("%s,u%d", at.Format(time.RFC3339), i%n))
	}
	harness.Write(b, c.dir, "access.csv", strings.Join(log, "\n"))
}

// lines formats each number from 1 to n.
func lines(format string, n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, format, i+1)
	}
	return text.String()
}

// sendTraffic takes each customer past the threshold of an event, and each key past the standing share of its region.
func (c *cluster) sendTraffic(b *testing.B, n int) {
	const callers = 32
	failures := make(chan error, callers)
	for first := range callers {
		go func() {
			var err error
			for i := first + 1; i <= n && err == nil; i += callers {
				line := fmt.Sprintf(`agent POST /v1/check {"domain":"shop","descriptors":[{"org":"c%d"},{"user":"u%[1]d"}],`+
					`"hits":[12000,7]}`, i)
				err = harness.Retry(func() error { // a check is denied if its lease is late
					_, err := c.request(line)
					return err
				})
			}
			failures <- err
		}()
	}
	for range callers {
		harness.Must(b, <-failures)
	}
}

// run makes a call, which must succeed. It returns the answer, and the CPU time of the command and all servers.
func (c *cluster) run(b *testing.B, line string) (answer string, cpu time.Duration) {
	before := c.serverCPU(b)
	words := strings.Fields(line)
	if c.urls[words[0]] != "" {
		for request := range strings.SplitSeq(line, " + ") {
			body, err := c.request(request)
			harness.Must(b, err)
			answer += body
		}
		return answer, c.serverCPU(b) - before
	}
	cmd := c.Command(words[1:]...)
	if words[0] == "quorate-sim" {
		cmd = exec.Command(c.sim, words[1:]...)
	}
	cmd.Dir = c.dir
	stdout, stderr, err := harness.Output(cmd)
	if words[1] != "doctor" || cmd.ProcessState.ExitCode() != 1 { // doctor objects to a single coordinator
		harness.Must(b, err)
	}
	own := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return string(stdout) + string(stderr), own + c.serverCPU(b) - before
}

func (c *cluster) request(line string) (string, error) {
	words := strings.Fields(line)
	req, err := http.NewRequest(words[1], c.urls[words[0]]+words[2], strings.NewReader(strings.Join(words[3:], " ")))
	if err != nil {
		return "", err
	}
	req.Header.Set("Content-Type", "application/json")
	if words[0] == "agent" {
		req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s: %s", line, resp.Status, body)
	}
	return string(body), err
}

func (c *cluster) serverCPU(b *testing.B) (sum time.Duration) {
	for _, pid := range c.pids {
		cpu, err := agentbench.CPUTime(pid)
		harness.Must(b, err)
		sum += cpu
	}
	return sum
}
