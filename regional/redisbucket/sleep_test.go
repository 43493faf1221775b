package redisbucket

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// TestSleepEqualsReference is TestScriptsEqualReference for one key whose leases are often
// smaller than its share: sessions end in all ways, the share sleeps and wakes. Random steps rarely
// lead to either, so each history begins with a share that sleeps.
func TestSleepEqualsReference(t *testing.T) {
	histories(t, func(w *twins) {
		w.length = 1
		w.tick(10 * quota.Second) // a clock that goes back to before the incarnation ends it
		st, small := full(per(30, quota.Second, 30)), per(10, quota.Second, 10)
		take := func(a bucket.Ask) bucket.Verdict {
			now := w.ref.State(w.now)
			want := enforce.TakeResult{Now: now.Now}
			want.Admitted, want.Verdicts = w.ref.Take(w.now, []bucket.Ask{a})
			have, err := w.real.Take(w.ctx, of(now, a))
			w.same("take", want, have, nil, err)
			return want.Verdicts[0]
		}
		after := func(seconds quota.Micros, want quota.Capacity) {
			w.tick(seconds * quota.Second)
			w.same("state", w.ref.State(w.now), state(w.t, w.real), nil, nil)
			if v := take(ask("a", 1, st)); v.Holding != bucket.OnStanding || v.Capacity != want {
				w.t.Fatalf("want a share of %v, have %+v", want, v)
			}
		}
		w.renew(w.inc, 1, w.now+10*quota.Second, w.now+55*quota.Second)
		w.applied(w.inc, bucket.ApplyAsk{Assignment: quota.Assignment{Key: "a", Session: 1, Epoch: 1, Lease: small}, Standing: st})
		if after(11, small); rapid.Bool().Draw(w.t, "wakes at first") {
			after(60, st.Capacity)
		}
		for epoch := range quota.Epoch(rapid.IntRange(1, 40).Draw(w.t, "steps")) {
			w.tick(quota.Micros(rapid.SampledFrom([]int64{0, 0, 3e5, 1e6, 1e7, 3e7, 6e7, 4e9, -2e5}).Draw(w.t, "time")))
			now := w.ref.State(w.now)
			w.same("state", now, state(w.t, w.real), nil, nil)
			switch rapid.IntRange(0, 9).Draw(w.t, "op") {
			case 0, 1, 2, 3:
				a := ask("a", rapid.Uint64Range(0, 20).Draw(w.t, "cost"), st)
				a.Mode = bucket.Mode(rapid.IntRange(0, 3).Draw(w.t, "mode"))
				take(a)
			case 4, 5:
				a := quota.Assignment{
					Key: "a", Session: now.Session, Epoch: epoch + 2, Credit: quota.Whole(rapid.Uint64Range(0, 30).Draw(w.t, "credit")),
					Lease: below(w.t, per(60, quota.Second, 60)), Release: rapid.IntRange(0, 4).Draw(w.t, "release") == 0,
				}
				w.applied(w.inc, bucket.ApplyAsk{Assignment: a, Standing: st})
			case 6, 7, 8:
				session := max(now.Session, now.MinSession, 1)
				if rapid.IntRange(0, 4).Draw(w.t, "another session") == 0 {
					session++
				}
				w.renew(w.inc, session, w.now+10*quota.Second, w.now+55*quota.Second)
			case 9:
				w.ref.Drop(now.Session)
				w.same("drop", nil, nil, nil, w.real.Drop(w.ctx, now.Session))
			}
			w.compare()
		}
	})
}

