package redisbucket

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// journal is a log that a test can read.
type journal struct {
	mu   sync.Mutex
	text strings.Builder
}

func (j *journal) Write(p []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.Write(p)
}

func (j *journal) String() string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.text.String()
}

func (j *journal) attach(c *Config) { c.Logger = slog.New(slog.NewTextHandler(j, nil)) }

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

var (
	anonymous = hostedtest.Service{Hides: []string{"run_id", "master_replid", "master_replid2"}}
	sharding  = hostedtest.Service{Shards: true, Refuses: []string{"cluster", "script", "info", "hello"}}
)

// services are the kinds of hosted servers, each with what the warning about it names.
var services = map[string]struct {
	hostedtest.Service
	missing string
}{
	"no ids":           {anonymous, "run_id and master_replid"},
	"no run_id":        {hostedtest.Service{Hides: []string{"run_id"}}, `"run_id in INFO`},
	"no master_replid": {hostedtest.Service{Hides: []string{"master_replid", "role"}}, `"master_replid in INFO`},
	"shards":           {sharding, "the shard"},
}

func TestAHostedServerDoesEverything(t *testing.T) {
	for name, service := range services {
		t.Run(name, func(t *testing.T) {
			var log journal
			url := service.Run(t, shared.Addr())
			s := openAt(t, url, log.attach)
			everything(t, s)
			testOddKeys(t, s)
			if have := log.String(); strings.Count(have, "does not report its identity") != 1 ||
				!strings.Contains(have, service.missing) {
				t.Errorf("want one warning with %q, have:\n%s", service.missing, have)
			}
			if want := s.cfg.Prefix + map[bool]string{true: "{quorate}"}[service.Shards] + "state"; do(t, s, "EXISTS", want) != int64(1) {
				t.Errorf("there is no key %s", want)
			}
			cfg := Config{URL: url, Prefix: newPrefix(), Timeout: patient}
			if about, err := Check(t.Context(), cfg); err != nil || strings.Contains(about, "sharded") != service.Shards {
				t.Errorf("check: %q, %v", about, err)
			}
			if left, err := shared.Do("KEYS", cfg.Prefix+"*"); err != nil || left != "" {
				t.Errorf("the check leaves %q, %v", left, err)
			}
		})
	}
	t.Run("records are carried over behind shards", func(t *testing.T) { testCarryOver(t, sharding.Run(t, shared.Addr())) })
}

// testOddKeys counts rates and budgets under keys that could be confused, or could change the slot.
func testOddKeys(t *testing.T, s *Store) {
	t.Helper()
	st, share := state(t, s), full(per(0, day, 10))
	keys := []quota.Key{"a{b}", "a%7Bb%7D", "}{", "{quorate}"}
	giveTables(t, s.Budgets(), 10, keys...)
	for _, k := range keys {
		if v := take(t, s, of(st, ask(k, 1, share), ask("other", 1, share))).Verdicts[0]; v.Level != quota.Whole(9) {
			t.Errorf("rate %s: have %+v", k, v)
		}
		if v := mustTake(t, s.Budgets(), spend(k, 3), spend("other", 1))[0]; !v.Fits || v.Used != 5003 {
			t.Errorf("budget %s: have %+v", k, v)
		}
		if back, ok := s.keyOfRecord(s.recordKey(k)); !ok || back != k {
			t.Errorf("the record of %q is taken for that of %q", k, back)
		}
	}
	if net := book(t, s.Budgets()); len(net) != len(keys)+1 || net[keys[0]] != 3 {
		t.Errorf("booked %v", net)
	}
	marks := []enforce.Mark{{Name: "settlement", Value: "7", Partition: enforce.SharedMark}}
	succeed(t, second(s.Mark(t.Context(), marks)))
}

// testStepBack restarts a server with a snapshot that lacks one take. No check is due, so only the next take can notice.
func testStepBack(t *testing.T, r *redistest.Server, url string) {
	t.Helper()
	prefix := newPrefix()
	agent := func() *Store {
		return openAt(t, url, func(c *Config) { c.Prefix, c.CheckEvery = prefix, time.Hour })
	}
	s, other, share := agent(), agent(), full(per(0, day, 10))
	old := connected(t, s)
	state(t, other)
	take(t, s, of(old, ask("k", 1, share)))
	succeed(t, r.Save())
	take(t, s, of(old, ask("k", 8, share)))
	take(t, other, of(old, ask("k", 1, share)))
	succeed(t, r.Restart(true))

	var now bucket.State
	for _, a := range []*Store{s, other} {
		var err error
		eventually(t, "an answer", func() bool {
			_, err = a.Take(t.Context(), of(old, ask("k", 1, share)))
			return !errors.Is(err, enforce.ErrStoreDown)
		})
		if !errors.Is(err, enforce.ErrStale) {
			t.Fatalf("a token that was spent: want %v, have %v", enforce.ErrStale, err)
		}
		st := state(t, a)
		if st.Incarnation == old.Incarnation || st.Session != 0 || a.Replaced() != old.Incarnation {
			t.Errorf("have %+v, replaced %q", st, a.Replaced())
		}
		if a == other && st.Incarnation != now.Incarnation {
			t.Error("one loss begins two incarnations")
		}
		now = st
	}
}

