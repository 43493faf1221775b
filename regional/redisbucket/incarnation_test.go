package redisbucket

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// What the data of a region can go through. In each story the store is at the
// end another incarnation: leases void, missing buckets no longer full, and the
// agent that saw it can name the old one.
func TestLostContinuityBeginsANewIncarnation(t *testing.T) {
	ctx := context.Background()
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range []struct {
		name   string
		happen func(t *testing.T, r *redistest.Server)
		config bool // the adopted configuration survives
	}{
		{"restart without data", func(t *testing.T, r *redistest.Server) { must(t, r.Restart(false)) }, false},
		{"restart with an older dump", func(t *testing.T, r *redistest.Server) { must(t, r.Restart(true)) }, true},
		{"emptied while connected", func(t *testing.T, r *redistest.Server) { _, err := r.Do("FLUSHALL"); must(t, err) }, false},
		{"a clock that was 30 s ahead for a moment", func(t *testing.T, r *redistest.Server) {
			key, err := r.Do("KEYS", "*state")
			must(t, err)
			_, err = r.Do("HSET", strings.TrimSpace(key), "hwm", strconv.FormatInt(time.Now().Add(30*time.Second).UnixMicro(), 10))
			must(t, err)
		}, true},
		{"fail-over and back: the same run_id, another master_replid", func(t *testing.T, r *redistest.Server) {
			other := redistest.Run(t)
			must(t, other.ReplicaOf(r))
			run, err := r.Do("INFO", "server")
			must(t, err)
			must(t, other.ReplicaOf(nil))
			must(t, r.ReplicaOf(other))
			must(t, r.ReplicaOf(nil))
			again, err := r.Do("INFO", "server")
			must(t, err)
			if id := parseInfo(run)["run_id"]; id == "" || id != parseInfo(again)["run_id"] {
				t.Fatal("the run_id changed: this is not the story")
			}
		}, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := redistest.Run(t)
			s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = time.Millisecond })
			old := connected(t, s)
			must(t, s.MarkFirst(ctx, old.Incarnation))
			must(t, s.Adopt(ctx, old.Incarnation, 7, []byte("rules")))
			share := full(per(0, day, 10))
			a := quota.Assignment{Key: "k", Session: 5, Epoch: 1, Lease: per(0, day, 100), Credit: quota.Whole(90)}
			if _, err := s.Apply(ctx, old.Incarnation, []bucket.ApplyAsk{{Assignment: a, Standing: share}}); err != nil {
				t.Fatal(err)
			}
			old = state(t, s)
			if s.Replaced() != "" {
				t.Fatalf("nothing was replaced yet: have %q", s.Replaced())
			}
			must(t, r.Save())
			if res := take(t, s, of(old, ask("k", 80, share))); res.Verdicts[0].Holding != bucket.OnLease {
				t.Fatalf("want a lease, have %+v", res)
			}

			tc.happen(t, r)

			var st bucket.State
			eventually(t, "a state of another incarnation", func() bool {
				var err error
				st, err = s.State(ctx)
				return err == nil && st.Incarnation != old.Incarnation
			})
			if st.Session != 0 || st.Deadline != 0 || st.First {
				t.Errorf("want no session and not the first, have %+v", st)
			}
			if want := map[bool]uint64{true: 7}[tc.config]; st.Config != want {
				t.Errorf("configuration: want %d, have %d", want, st.Config)
			}
			if s.Replaced() != old.Incarnation {
				t.Errorf("replaced: want %s, have %s", old.Incarnation, s.Replaced())
			}
			if _, err := s.Take(ctx, of(old, ask("k", 1, share))); !errors.Is(err, enforce.ErrStale) {
				t.Errorf("a take in the old incarnation: want %v, have %v", enforce.ErrStale, err)
			}
			empty := bucket.Standing{Capacity: share.Capacity, Since: st.Since}
			if res := take(t, s, of(st, ask("k", 1, empty))); res.Admitted || res.Verdicts[0].Holding != bucket.OnStanding {
				t.Errorf("the bucket's record is void and its share starts empty: have %+v", res)
			}
			if _, err := s.Apply(ctx, old.Incarnation, []bucket.ApplyAsk{{Assignment: a, Standing: share}}); !errors.Is(err, enforce.ErrStale) {
				t.Errorf("an assignment to the old incarnation: want %v, have %v", enforce.ErrStale, err)
			}
			if err := s.Renew(ctx, old.Incarnation, 5, st.Now+quota.Second, st.Now+quota.Second); !errors.Is(err, enforce.ErrStale) {
				t.Errorf("renewing in the old incarnation: want %v, have %v", enforce.ErrStale, err)
			}
		})
	}
}