// TestReleasedWindowsEqualReference is the same for a fixed window, whose region gets back what it has spent.
func TestReleasedWindowsEqualReference(t *testing.T) {
	histories(t, func(w *twins) {
		w.length = 1
		share := quota.Capacity{Burst: 5 * quota.Token}
		begun := bucket.Standing{Capacity: share, Base: share.Burst, Lasts: day}
		w.renew(w.inc, 1, w.now+100*quota.Second, w.now+100*quota.Second)
		lease := quota.Assignment{Key: monthly, Session: 1, Epoch: 1, Lease: quota.Capacity{Burst: 30 * quota.Token}, Credit: 25 * quota.Token}
		release := quota.Assignment{Key: monthly, Session: 1, Epoch: 2, Lease: share, Release: true}
		take := func(cost quota.Tokens) {
			a := bucket.Ask{Key: monthly, Cost: cost, Standing: begun}
			w.ref.Take(w.now, []bucket.Ask{a})
			if _, err := w.real.Take(w.ctx, of(w.ref.State(w.now), a)); err != nil {
				w.t.Fatal(err)
			}
		}
		w.applied(w.inc, bucket.ApplyAsk{Assignment: lease, Standing: begun})
		take(20 * quota.Token)
		w.applied(w.inc, bucket.ApplyAsk{Assignment: release, Standing: begun})
		take(-15 * quota.Token)
		if _, v := w.ref.Take(w.now, []bucket.Ask{{Key: monthly, Standing: begun}}); v[0].Holding != bucket.OnStanding || v[0].Level <= share.Burst {
			w.t.Fatalf("the region has not more than its share: %+v", v[0])
		}
		for epoch := range quota.Epoch(rapid.IntRange(1, 30).Draw(w.t, "steps")) {
			w.tick(quota.Second)
			now, share := w.ref.State(w.now), quota.Whole(rapid.Uint64Range(4, 6).Draw(w.t, "share"))
			st := bucket.Standing{Capacity: quota.Capacity{Burst: share}, Base: 4 * quota.Token, Lasts: day}
			if rapid.IntRange(0, 4).Draw(w.t, "edit") == 0 {
				st.Since = w.now
			}
			switch rapid.IntRange(0, 5).Draw(w.t, "op") {
			case 0, 1, 2:
				a := ask(monthly, 0, st)
				a.Cost = quota.Token * quota.Tokens(rapid.IntRange(-20, 20).Draw(w.t, "cost"))
				want := enforce.TakeResult{Now: now.Now}
				want.Admitted, want.Verdicts = w.ref.Take(w.now, []bucket.Ask{a})
				have, err := w.real.Take(w.ctx, of(now, a))
				w.same("take", want, have, nil, err)
			case 3, 4:
				a := quota.Assignment{Key: monthly, Session: now.Session, Epoch: epoch + 3, Lease: quota.Capacity{Burst: 30 * quota.Token}, Credit: 25 * quota.Token}
				if a.Release = rapid.Bool().Draw(w.t, "release"); a.Release {
					a.Lease.Burst, a.Credit = share, 0
				}
				w.applied(w.inc, bucket.ApplyAsk{Assignment: a, Standing: st})
			case 5:
				session := max(now.Session, now.MinSession, 1)
				if rapid.IntRange(0, 4).Draw(w.t, "coordinators begin anew") == 0 {
					session = quota.FirstSession(uint64(epoch) + 1)
				}
				w.renew(w.inc, session, w.now+100*quota.Second, w.now+100*quota.Second)
			}
			w.compare()
		}
	})
}

// A lease of a fixed window outlasts its session, but stays void between the sessions of a restored cluster.
func TestAWindowBetweenSessionsEqualsReference(t *testing.T) {
	histories(t, func(w *twins) {
		w.length = 1
		st := bucket.Standing{Capacity: quota.Capacity{Burst: 5 * quota.Token}, Base: 5 * quota.Token, Lasts: day}
		until := w.now + 100*quota.Second
		w.renew(w.inc, 1, until, until)
		lease := quota.Assignment{Key: monthly, Session: 1, Epoch: 1, Credit: 25 * quota.Token}
		lease.Lease.Burst = 30 * quota.Token
		w.applied(w.inc, bucket.ApplyAsk{Assignment: lease, Standing: st})
		for _, session := range []quota.SessionID{2, quota.FirstSession(1) + 1} {
			w.renew(w.inc, session, until, until)
			w.ref.Drop(session)
			w.same("drop", nil, nil, nil, w.real.Drop(w.ctx, session))

			now := w.ref.State(w.now)
			a := ask(monthly, 1, st)
			want := enforce.TakeResult{Now: now.Now}
			want.Admitted, want.Verdicts = w.ref.Take(w.now, []bucket.Ask{a})
			have, err := w.real.Take(w.ctx, of(now, a))
			w.same("take", want, have, nil, err)
		}
	})
}
