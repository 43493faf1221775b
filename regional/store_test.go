package regional

import (
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const hostedDoc = `
domain: api
descriptors:
- key: few
  rate_limit: {unit: hour, requests_per_unit: 10, quota: {standing_share: 1}}
- key: many
  rate_limit: {unit: hour, requests_per_unit: 100000000, quota: {standing_share: 1, on_store_failure: deny}}
`

func TestAnAgentAtAHostedRedis(t *testing.T) {
	service := hostedtest.Service{Hides: []string{"run_id", "master_replid"}, Refuses: []string{"cluster"}, Shards: true}
	a := startAgent(t, service.Run(t, redistest.Run(t).Addr()), nil, startCoordinator(t, hostedDoc).addr)
	a.ready(t)
	eventually(t, "a first admission", func() bool { return !over(a.ask(t, 1, "many=x")) })
	admitted := 0
	for range 8 {
		if !over(a.ask(t, 1, "few={a}", "many=x")) {
			admitted++
		}
	}
	if admitted != 5 {
		t.Errorf("%d of 8 requests pass, and the region's share is 5", admitted)
	}
}

func TestReadinessSaysWhatRedisLacks(t *testing.T) {
	url := hostedtest.Service{Refuses: []string{"eval", "evalsha"}}.Run(t, redistest.Run(t).Addr())
	a := startAgent(t, url, nil, startCoordinator(t, hostedDoc).addr)
	eventually(t, "the reason", func() bool {
		code, _, body := a.get(t, a.admin+"/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(body, "does not run Lua scripts")
	})
}

// Each token ends soon after the next one is there. Connections are short-lived, so each token is needed.
func TestThePasswordChangesUnderLoad(t *testing.T) {
	r := redistest.Run(t)
	do := func(words ...string) string {
		reply, err := r.Do(words...)
		if err != nil {
			t.Fatal(err)
		}
		return reply
	}
	var current, logins, answers, denials atomic.Int64
	token := func(n int64) string { return "token-" + strconv.FormatInt(n, 10) }
	do("ACL", "SETUSER", "agent", "on", ">"+token(0), "~*", "+@all")
	a := startAgent(t, r.URL()+"?conn_max_lifetime=50ms", func(c *Config) {
		c.Exact, c.RedisAccess.Username = true, "agent"
		c.RedisAccess.NextCredentials = func() (string, string) { logins.Add(1); return "", token(current.Load()) }
	}, startCoordinator(t, hostedDoc).addr)
	a.ready(t)
	eventually(t, "a first admission", func() bool { return !over(a.ask(t, 1, "many=x")) })

	var stop atomic.Bool
	var load sync.WaitGroup
	for range 4 {
		load.Go(func() {
			for ; !stop.Load(); answers.Add(1) {
				if over(a.ask(t, 1, "many=x")) {
					denials.Add(1)
				}
			}
		})
	}
	defer load.Wait()
	defer stop.Store(true)
	goesOn := func() {
		before, asked := logins.Load(), answers.Load()
		eventually(t, "new connections and answers", func() bool { return logins.Load() > before+3 && answers.Load() > asked+20 })
	}
	for n := int64(1); n <= 2; n++ {
		do("ACL", "SETUSER", "agent", ">"+token(n))
		current.Store(n)
		goesOn()
		do("ACL", "SETUSER", "agent", "<"+token(n-1))
		goesOn()
	}
	if refused := do("ACL", "LOG"); denials.Load() > 0 || refused != "" {
		t.Errorf("%d of %d requests are denied; Redis has refused: %q", denials.Load(), answers.Load(), refused)
	}
}

// The coordinator of these tests tells each agent that it is the only one.
func TestAgentsCountEachOtherInRedis(t *testing.T) {
	t.Parallel()
	server := redistest.Run(t)
	c := startCoordinator(t, rulesDoc)
	withFewRights := func(cfg *Config) { asAgentsUser(t, cfg, server) }
	first := startAgent(t, server.URL(), withFewRights, c.addr)
	second := startAgent(t, server.URL(), withFewRights, c.addr)
	eventually(t, "both count two", func() bool { return first.region.Agents() == 2 && second.region.Agents() == 2 })
	second.stop(t)
	eventually(t, "the first is alone again", func() bool { return first.region.Agents() == 1 })
}