func TestTheSameDataKeepsItsIncarnation(t *testing.T) {
	s := openAt(t, shared.URL(), func(c *Config) { c.CheckEvery = time.Nanosecond })
	first := state(t, s)
	other := openAt(t, shared.URL(), func(c *Config) { c.Prefix = s.cfg.Prefix })
	for range 5 {
		for _, agent := range []*Store{s, other} {
			if st := state(t, agent); st.Incarnation != first.Incarnation || st.Since != first.Since {
				t.Fatalf("want %+v, have %+v", first, st)
			}
		}
	}
	if s.Replaced() != "" || other.Replaced() != "" {
		t.Error("nothing was replaced")
	}
}

// The coordinator opens a session for an incarnation, which ends before the agent has read that session in it.
func TestReplacedNamesAnIncarnationThatEndedAsItGotItsSession(t *testing.T) {
	for _, tt := range []struct {
		reason string
		// seen are the incarnations in their order. The renewal of b comes after the first renewAfter of them.
		seen       []string
		renewAfter int
		// hadSession is another incarnation in which the agent has read a session.
		hadSession, want string
	}{
		{"it ends after the renewal", []string{"a", "b", "c"}, 2, "a", "b"},
		{"it ends before the renewal", []string{"a", "b", "c"}, 3, "a", "b"},
		{"a later one has had a session since", []string{"a", "b", "c", "d"}, 4, "c", "c"},
	} {
		s := openAt(t, shared.URL(), nil)
		state(t, s) // so that the connection is identified
		s.history = history{}
		for i, id := range tt.seen {
			if err := s.recordIncarnation(id, "", id == tt.hadSession); err != nil {
				t.Fatal(err)
			}
			if i+1 == tt.renewAfter {
				_ = s.Renew(t.Context(), "b", 1, 0, 0) // the server has another incarnation
			}
		}
		if have := s.Replaced(); have != tt.want {
			t.Errorf("%s: have %q replaced, want %q", tt.reason, have, tt.want)
		}
	}
}

// The agent saw only the last of several lives with a session; it must name that
// one, not the short one in between that the coordinator never heard of.
func TestReplacedNamesTheIncarnationThatHadASession(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	for _, step := range []struct {
		id      string
		session bool
		want    string
	}{{"a", true, ""}, {"b", false, "a"}, {"c", false, "a"}, {"d", true, "a"}, {"e", false, "d"}} {
		if err := s.recordIncarnation(step.id, "", step.session); err != nil || s.Replaced() != step.want {
			t.Fatalf("at %s: want %q replaced, have %q, %v", step.id, step.want, s.Replaced(), err)
		}
	}
	if err := s.recordIncarnation("b", "", false); !errors.Is(err, errNotUsable) ||
		!strings.Contains(err.Error(), "two servers") {
		t.Errorf("one that was replaced must not come back: have %v", err)
	}
}

func TestAReplicaIsRefused(t *testing.T) {
	a, b := redistest.Run(t), redistest.Run(t)
	if err := b.ReplicaOf(a); err != nil {
		t.Fatal(err)
	}
	s := openAt(t, b.URL(), nil)
	if _, err := s.State(context.Background()); !errors.Is(err, errNotUsable) || !errors.Is(err, enforce.ErrStoreDown) {
		t.Errorf("want a refusal, have %v", err)
	}
}

func TestUsable(t *testing.T) {
	good := "role:master\r\nredis_version:7.0.15\r\nrun_id:a\r\nmaster_replid:b\r\n"
	for _, tc := range []struct {
		name, info, want string
	}{
		{"a primary", good, ""},
		{"a replica", strings.Replace(good, "master\r", "slave\r", 1), "role"},
		{"too old for shebangs", strings.Replace(good, "7.0.15", "6.2.1", 1), "7.0 or later"},
		{"a proxy that hides run_id", strings.Replace(good, "run_id:a\r\n", "", 1), ""},
		{"a proxy that says nothing", "", ""},
		{"a sentinel", "server_mode:sentinel\r\n", "redis+sentinel://"},
	} {
		err := usable(parseInfo(tc.info))
		if tc.want == "" && err != nil || tc.want != "" && (!errors.Is(err, errNotUsable) || !strings.Contains(err.Error(), tc.want)) {
			t.Errorf("%s: want %q, have %v", tc.name, tc.want, err)
		}
	}
}