func TestAHostedServerGoesBackInTime(t *testing.T) {
	r := redistest.Run(t)
	for name, service := range services {
		t.Run(name, func(t *testing.T) { testStepBack(t, r, service.Run(t, r.Addr())) })
	}
}

func TestAnAnonymousServerGoesOn(t *testing.T) {
	for _, tc := range []struct {
		reason          string
		idle            time.Duration
		durable, fresh  bool
		wantIncarnation bool
	}{
		{reason: "it restarts with all its data"},
		{reason: "the agent restarts, too", fresh: true},
		{reason: "an agent was cut off, and knows the data", idle: time.Hour},
		{reason: "nobody knows the data any more", idle: 2 * time.Minute, fresh: true, wantIncarnation: true},
		{reason: "the operator trusts it", idle: time.Hour, fresh: true, durable: true},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			r := redistest.Run(t)
			url := anonymous.Run(t, r.Addr())
			change := func(c *Config) { c.Prefix, c.Durable, c.CheckEvery = "q:", tc.durable, time.Nanosecond }
			s := openAt(t, url, change)
			old := connected(t, s)
			do(t, s, "HSET", "q:state", "hwm", int64(old.Now-quota.MicrosOf(tc.idle)))
			succeed(t, r.Save(), r.Restart(true))
			if tc.fresh {
				s = openAt(t, url, change)
			}
			if now := state(t, s); (now.Incarnation != old.Incarnation) != tc.wantIncarnation || s.Replaced() != "" {
				t.Errorf("before %s, now %s, replaced %q", old.Incarnation, now.Incarnation, s.Replaced())
			}
		})
	}
}

func testNoNodeID(t *testing.T, c *redistest.Cluster) {
	for _, n := range c.Nodes {
		succeed(t, second(n.Do("ACL", "SETUSER", "hosted", "on", ">pw", "~*", "+@all", "-cluster|myid")))
	}
	var log journal
	user := func(cfg *Config) {
		cfg.Username, cfg.Password, cfg.CheckEvery = "hosted", "pw", time.Hour
		log.attach(cfg)
	}
	s := openAt(t, c.URL(), user)
	everything(t, s)
	testOddKeys(t, s)
	if !strings.Contains(log.String(), `missing="CLUSTER MYID"`) {
		t.Errorf("have:\n%s", &log)
	}
	s = openAt(t, c.URL(), user)
	st, moved, _ := movedPartition(t, c, s, func(*redistest.Server) {})
	succeed(t, s.cluster.check(t.Context()))
	if v := take(t, s, of(st, ask(moved, 1, full(per(0, day, 10))))).Verdicts[0]; v.Level != quota.Whole(8) {
		t.Errorf("after a move: have %+v, want 8 tokens", v)
	}
}

func TestAClusterOfOneNode(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 1, false)
	r := c.Nodes[0]
	t.Run("redis:// names redis+cluster://", func(t *testing.T) { testRefusal(t, r.URL(), "redis+cluster://") })
	t.Run("behind a proxy it is an address that shards", func(t *testing.T) {
		everything(t, openAt(t, hostedtest.Service{Refuses: []string{"cluster"}}.Run(t, r.Addr()), nil))
	})
	t.Run("the URL says that it shards", func(t *testing.T) { everything(t, openAt(t, r.URL()+"?sharded=true", nil)) })
	t.Run("check", func(t *testing.T) {
		cfg := Config{URL: c.URL(), Prefix: newPrefix(), Timeout: patient}
		about, err := Check(t.Context(), cfg)
		if left, _ := r.Do("KEYS", cfg.Prefix+"*"); err != nil || left != "" || !strings.HasSuffix(about, "a cluster") {
			t.Errorf("have %q, %v; left %q", about, err, left)
		}
	})
}

func TestAClusterWithoutNodeIDsGoesBackInTime(t *testing.T) {
	t.Parallel()
	node := redistest.Run(t, strings.Fields("--cluster-enabled yes --cluster-announce-ip 127.0.0.1 --user default on nopass ~* +@all -cluster|myid")...)
	succeed(t, second(node.Do("CLUSTER", "ADDSLOTSRANGE", "0", "16383")))
	testStepBack(t, node, "redis+cluster://"+node.Addr())
}

