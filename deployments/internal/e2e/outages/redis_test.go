package outages

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// detection is how long a primary is silent before Sentinel or a Cluster replaces it. The manual recommends it.
const detection = 5 * time.Second

// failingRedis is the Redis of a region, and an event that will happen to it.
type failingRedis struct {
	url string
	// fail returns when a primary serves again.
	fail func()
	// dropWrites, if set, keeps all further writes from the server that follows the event.
	dropWrites func()
}

func do(t *testing.T, s *redistest.Server, words ...string) {
	t.Helper()
	_, err := s.Do(words...)
	harness.Must(t, err)
}

// awaitReply repeats a command until its reply contains a text.
func awaitReply(t *testing.T, s *redistest.Server, text string, words ...string) {
	t.Helper()
	harness.Await(t, fmt.Sprintf("%s answers %s with %s", s.Addr(), words, text), func() error {
		reply, err := s.Do(words...)
		if err == nil && !strings.Contains(reply, text) {
			return fmt.Errorf("have %s", reply)
		}
		return err
	})
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// hang stops a server for a while. Its connections stay open.
func hang(t *testing.T, s *redistest.Server, d time.Duration) {
	t.Helper()
	harness.Must(t, s.Pause())
	time.Sleep(d)
	harness.Must(t, s.Resume())
}

func hangingServer(t *testing.T, d time.Duration) failingRedis {
	server := redistest.Run(t)
	return failingRedis{url: server.URL(), fail: func() { hang(t, server, d) }}
}

// restartTime is how long a server that restarts is down.
const restartTime = 3 * time.Second

// restartingServer shuts down, with or without a snapshot, and starts again.
func restartingServer(t *testing.T, keepsData bool) failingRedis {
	server := redistest.Run(t)
	return failingRedis{url: server.URL(), fail: func() {
		_, _ = server.Do("SHUTDOWN", "SAVE") // it closes the connection without a reply
		time.Sleep(restartTime)
		harness.Must(t, server.Restart(keepsData))
	}}
}

// serverWithSnapshot crashes, and starts with the snapshot that dropWrites has saved.
func serverWithSnapshot(t *testing.T) failingRedis {
	server := redistest.Run(t)
	return failingRedis{
		url:        server.URL(),
		fail:       func() { harness.Must(t, server.Restart(true)) },
		dropWrites: func() { harness.Must(t, server.Save()) },
	}
}

// watchedPair is a primary and its replica, with three sentinels.
type watchedPair struct {
	*redistest.Watched
	t                *testing.T
	primary, replica *redistest.Server
}

func startWatchedPair(t *testing.T, downAfter time.Duration) watchedPair {
	t.Helper()
	w := redistest.RunSentinels(t, 1, 3)
	for _, sentinel := range w.Sentinels {
		do(t, sentinel, "SENTINEL", "SET", w.Name, "down-after-milliseconds", milliseconds(downAfter))
	}
	return watchedPair{w, t, w.Servers[0], w.Servers[1]}
}

func (w watchedPair) awaitPromotion() {
	for _, sentinel := range w.Sentinels {
		awaitReply(w.t, sentinel, w.replica.Port(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", w.Name)
	}
}

func (w watchedPair) failOver() {
	awaitReply(w.t, w.Sentinels[0], "OK", "SENTINEL", "FAILOVER", w.Name)
	w.awaitPromotion()
}

func plannedSentinelFailover(t *testing.T) failingRedis {
	w := startWatchedPair(t, detection)
	return failingRedis{url: w.URL(), fail: w.failOver}
}

// crashUnderSentinel kills the primary, which the sentinels notice after downAfter.
func crashUnderSentinel(t *testing.T, downAfter time.Duration) failingRedis {
	w := startWatchedPair(t, downAfter)
	return failingRedis{
		url: w.URL(),
		fail: func() {
			harness.Must(t, w.primary.Kill())
			w.awaitPromotion()
		},
		dropWrites: func() {
			do(t, w.replica, "CONFIG", "SET", "masteruser", "nobody", "masterauth", "none")
			do(t, w.primary, "CLIENT", "KILL", "TYPE", "replica")
		},
	}
}

// crashInCluster kills one of three primaries, which all have a replica.
func crashInCluster(t *testing.T) failingRedis {
	cluster := redistest.RunCluster(t, 3, true)
	for _, node := range cluster.Nodes {
		do(t, node, "CONFIG", "SET", "cluster-node-timeout", milliseconds(detection))
	}
	primary, replica := cluster.Nodes[1], cluster.Nodes[4]
	return failingRedis{url: cluster.URL() + "?partitions=12", fail: func() {
		harness.Must(t, primary.Kill())
		awaitReply(t, replica, "role:master", "INFO", "replication")
		harness.Must(t, cluster.Settle(len(cluster.Nodes)))
	}}
}
