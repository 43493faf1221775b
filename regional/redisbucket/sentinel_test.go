package redisbucket

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// load asks without end for one key, as an agent does: a stale answer makes it
// read the state again. It counts calls, and keeps the longest one.
type load struct {
	s       *Store
	ask     func() bucket.Ask
	view    atomic.Pointer[bucket.State]
	longest atomic.Int64 // nanoseconds of a take
	answers atomic.Int64
	refused atomic.Int64 // takes that ended without an answer of the server
	stop    context.CancelFunc
	wg      sync.WaitGroup
}

func startLoad(tb testing.TB, s *Store, workers int, next func() bucket.Ask) *load {
	tb.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	l := &load{s: s, ask: next, stop: cancel}
	st := state(tb, s)
	l.view.Store(&st)
	for range workers {
		l.wg.Go(func() {
			for ctx.Err() == nil {
				began := time.Now()
				_, err := s.Take(ctx, of(*l.view.Load(), l.ask()))
				took := int64(time.Since(began))
				for was := l.longest.Load(); took > was && !l.longest.CompareAndSwap(was, took); was = l.longest.Load() {
				}
				switch {
				case err == nil:
					l.answers.Add(1)
				case errors.Is(err, enforce.ErrStale):
					if st, err := s.State(ctx); err == nil {
						l.view.Store(&st)
					}
				case errors.Is(err, enforce.ErrStoreDown):
					l.refused.Add(1)
					// A request that is decided by its policy takes a moment, too.
					select {
					case <-ctx.Done():
					case <-time.After(time.Millisecond):
					}
				default:
					tb.Errorf("take: %v", err)
				}
			}
		})
	}
	tb.Cleanup(l.end)
	return l
}

func (l *load) end() { l.stop(); l.wg.Wait() }

// die kills a primary, and fails the test if calls wait for its replacement instead of ending with their budget.
func (l *load) die(t *testing.T, primary *redistest.Server) {
	t.Helper()
	before := l.refused.Load()
	if err := primary.Kill(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "calls end without the primary", func() bool { return l.refused.Load() > before })
}

// primaryAgain waits until a server says that it is one, and returns when.
func primaryAgain(tb testing.TB, r *redistest.Server) time.Time {
	tb.Helper()
	eventually(tb, "a new primary", func() bool {
		role, err := r.Do("ROLE")
		return err == nil && strings.HasPrefix(role, "master")
	})
	return time.Now()
}

// K54: sentinels replace the primary under load, once because it died and once
// because an operator said so. Calls answer within their budget meanwhile, and
// the new primary is another incarnation.
func TestK54SentinelsReplaceThePrimary(t *testing.T) {
	share := full(per(1_000_000, quota.Second, 1_000_000))
	for _, tc := range []struct {
		reason string
		happen func(t *testing.T, w *redistest.Watched, l *load)
	}{
		{"the primary dies", func(t *testing.T, w *redistest.Watched, l *load) { l.die(t, w.Servers[0]) }},
		{"an operator replaces it", func(t *testing.T, w *redistest.Watched, _ *load) {
			eventually(t, "the sentinel finds the replica fit", func() bool {
				_, err := w.Sentinels[0].Do("SENTINEL", "FAILOVER", w.Name)
				return err == nil
			})
		}},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := redistest.RunSentinels(t, 1, 3)
			s := openAt(t, w.URL(), func(c *Config) { c.Timeout, c.DialTimeout, c.Budget, c.PoolSize = 0, 0, 0, 8 }) // the defaults
			st := connected(t, s)
			a := quota.Assignment{Key: "k", Session: 5, Epoch: 1, Lease: share.Capacity}
			apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: a, Standing: share})
			l := startLoad(t, s, 16, func() bucket.Ask { return ask("k", 1, share) })
			tc.happen(t, w, l)
			promoted := primaryAgain(t, w.Servers[1])
			eventually(t, "the sentinels name it", func() bool {
				p, err := w.Primary()
				return err == nil && p == w.Servers[1]
			})
			named := time.Now()
			eventually(t, "an answer of the new primary", func() bool {
				return l.view.Load().Incarnation != st.Incarnation && l.view.Load().Incarnation != ""
			})
			t.Logf("served again %v after the new primary knew that it is one and %v after the sentinels named it; the longest call took %v",
				time.Since(promoted).Round(time.Millisecond), time.Since(named).Round(time.Millisecond), time.Duration(l.longest.Load()).Round(time.Millisecond))
			before := l.answers.Load()
			eventually(t, "answers go on", func() bool { return l.answers.Load() > before+100 })
			l.end()
			now := state(t, s)
			if now.Session != 0 || now.First || s.Replaced() != st.Incarnation {
				t.Errorf("have %+v in place of %s, replaced %q", now, st.Incarnation, s.Replaced())
			}
			if v := take(t, s, of(now, ask("k", 0, share))).Verdicts[0]; v.Holding != bucket.OnStanding {
				t.Errorf("the lease is void: have %+v", v)
			}
		})
	}
}

// The sentinel that leads a failover announces it only when the other replica has resynchronised. The old primary is
// writable until then, and what is written to it is lost.
func TestAPlannedFailoverIsFollowedBeforeItIsAnnounced(t *testing.T) {
	t.Parallel()
	w := redistest.RunSentinels(t, 2, 1)
	sentinel := w.Sentinels[0]
	said(t, sentinel, "SENTINEL", "SET", w.Name, "failover-timeout", "600000", "down-after-milliseconds", "600000")
	// The other replica never finishes, so that the verdict does not depend on the machine's speed.
	for _, replica := range w.Servers[1:] {
		said(t, replica, "ACL", "SETUSER", "default", "-psync", "-sync")
	}
	s := openAt(t, w.URL(), nil)
	old := connected(t, s)
	eventually(t, "the sentinel finds the replica fit", func() bool {
		_, err := sentinel.Do("SENTINEL", "FAILOVER", w.Name)
		return err == nil
	})

	var st bucket.State
	eventually(t, "an answer of the new primary", func() bool {
		var err error
		st, err = s.State(t.Context())
		return err == nil && st.Incarnation != old.Incarnation
	})
	if flags, err := sentinel.Do("SENTINEL", "MASTER", w.Name); !strings.Contains(flags, "failover_in_progress") {
		t.Errorf("the failover has ended first: %s, %v", flags, err)
	}
}
