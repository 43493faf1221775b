package redisbucket

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// leased gives the region a lease of each key, as large as the share of 10 a day.
func leased(tb failing, s *Store, st bucket.State, epoch quota.Epoch, keys ...quota.Key) {
	tb.Helper()
	share := full(per(10, day, 10))
	asks := make([]bucket.ApplyAsk, len(keys))
	for i, k := range keys {
		asks[i] = bucket.ApplyAsk{Assignment: quota.Assignment{Key: k, Session: st.Session, Epoch: epoch, Lease: share.Capacity}, Standing: share}
	}
	if n := apply(tb, s, st.Incarnation, asks...); n != len(keys) {
		tb.Fatal(n, "of", len(keys), "leases are applied")
	}
}

// A record of a lease stays until the session is over. Then it gets a lifetime, unless it has
// one already or belongs to the next session.
func TestRecordsGetALifetimeAfterTheirSession(t *testing.T) {
	ctx := t.Context()
	s := openAt(t, shared.URL(), nil)
	share := full(per(10, day, 10))
	lifetime := func(k quota.Key) time.Duration { // 0 for none
		left, err := s.client.Load().PTTL(ctx, s.bucketKey(k)).Result()
		if err != nil {
			t.Fatal(err)
		}
		return left.Round(time.Minute)
	}
	st := connected(t, s)
	keys := []quota.Key{"idle", "spent", "released", "used", "again", "gone"}
	leased(t, s, st, 1, keys...)
	take(t, s, of(st, ask("spent", 10, share)))
	release := quota.Assignment{Key: "released", Session: 5, Epoch: 2, Release: true, Lease: share.Capacity}
	apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: release, Standing: share})
	if err := s.tidy(ctx, st.Incarnation, 5); err != nil {
		t.Fatal(err)
	}
	for _, k := range keys {
		want := map[quota.Key]time.Duration{"released": time.Hour}[k]
		if have := lifetime(k); have != want {
			t.Errorf("%s in its session: have %v, want %v", k, have, want)
		}
	}

	// The next session begins, and much happens before somebody tidies up.
	until := int64(st.Now + 600*quota.Second)
	renewal := []any{st.Incarnation, 6, until, until, s.wakeAfter(), 0}
	if _, err := s.run(ctx, s.scripts.renew, []string{s.names().state}, renewal...); err != nil {
		t.Fatal(err)
	}
	st = state(t, s)
	take(t, s, of(st, ask("used", 5, share)))
	leased(t, s, st, 1, "again")
	if err := s.client.Load().Del(ctx, s.bucketKey("gone")).Err(); err != nil {
		t.Fatal(err)
	}
	if err := s.tidy(ctx, st.Incarnation, 6); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		key    quota.Key
		reason string
		want   time.Duration
	}{
		{"idle", "an hour more than until it is full", time.Hour},
		{"spent", "a day until it is full", 25 * time.Hour},
		{"released", "it had a lifetime", time.Hour},
		{"used", "a write in the new session gave it one: half a day until it is full", 12 * time.Hour},
		{"again", "it has a lease in the new session", 0},
		{"gone", "it is not written again", 0},
	} {
		if have := lifetime(tc.key); have != tc.want {
			t.Errorf("%s: %s: have %v, want %v", tc.key, tc.reason, have, tc.want)
		}
	}
	if left, err := s.client.Load().ZRange(ctx, s.names().leased, 0, -1).Result(); err != nil || len(left) != 1 || left[0] != "again" {
		t.Errorf("have %v, %v, want one lease", left, err)
	}
	if n, err := s.client.Load().Exists(ctx, s.bucketKey("gone")).Result(); err != nil || n != 0 {
		t.Errorf("a record that was gone is back: %v", err)
	}
}

// Each renewal sees to a few records, so that none takes long.
func TestManyRecordsAreTidiedByManyRenewals(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	keys := make([]quota.Key, 2*tidyBatch+50)
	for i := range keys {
		keys[i] = quota.Key(fmt.Sprint("k", i))
	}
	st := connected(t, s)
	leased(t, s, st, 1, keys...)
	for _, want := range []int64{tidyBatch + 50, 50, 0, 0} {
		if err := s.Renew(t.Context(), st.Incarnation, 6, st.Now+60*quota.Second, st.Now+60*quota.Second); err != nil {
			t.Fatal(err)
		}
		if left, err := s.client.Load().ZCard(t.Context(), s.names().leased).Result(); err != nil || left != want {
			t.Fatalf("have %d records without a lifetime, %v, want %d", left, err, want)
		}
	}
}

// In a cluster each renewal sees to one partition.
func testClusterTidies(t *testing.T, c *redistest.Cluster) {
	s := openAt(t, c.URL(), nil)
	st := connected(t, s)
	keys := apart(5)
	leased(t, s, st, 1, keys...)
	without := func() (n int) {
		for _, k := range keys {
			left, err := s.cluster.client.PTTL(t.Context(), s.cluster.bucketKey(k)).Result()
			if err != nil {
				t.Fatal(err)
			}
			if left < 0 {
				n++
			}
		}
		return n
	}
	for i, want := range []int{len(keys), 0} {
		for range partitions {
			if err := s.Renew(t.Context(), st.Incarnation, quota.SessionID(5+i), st.Now+600*quota.Second, st.Now+600*quota.Second); err != nil {
				t.Fatal(err)
			}
		}
		if have := without(); have != want {
			t.Errorf("in session %d: have %d records without a lifetime, want %d", 5+i, have, want)
		}
	}
}
