package regional

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// An agent whose region was removed says so, also if its Redis has lost the rules that say it. It is ready again when
// the region is added.
func TestARemovedRegionWithAnEmptyRedis(t *testing.T) {
	r := redistest.Run(t)
	c := startCoordinator(t, rulesDoc)
	a := startAgent(t, r.URL(), nil, c.addr)
	a.ready(t)
	before := a.Status().Incarnation
	c.forget(true)
	if _, err := r.Do("FLUSHALL"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the coordinator refuses the new Redis", func() bool {
		a.uplink.Urgent() // do not wait for the next renewal
		return a.Status().Incarnation != before && a.Status().UnknownRegion
	})
	if code, _, body := a.get(t, a.http+"/readyz"); code != 503 || !strings.Contains(body, "quoratectl regions add eu") {
		t.Errorf("readyz: have %d %s", code, body)
	}
	c.forget(false)
	a.ready(t)
}

// An agent that finds the data of another region says so, does not answer from it, and leaves its session alone.
func TestTheRedisOfAnotherRegion(t *testing.T) {
	r := redistest.Run(t)
	c := startCoordinator(t, rulesDoc)
	eu := startAgent(t, r.URL(), nil, c.addr)
	eu.ready(t)
	state := func() string {
		t.Helper()
		text, err := r.Do("HMGET", "quorate:state", "region", "inc", "session", "min", "cfg")
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	before := state()

	us := startAgent(t, r.URL(), func(cfg *Config) { cfg.Region = "us" }, c.addr)
	foreign := func(a *running, owner string) {
		t.Helper()
		eventually(t, "the agent says whose data it is", func() bool {
			_, _, body := a.get(t, a.http+"/readyz")
			return strings.Contains(body, `holds the data of region "`+owner+`"`)
		})
	}
	foreign(us, "eu")
	if code, _, _ := us.get(t, us.http+"/v1/check?domain=api&user=1"); code != 503 {
		t.Errorf("check: want 503, have %d", code)
	}
	us.stop(t)
	if slices.ContainsFunc(c.requests(), func(q quota.SyncRequest) bool { return q.Region == "us" }) {
		t.Error("the coordinator has heard of this Redis")
	}
	if after := state(); after != before {
		t.Errorf("the state of eu: have %q, want %q", after, before)
	}

	own := startAgent(t, r.URL(), func(cfg *Config) { cfg.Region, cfg.RedisPrefix = "us", "us:" }, c.addr)
	own.ready(t)

	// The same happens when the Redis changes hands under a running agent.
	if _, err := r.Do("HSET", "quorate:state", "region", "ap", "inc", "ap-1"); err != nil {
		t.Fatal(err)
	}
	foreign(eu, "ap")
	if reason := header(eu.ask(t, 0, "user=2"), headers.Reason); reason != "store_degraded" {
		t.Errorf("a request: have the reason %q, want store_degraded", reason)
	}
	if _, err := r.Do("FLUSHALL"); err != nil {
		t.Fatal(err)
	}
	eu.ready(t)
}
