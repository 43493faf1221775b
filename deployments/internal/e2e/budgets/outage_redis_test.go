//go:build budgets

package budgets

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// effect is the worst that a failure does to the agents.
type effect int

const (
	// stillAnswers: an agent can always find out whether its call has run.
	stillAnswers effect = iota
	// hangs: it can find out only after the recovery.
	hangs
	// shutsDown: the same, but only of the calls that were in flight. Later ones get no connection.
	shutsDown
	// losesData: it may never find out, and acknowledged writes are gone.
	losesData
)

// redisFailure is one row of TestRedisFailuresNeverOverbill.
type redisFailure struct {
	name   string
	effect effect
	start  func(*testing.T) failingRedis
}

// failingRedis is a running Redis with the steps of its failure.
type failingRedis struct {
	url        string
	agentFlags []string
	// prepare runs under load, before the failure. It may be nil.
	prepare func()
	fail    func()
	// recover is nil for a planned failover, which is over when fail returns.
	recover func()
}

var redisFailures = []redisFailure{
	{"slow", stillAnswers, slowRedis},
	{"full", stillAnswers, fullRedis},
	{"pause", hangs, pausedRedis},
	{"blackhole", hangs, blackholedRedis},
	{"restart-aof", shutsDown, restartWithAOF},
	{"crash-empty", losesData, crashWithoutData},
	{"crash-snapshot", losesData, crashWithSnapshot},
	{"sentinel-planned", losesData, sentinelFailover},
	{"replica-lags", losesData, failoverToLaggingReplica},
	{"durable-restart-aof", shutsDown, durable(restartWithAOF)},
	{"durable-replica-lags", losesData, durable(failoverToLaggingReplica)},
	{"cluster-planned", stillAnswers, clusterFailover},
	{"cluster-replica-lags", losesData, clusterFailoverToLaggingReplica},
}

// tell sends Redis a command that must succeed.
func tell(t *testing.T, server *redistest.Server, command string) {
	t.Helper()
	_, err := server.Do(strings.Fields(command)...)
	must(t, err)
}

func durable(start func(*testing.T) failingRedis) func(*testing.T) failingRedis {
	return func(t *testing.T) failingRedis {
		redis := start(t)
		redis.agentFlags = []string{"--redis-durable"}
		return redis
	}
}

func slowRedis(t *testing.T) failingRedis {
	const oneWay = 50 * time.Millisecond
	link := harness.Link(t, redistest.Run(t).Addr(), 0)
	return failingRedis{
		url:     "redis://" + link.Addr(),
		fail:    func() { link.SetDelay(netproxy.Delay{Min: oneWay, Max: oneWay}) },
		recover: func() { link.SetDelay(netproxy.Delay{}) },
	}
}

func fullRedis(t *testing.T) failingRedis {
	server := redistest.Run(t)
	return failingRedis{
		url:     server.URL(),
		fail:    func() { tell(t, server, "CONFIG SET maxmemory 1") },
		recover: func() { tell(t, server, "CONFIG SET maxmemory 0") },
	}
}

func pausedRedis(t *testing.T) failingRedis {
	server := redistest.Run(t)
	return failingRedis{
		url:     server.URL(),
		fail:    func() { must(t, server.Pause()) },
		recover: func() { must(t, server.Resume()) },
	}
}

func blackholedRedis(t *testing.T) failingRedis {
	link := harness.Link(t, redistest.Run(t).Addr(), 0)
	return failingRedis{url: "redis://" + link.Addr(), fail: link.Cut, recover: link.Heal}
}

func restartWithAOF(t *testing.T) failingRedis {
	server := redistest.Run(t, "--appendonly", "yes")
	return failingRedis{
		url: server.URL(),
		fail: func() {
			if _, err := server.Do("SHUTDOWN"); !errors.Is(err, io.EOF) {
				t.Fatalf("Redis does not shut down: %v", err)
			}
		},
		recover: func() { must(t, server.Restart(true)) },
	}
}

func crashWithoutData(t *testing.T) failingRedis {
	server := redistest.Run(t)
	return failingRedis{
		url:     server.URL(),
		fail:    func() { must(t, server.Kill()) },
		recover: func() { must(t, server.Restart(false)) },
	}
}

func crashWithSnapshot(t *testing.T) failingRedis {
	server := redistest.Run(t)
	return failingRedis{
		url: server.URL(),
		prepare: func() {
			must(t, server.Save())
			time.Sleep(4 * time.Second)
		},
		fail:    func() { must(t, server.Kill()) },
		recover: func() { must(t, server.Restart(true)) },
	}
}

// sentinelFailover loses data, because the old primary takes writes until the agents have heard of the new one.
func sentinelFailover(t *testing.T) failingRedis {
	watched := redistest.RunSentinels(t, 1, 1)
	sentinel := watched.Sentinels[0]
	tell(t, sentinel, "SENTINEL SET "+watched.Name+" down-after-milliseconds 30000 failover-timeout 180000") // defaults
	return failingRedis{url: watched.URL(), fail: func() {
		harness.Await(t, "the failover begins", func() error {
			_, err := sentinel.Do("SENTINEL", "FAILOVER", watched.Name)
			return err
		})
		harness.Await(t, "the Sentinel names the new primary", func() error {
			primary, err := watched.Primary()
			if primary == watched.Servers[0] {
				return errors.New("it names the old one")
			}
			return err
		})
	}}
}

// crashAheadOf kills a primary whose replica lacks the last three seconds.
func crashAheadOf(t *testing.T, primary, replica *redistest.Server) {
	tell(t, replica, "CONFIG SET masterauth wrong") // so that it cannot reconnect
	tell(t, replica, "CLIENT KILL TYPE master")
	time.Sleep(3 * time.Second)
	must(t, primary.Kill())
}

// failoverToLaggingReplica keeps the address, as a hosted Redis does.
func failoverToLaggingReplica(t *testing.T) failingRedis {
	primary, replica := redistest.Run(t), redistest.Run(t)
	must(t, replica.ReplicaOf(primary))
	link := harness.Link(t, primary.Addr(), 0)
	return failingRedis{
		url:  "redis://" + link.Addr(),
		fail: func() { crashAheadOf(t, primary, replica) },
		recover: func() {
			must(t, replica.ReplicaOf(nil))
			link.SetTarget(replica.Addr())
		},
	}
}

// startRedisCluster returns a cluster of two shards, and the nodes of the first. It fails over only on command.
func startRedisCluster(t *testing.T) (url string, primary, replica *redistest.Server) {
	c := redistest.RunCluster(t, 2, true)
	for _, node := range c.Nodes {
		tell(t, node, "CONFIG SET cluster-node-timeout 60000")
	}
	return c.URL(), c.Nodes[0], c.Nodes[2]
}

// clusterFailover loses nothing, because the primary holds writes until its replica has caught up.
func clusterFailover(t *testing.T) failingRedis {
	url, _, replica := startRedisCluster(t)
	return failingRedis{url: url, fail: func() {
		tell(t, replica, "CLUSTER FAILOVER")
		harness.Await(t, "the replica is promoted", func() error {
			role, err := replica.Do("ROLE")
			if err == nil && !strings.HasPrefix(role, "master") {
				return fmt.Errorf("its role is %q", role)
			}
			return err
		})
	}}
}

func clusterFailoverToLaggingReplica(t *testing.T) failingRedis {
	url, primary, replica := startRedisCluster(t)
	return failingRedis{
		url:     url,
		fail:    func() { crashAheadOf(t, primary, replica) },
		recover: func() { tell(t, replica, "CLUSTER FAILOVER TAKEOVER") },
	}
}
