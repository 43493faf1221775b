//go:build clients

package clients

import (
	"os/exec"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/netproxy"
)

// farCluster is a coordinator for the regions eu and us, which both have a round trip of 240 ms to it.
type farCluster struct {
	dir  string
	link *netproxy.Link
}

func startFarCluster(t *testing.T, rules string) farCluster {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "token", token)
	write(t, dir, "rules/rules.yaml", rules)
	raft, grpc := address(t), address(t)
	launch(t, dir, nil, binary(t, "quorate-coordinator"), "--node", "n1", "--data-dir", "data",
		"--initial-cluster", "n1="+raft, "--rules", "rules", "--regions", "eu=1,us=1",
		"--raft-addr", raft, "--grpc-addr", grpc, "--admin-addr", address(t), "--raft-stall", "1m")
	return farCluster{dir, farLink(t, grpc)}
}

// farLink returns a way to an address with a round trip of 240 ms.
func farLink(t *testing.T, target string) *netproxy.Link {
	t.Helper()
	const oneWay = 120 * time.Millisecond
	link, err := netproxy.Listen(netproxy.Config{Target: target, Delay: netproxy.Delay{Min: oneWay, Max: oneWay}})
	must(t, err)
	t.Cleanup(link.Close)
	return link
}

// startAgent returns the URL of an agent that is soon ready.
func (c farCluster) startAgent(t *testing.T, region, redis string, flags ...string) (string, *exec.Cmd) {
	t.Helper()
	addr := address(t)
	command := []string{
		binary(t, "quorate-agent"), "--region", region, "--coordinators", c.link.Addr(), "--redis", redis,
		"--http-addr", addr, "--grpc-addr", "", "--admin-addr", "", "--client-token-file", "token",
		"--redis-timeout", "10s",
	}
	return "http://" + addr, launch(t, c.dir, nil, append(command, flags...)...)
}
