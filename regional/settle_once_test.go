package regional

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	node "github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/internal/httpapi"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const settlersToken = "sesame"

// reply has the fields of all answers of /v1/check and /v1/settle.
type reply struct {
	httpapi.Settled
	Status      int
	Reservation string
	Detail      string
}

// postJSON asks the HTTP front end with the token, and with pairs of names and values as header fields.
func postJSON(t *testing.T, a *Agent, path, body string, header ...string) (r reply) {
	req, w := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+settlersToken)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	a.http.Handler.ServeHTTP(w, req)
	if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil {
		t.Errorf("%d %s: %v", w.Code, w.Body, err)
	}
	r.Status = w.Code
	return r
}

func checkBody(key string, hits int) string {
	return fmt.Sprintf(`{"domain":"ai","descriptors":[{%q:"x"}],"hits":%d,"reserve":true}`, key, hits)
}

func settleBody(reservation string, actual int) string {
	return fmt.Sprintf(`{"reservation":%q,"actual":%d}`, reservation, actual)
}

// left returns what a probe finds, -1 if it does not say.
func left(t *testing.T, a *Agent, key string) int {
	if r := postJSON(t, a, "/v1/check", checkBody(key, 0)); r.Remaining != nil {
		return int(*r.Remaining)
	}
	return -1
}

// settlingDoc refills nothing while a test runs.
const settlingDoc = `
domain: ai
descriptors:
- {key: rate, rate_limit: {unit: hour, requests_per_unit: 1,
    quota: {on_store_failure: local, burst: 1000, standing_share: 1}}}
- {key: open, rate_limit: {unit: hour, requests_per_unit: 1, quota: {burst: 1000, standing_share: 1, on_store_failure: allow}}}
- {key: trial, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 1, quota: {burst: 1000, standing_share: 1}}}
- {key: budget, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: sliding_window_log}}}
`

func settlingStore(t *testing.T) *memory.Store {
	store, err := storeWithRules("here", settlingDoc)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

func settlingAgent(t *testing.T, store Store) *Agent {
	a := aloneOn(t, store)
	a.cfg.ClientToken = settlersToken
	return a
}

// asAgentsUser lets cfg use the servers with the rights of the sample.
func asAgentsUser(t *testing.T, cfg *Config, servers ...*redistest.Server) {
	text, err := os.ReadFile("../deployments/redis-users.acl")
	if err != nil {
		t.Fatal(err)
	}
	_, rights, _ := strings.Cut(string(text), "user quorate ")
	rights, _, _ = strings.Cut(rights, "\n")
	for _, s := range servers {
		if _, err := s.Do(append([]string{"ACL", "SETUSER", "quorate"}, strings.Fields(rights)...)...); err != nil {
			t.Fatal(err)
		}
	}
	cfg.RedisAccess.Username, cfg.RedisAccess.Password = "quorate", "PASSWORD"
}

// Two agents get each settlement four times at the same moment.
func TestASettlementCountsOnceInTheRegion(t *testing.T) {
	for kind, store := range map[string]func(t *testing.T, cfg *Config){
		"memory": func(_ *testing.T, cfg *Config) { cfg.Store = memory.New() },
		"one server": func(t *testing.T, cfg *Config) {
			r := redistest.Run(t)
			cfg.Redis = r.URL()
			asAgentsUser(t, cfg, r)
		},
		"sentinels": func(t *testing.T, cfg *Config) { cfg.Redis = redistest.RunSentinels(t, 0, 1).URL() },
		"cluster": func(t *testing.T, cfg *Config) {
			c := redistest.RunCluster(t, 3, false)
			cfg.Redis = c.URL()
			asAgentsUser(t, cfg, c.Nodes...)
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			cfg := Config{Region: "eu", Coordinators: []string{settlingLeader(t)}, RedisTimeout: patience, Exact: true, ClientToken: settlersToken}
			store(t, &cfg)
			agents := []*Agent{openPatiently(t, cfg), openPatiently(t, cfg)}
			for _, key := range []string{"rate", "budget"} {
				settleManyTimes(t, agents, key)
			}
		})
	}
}

// settlingLeader returns the address of a coordinator with settlingDoc, whose only region is eu.
func settlingLeader(t *testing.T) string {
	l := startLeader(t, func(c *node.Config) { c.Regions = map[string]int64{"eu": 1} })
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "ai.yaml", Text: settlingDoc}}})
	return l.addr
}