// testRefusal wants the reason in the first line of the log, in Problem, and in errors after the breaker has opened.
func testRefusal(t *testing.T, url, want string) {
	t.Helper()
	var log journal
	s := openAt(t, url, func(c *Config) { c.Probe = time.Hour; log.attach(c) })
	for range 2 * tripAfter {
		if _, err := s.State(t.Context()); !errors.Is(err, enforce.ErrStoreDown) || !strings.Contains(err.Error(), want) {
			t.Fatalf("want %q, have %v", want, err)
		}
	}
	if err := s.Problem(); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("problem: want %q, have %v", want, err)
	}
	first, _, _ := strings.Cut(log.String(), "\n")
	if all := log.String(); !strings.Contains(first, want) || strings.Count(all, "level=ERROR") != 1 ||
		strings.Contains(all, "is not responding") {
		t.Errorf("want %q once and at once, have:\n%s", want, all)
	}
	if _, err := Check(t.Context(), Config{URL: url, Timeout: patient}); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("check: want %q, have %v", want, err)
	}
}

func TestWhatAServerLacksIsSaidAtOnce(t *testing.T) {
	filled, locked := redistest.Run(t, "--maxmemory", "1"), redistest.Run(t)
	succeed(t, second(locked.Do("CONFIG", "SET", "requirepass", "pw")))
	for _, tc := range []struct{ reason, url, want string }{
		{"no scripts", hostedtest.Service{Refuses: []string{"eval", "evalsha", "script"}}.Run(t, shared.Addr()), "does not run Lua scripts"},
		{"no cluster", "redis+cluster://" + shared.Addr(), "remove +cluster"},
		{"full", filled.URL(), "redis is full"},
		{"no password", locked.URL(), "authentication failed"},
		{"a wrong password", "redis://:other@" + locked.Addr(), "authentication failed"},
	} {
		t.Run(tc.reason, func(t *testing.T) { testRefusal(t, tc.url, tc.want) })
	}
}

func TestCheckFindsAProxyThatShardsSilently(t *testing.T) {
	cfg := Config{URL: hostedtest.Service{Spreads: true}.Run(t, shared.Addr()), Prefix: newPrefix(), Timeout: patient}
	if _, err := Check(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "?sharded=true") {
		t.Errorf("have %v", err)
	}
	cfg.URL += "?sharded=true"
	succeed(t, second(Check(t.Context(), cfg)))
}

func TestAServerThatFillsUpIsCalledFull(t *testing.T) {
	var log journal
	r := redistest.Run(t)
	s := openAt(t, r.URL(), func(c *Config) { c.Probe = time.Millisecond; log.attach(c) })
	st := connected(t, s)
	succeed(t, second(r.Do("CONFIG", "SET", "maxmemory", "1")))
	eventually(t, "an open breaker", func() bool {
		_, err := s.Take(t.Context(), of(st, ask("k", 1, full(per(0, day, 10)))))
		if err == nil || !strings.Contains(err.Error(), "OOM") {
			t.Fatalf("have %v", err)
		}
		return strings.Contains(log.String(), "decides from memory")
	})
	if all := log.String(); strings.Count(all, "redis is full") != 2 || strings.Contains(all, "is not responding") {
		t.Errorf("have:\n%s", all)
	}
	succeed(t, second(r.Do("CONFIG", "SET", "maxmemory", "0")))
	if now := state(t, s); now.Incarnation != st.Incarnation || s.Problem() != nil {
		t.Errorf("with room again: %+v, %v", now, s.Problem())
	}
}

// ElastiCache Serverless looks like a cluster of one node.
func TestAHostedClusterGetsKeysAndFewArguments(t *testing.T) {
	t.Parallel()
	node := redistest.RunCluster(t, 1, false).Nodes[0]
	url := hostedtest.Service{OwnsSlots: true}.Run(t, node.Addr())
	url = strings.Replace(url, "redis://", "redis+cluster://", 1)

	about, err := Check(t.Context(), Config{URL: url, Prefix: newPrefix(), Timeout: patient})
	if err != nil || !strings.HasSuffix(about, "a cluster") {
		t.Fatalf("check: %q, %v", about, err)
	}
	s := openAt(t, url, nil)
	everything(t, s)

	for _, call := range [][]any{{"eval", "return 1", 0}, append([]any{"exists"}, make([]any, 4000)...)} {
		if err := s.cluster.client.Do(t.Context(), call...).Err(); !unsupported(err) {
			t.Errorf("the proxy does not refuse %s with %d words: %v", call[0], len(call), err)
		}
	}
}

// Concurrent requests share calls, and the proxy refuses one with too many arguments.
func TestAHostedServerTakesACrowd(t *testing.T) {
	t.Parallel()
	s := openAt(t, sharding.Run(t, shared.Addr()), nil)
	st := state(t, s)
	share := full(per(0, day, 10))
	var crowd sync.WaitGroup
	for i := range 3000 {
		crowd.Go(func() {
			res, err := s.Take(t.Context(), of(st, ask(quota.Key(fmt.Sprint("user", i)), 1, share)))
			if err != nil || !res.Admitted {
				t.Errorf("user %d: have %+v, %v", i, res, err)
			}
		})
	}
	crowd.Wait()
}