// A restart or a fail-over of a server that keeps its data costs nobody his tokens.
func TestADurableServerGoesOn(t *testing.T) {
	for name, happen := range map[string]func(r *redistest.Server) error{
		"restart": func(r *redistest.Server) error { return r.Restart(true) },
		"another replication id": func(r *redistest.Server) error {
			_, err := r.Do("DEBUG", "CHANGE-REPL-ID")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := redistest.Run(t, "--appendonly", "yes", "--appendfsync", "always", "--enable-debug-command", "yes")
			s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery, c.Durable = time.Millisecond, true })
			old := connected(t, s)
			share := full(per(0, day, 10))
			take(t, s, of(old, ask("k", 7, share)))
			if err := happen(r); err != nil {
				t.Fatal(err)
			}
			var st bucket.State
			eventually(t, "the state", func() (ok bool) {
				var err error
				st, err = s.State(context.Background())
				return err == nil
			})
			if st.Incarnation != old.Incarnation || st.Session != old.Session || s.Replaced() != "" {
				t.Errorf("have %+v, want what was there before: %+v", st, old)
			}
			if res := take(t, s, of(st, ask("k", 0, share))); res.Verdicts[0].Level != 3*quota.Token {
				t.Errorf("have %+v, want 3 tokens", res.Verdicts)
			}
		})
	}
}

// A primary takes a new replication id when its first replica comes, and when the last one has been gone for long. It
// has lost nothing.
func TestAReplicaComesAndGoes(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	if _, err := r.Do("CONFIG", "SET", "repl-backlog-ttl", "1"); err != nil {
		t.Fatal(err)
	}
	s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = time.Millisecond })
	first, id := connected(t, s), replid(t, r)
	same := func(when string) {
		t.Helper()
		eventually(t, "another replication id "+when, func() bool { return replid(t, r) != id })
		id = replid(t, r)
		for range 3 {
			time.Sleep(2 * time.Millisecond) // longer than CheckEvery
			if now := state(t, s); now.Incarnation != first.Incarnation || now.Session != first.Session {
				t.Fatalf("%s: have %+v, want %+v", when, now, first)
			}
		}
	}
	replica := redistest.Run(t)
	if err := replica.ReplicaOf(r); err != nil {
		t.Fatal(err)
	}
	same("when a replica comes")
	if err := replica.ReplicaOf(nil); err != nil {
		t.Fatal(err)
	}
	same("when it is gone")
}

func replid(t *testing.T, r *redistest.Server) string {
	t.Helper()
	info, err := r.Do("INFO", "replication")
	if err != nil {
		t.Fatal(err)
	}
	return parseInfo(info)["master_replid"]
}

func TestAReplicaComesToACluster(t *testing.T) {
	t.Parallel()
	c := redistest.RunCluster(t, 3, false)
	s := openAt(t, c.URL(), func(cfg *Config) { cfg.CheckEvery, cfg.PoolSize = time.Millisecond, 8 })
	first, id := connected(t, s), replid(t, c.Nodes[0])
	if err := redistest.Run(t).ReplicaOf(c.Nodes[0]); err != nil {
		t.Fatal(err)
	}
	eventually(t, "another replication id", func() bool { return replid(t, c.Nodes[0]) != id })
	for range 3 {
		time.Sleep(5 * time.Millisecond) // longer than CheckEvery
		if now := state(t, s); now.Incarnation != first.Incarnation || now.Session != first.Session {
			t.Fatalf("have %+v, want %+v", now, first)
		}
	}
}

// Agents get a new setting one after the other. Meanwhile they disagree, and nothing is lost.
func TestDurableIsSwitchedOnOneAgentAtATime(t *testing.T) {
	r := redistest.Run(t, "--appendonly", "yes")
	old := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = time.Millisecond })
	before := connected(t, old).Incarnation
	restarted := openAt(t, r.URL(), func(c *Config) {
		c.CheckEvery, c.Durable, c.Prefix = time.Millisecond, true, old.cfg.Prefix
	})
	for range 5 {
		for _, s := range []*Store{restarted, old} {
			time.Sleep(2 * time.Millisecond)
			if now := state(t, s).Incarnation; now != before {
				t.Fatalf("durable %t: the region begins anew", s.cfg.Durable)
			}
		}
	}
}

// Only agents that start read the configuration, so a server that evicts keys evicts this one first.
func TestAnEvictedConfigurationIsWrittenAgain(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	st := connected(t, s)
	for range 2 {
		if err := s.Adopt(t.Context(), st.Incarnation, 7, []byte("rules")); err != nil {
			t.Fatal(err)
		}
		if c, _, err := s.Config(t.Context()); err != nil || string(c.Blob) != "rules" {
			t.Errorf("have version %d with %q, %v", c.Version, c.Blob, err)
		}
		if err := s.client.Load().Del(t.Context(), s.names().config).Err(); err != nil {
			t.Fatal(err)
		}
	}
}