func openPatiently(t *testing.T, cfg Config) *Agent {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	a, err := Open(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	return a
}

func settleManyTimes(t *testing.T, agents []*Agent, key string) {
	var r reply
	eventually(t, key+" admits", func() bool {
		r = postJSON(t, agents[0], "/v1/check", checkBody(key, 100))
		return r.Status == http.StatusOK
	})
	byKey := fmt.Sprintf(`{"domain":"ai","descriptors":[{%q:"x"}],"estimate":0,"actual":7}`, key)
	for _, body := range []string{settleBody(r.Reservation, 60), byKey} {
		var all sync.WaitGroup
		replies := make([]reply, 4*len(agents))
		for i := range replies {
			all.Go(func() { replies[i] = postJSON(t, agents[i%len(agents)], "/v1/settle", body, "Idempotency-Key", key) })
		}
		all.Wait()
		outcomes := map[string]int{}
		for _, r := range replies {
			outcomes[r.Outcome]++
		}
		if outcomes["settled"] != 1 || outcomes["repeated"] != len(replies)-1 {
			t.Errorf("%s: have %+v", body, replies)
		}
	}
	if r := postJSON(t, agents[1], "/v1/settle", settleBody(r.Reservation, 0)); r.Status != http.StatusUnprocessableEntity {
		t.Errorf("%s with another cost: have %+v", key, r)
	}
	eventually(t, key+" has lost 60 and 7", func() bool { return left(t, agents[1], key) == 933 })
}

func TestASettlementWaitsForTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := settlingStore(t)
		agents := []*Agent{settlingAgent(t, store), settlingAgent(t, store)}
		postJSON(t, agents[0], "/v1/check", checkBody("rate", 500))
		body := settleBody(postJSON(t, agents[0], "/v1/check", checkBody("rate", 300)).Reservation, 100)
		store.Stop(true)
		for _, a := range agents {
			if r := postJSON(t, a, "/v1/settle", body); r.Status != http.StatusAccepted || r.Outcome != "deferred" {
				t.Errorf("have %+v", r)
			}
		}
		time.Sleep(time.Minute)
		store.Stop(false)
		time.Sleep(time.Second)
		if have := left(t, agents[0], "rate"); have != 400 {
			t.Errorf("have %d left, want 400", have)
		}
	})
}

func TestARefusalDoesNotUseUpAReservation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := settlingStore(t)
		a := settlingAgent(t, store)
		body := settleBody(postJSON(t, a, "/v1/check", checkBody("rate", 30)).Reservation, 10)
		if r := postJSON(t, a, "/v1/settle", body, "Authorization", "Bearer wrong"); r.Status != http.StatusForbidden {
			t.Errorf("without the token: have %+v", r)
		}
		withoutRules, err := New(Config{Region: "here", Alone: true, Store: store, ClientToken: settlersToken})
		if err != nil {
			t.Fatal(err)
		}
		defer withoutRules.Close()
		if r := postJSON(t, withoutRules, "/v1/settle", body); r.Status != http.StatusServiceUnavailable {
			t.Errorf("without rules: have %+v", r)
		}
		if r := postJSON(t, a, "/v1/settle", body); r.Refunded != 20 {
			t.Errorf("have %+v", r)
		}
	})
}

func TestAReservationGivesBackOnlyWhatWasTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := settlingStore(t)
		a := settlingAgent(t, store)
		postJSON(t, a, "/v1/check", checkBody("trial", 900))
		postJSON(t, a, "/v1/check", checkBody("open", 900))
		shadowed := postJSON(t, a, "/v1/check", `{"domain":"ai","descriptors":[{"trial":"x"},{"rate":"x"}],"hits":400,"reserve":true}`)
		store.Stop(true)
		allowed := postJSON(t, a, "/v1/check", checkBody("open", 400))
		store.Stop(false)
		for want, r := range map[uint64]reply{250: shadowed, 0: allowed} {
			if have := postJSON(t, a, "/v1/settle", settleBody(r.Reservation, 150)); have.Outcome != "settled" || have.Refunded != want {
				t.Errorf("want %d refunded, have %+v", want, have)
			}
		}
		if have := fmt.Sprint(left(t, a, "open"), left(t, a, "trial"), left(t, a, "rate")); have != "100 100 850" {
			t.Errorf("have %s left", have)
		}
	})
}
