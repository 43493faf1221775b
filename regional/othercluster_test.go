package regional

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// startCluster starts a leader whose rules have a version. While it is busy, it refuses syncs and does not name itself.
func startCluster(t *testing.T, name string, version uint64) (c *coordinator, busy *atomic.Bool) {
	t.Helper()
	c, busy = startCoordinator(t, rulesDoc), new(atomic.Bool)
	rules := config(version, rulesDoc)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.config = rules
	c.amend = func(req quota.SyncRequest, resp *quota.SyncResponse) {
		resp.Cluster = name
		resp.Version = quota.NewestVersion
		if req.StoreAway && req.Config > 0 && req.Config < version {
			resp.Config = &rules
		}
		if busy.Load() {
			*resp = quota.SyncResponse{Seq: req.Seq, Refusal: &quota.Refusal{Code: quota.RefusedBusy}}
		}
	}
	return c, busy
}

// fallsBack waits until an agent says that its Redis is foreign, and is ready with the rules of its own cluster.
func (r *running) fallsBack(t *testing.T, owner string, version uint64) {
	t.Helper()
	eventually(t, "the agent leaves the Redis to "+owner, func() bool {
		_, _, metrics := r.get(t, r.admin+"/metrics")
		alerts := strings.Contains(metrics, "quorate_store_foreign 1")
		says := strings.Contains(r.log.String(), "belongs to another cluster, "+owner)
		return alerts && says && r.enforcer.InForce().Version == version
	})
	r.ready(t)
}

func TestTheRedisOfAnotherCluster(t *testing.T) {
	t.Parallel()
	for reason, version := range map[string]uint64{"staging is older": 10, "staging is newer": 30} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			testTheRedisOfAnotherCluster(t, version)
		})
	}
}

func testTheRedisOfAnotherCluster(t *testing.T, version uint64) {
	r := redistest.Run(t)
	holds := func(version uint64) bool {
		have, _ := r.Do("HGET", "quorate:state", "cfg")
		return have == strconv.FormatUint(version, 10)
	}
	production, _ := startCluster(t, "production", 20)
	own := startAgent(t, r.URL(), nil, production.addr)
	own.ready(t)

	staging, busy := startCluster(t, "staging", version)
	busy.Store(true)
	stray := startAgent(t, r.URL(), nil, staging.addr)
	stray.ready(t) // it does not know its cluster yet
	staging.forget(true)
	busy.Store(false)
	eventually(t, "an agent that is refused goes on asking", func() bool {
		all := staging.requests()
		return len(all) > 0 && all[len(all)-1].Store.Foreign == "production"
	})
	staging.forget(false)
	stray.fallsBack(t, "production", version)
	if !holds(20) || own.region.Config() != 20 {
		t.Fatal("production has lost its rules")
	}

	production.server.Stop()
	eventually(t, "staging takes over a claim that has lapsed", func() bool {
		const lapse = "if redis.call('HGET', KEYS[1], 'cluster') == ARGV[1] then redis.call('HSET', KEYS[1], 'heard', 0) end"
		r.Do("EVAL", lapse, "1", "quorate:state", "production")
		return holds(version) && stray.region.Config() == version
	})
	own.fallsBack(t, "staging", 20)
}
