package redisbucket

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

func settling(cost quota.Tokens) func(*bucket.Ask) {
	return func(a *bucket.Ask) {
		a.Settle = true
		a.Cost = cost
	}
}

// Both paths of take.lua decide the same, so only the form of a reply shows which one has served.
func TestWhichRequestsTakeTheShortPath(t *testing.T) {
	const lease = "|lease=5 1 1000000 1000000 9000000 0 0|life=1000"
	whole := func(a *bucket.Ask) {
		a.Standing = bucket.Standing{Capacity: quota.Capacity{Rate: quota.Rate{Tokens: 1, Per: 2}, Burst: 3}, Whole: true}
	}
	for _, tt := range []struct {
		name   string
		record string // HEAD stands for a level, a time and the incarnation
		change func(a *bucket.Ask)
		want   int64
	}{
		{name: "no record", want: formOnShare},
		{name: "a plain record", record: "HEAD", want: formOnShare},
		{name: "a denial", record: "HEAD", change: func(a *bucket.Ask) { a.Cost *= 1000 }, want: formOnShare},
		{name: "a look", change: func(a *bucket.Ask) { a.Cost = 0 }, want: formOnShare},
		{name: "a mode while the session lives", change: func(a *bucket.Ask) { a.Mode = bucket.ModeDeny }, want: formOnShare},
		{name: "prefetched tokens that are gone", record: "HEAD|prefetched=5 7", want: formOnShare},
		{name: "a lease", record: "HEAD" + lease, want: formOnLease},
		{name: "a lease, and prefetched tokens that are gone", record: "HEAD" + lease + "|prefetched=5 7", want: formOnLease},
		{name: "a lease without a share", record: "HEAD" + lease, change: func(a *bucket.Ask) { a.Standing.Burst = 0 }, want: formOnLease},
		{name: "a whole limit", change: whole, want: formOnShare},
		{name: "the same whole limit", record: "HEAD|limit=1 2 3", change: whole, want: formOnShare},

		{name: "another whole limit", record: "HEAD|limit=1 2 30", change: whole, want: formGeneral},
		{name: "prefetched tokens", record: "HEAD|prefetched=5 9000000000000000", want: formGeneral},
		{name: "a lease of another session", record: "HEAD" + strings.Replace(lease, "=5", "=4", 1), want: formGeneral},
		{name: "a released lease", record: "HEAD|lease=5 1 0 0 0 0 1", want: formGeneral},
		{name: "fields in another order", record: "HEAD|life=1000|lease=5 1 1 1 9 0 0", want: formGeneral},
		{name: "an unknown field", record: "HEAD|later=1", want: formGeneral},
		{name: "another incarnation", record: "HEADx", want: formGeneral},
		{name: "a share that is newer than the record", record: "HEAD", change: func(a *bucket.Ask) { a.Standing.Since = 1001 }, want: formGeneral},
		{name: "no share", change: func(a *bucket.Ask) { a.Standing.Burst = 0 }, want: formGeneral},
		{name: "a refund", change: func(a *bucket.Ask) { a.Cost = -1 }, want: formGeneral},
		{name: "a debt", change: func(a *bucket.Ask) { a.Debt = 1 }, want: formGeneral},
		{name: "a settlement", change: settling(1), want: formOnShare},
		{name: "a settlement that leaves a debt", change: settling(quota.MaxTokens), want: formGeneral},
		{name: "a settlement that refunds", record: "HEAD", change: settling(-1), want: formOnShare},
		{name: "the same without a record", change: settling(-1), want: formMissing},
		{name: "prefetching", change: func(a *bucket.Ask) { a.Prefetch = 1 }, want: formGeneral},
		{name: "a fixed window", change: func(a *bucket.Ask) { a.Standing = kinds["fixed window"] }, want: formGeneral},
		{name: "a sliding window", change: func(a *bucket.Ask) { a.Standing = kinds["sliding window"] }, want: formGeneral},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := openAt(t, shared.URL(), nil)
			st, a := connected(t, s), ask("k", 1, kinds["token bucket"])
			if tt.record != "" {
				do(t, s, "SET", s.recordKey("k"), strings.Replace(tt.record, "HEAD", "5000000 1000 "+st.Incarnation, 1))
			}
			if tt.change != nil {
				tt.change(&a)
			}
			if have := formOf(t, s, st, a); have != tt.want {
				t.Errorf("have the form %d, want %d", have, tt.want)
			}
		})
	}
}

// A leased key must not stay on the general path because of the order in which its fields are written.
func TestTheShortPathReadsWhatAllScriptsWrite(t *testing.T) {
	s, share := openAt(t, shared.URL(), nil), kinds["token bucket"]
	st := connected(t, s)
	a := quota.Assignment{Key: "k", Session: 5, Epoch: 1, Lease: share.Capacity, Credit: share.Burst}
	apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: a, Standing: share})
	owing := ask("k", 1, share)
	owing.Debt = 1
	for i, step := range []struct {
		ask  bucket.Ask
		want int64
	}{
		{ask("k", 1, share), formOnLease}, {ask("k", 1, share), formOnLease}, {owing, formGeneral},
		{ask("k", 1, share), formOnLease},
	} {
		if have := formOf(t, s, st, step.ask); have != step.want {
			t.Errorf("request %d: have the form %d, want %d", i+1, have, step.want)
		}
	}
}

// The short path formats a record once for buckets that end alike. The same level is not enough for that.
func TestBucketsOfOneCallKeepTheirOwnTimes(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	st, share := connected(t, s), full(quota.Capacity{Rate: quota.Rate{Tokens: 1, Per: day}, Burst: quota.Whole(10)})
	times := map[quota.Key]quota.Micros{"a": st.Now - 5000, "b": st.Now - 7000}
	for key, at := range times {
		do(t, s, "SET", s.recordKey(key), fmt.Sprintf("5000000 %d %s", at, st.Incarnation))
	}
	take(t, s, of(st, ask("a", 1, share), ask("b", 1, share)))
	for key, at := range times {
		if rec, _, err := s.Read(t.Context(), key); err != nil || rec.Level != quota.Whole(4) || rec.At != at {
			t.Errorf("%s: have %+v, %v, want 4 tokens at %d", key, rec, err, at)
		}
	}
}

// formOf sends one ask, and returns the form of its balance in the reply.
func formOf(t *testing.T, s *Store, st bucket.State, a bucket.Ask) int64 {
	t.Helper()
	asks := []bucket.Ask{a}
	c := call{to: target{state: s.names().state, bucket: s.names().bucket, incarnation: st.Incarnation}}
	c.begin(&group{destination: destination{config: st.Config}, asks: asks, waiters: []*waiter{{asks: asks}},
		busy: a.Prefetch > 0})
	c.compose(s)
	reply, err := runInts(t.Context(), s.client.Load(), s.scripts.take, c.args)
	if err != nil || len(reply) < 3 {
		t.Fatalf("have %v, %v", reply, err)
	}
	return reply[2]
}

// TestUsualRequestsEqualReference is TestScriptsEqualReference where most requests are usual. The
// others, and leases and sessions that come and go, move keys between the two paths, also within a call.
func TestUsualRequestsEqualReference(t *testing.T) {
	places := map[string]string{
		"a share":              "reply[r + 1], reply[r + 2], reply[r + 3] = ON_SHARE",
		"a lease":              "reply[r + 1], reply[r + 2], reply[r + 3] = ON_LEASE",
		"the write of a lease": "local life = lifetime(tofull(level, share) + LEASE_LIFE)",
		"the general path":     "serve(parsed[text])",
	}
	counter, steps := newPrefix()+"reached", 0
	historiesOf(t, func(source string) string {
		for name, code := range places {
			source = strings.Replace(source, code, "call('HINCRBY', '"+counter+"', '"+name+"', 1) "+code, 1)
		}
		return withTestClock(source)
	}, func(w *twins) {
		w.length = quota.Second
		u := usualHistory{twins: w, share: full(per(10, 33*quota.Second, 20))}
		if rapid.IntRange(0, 2).Draw(w.t, "any share") == 2 {
			u.share = w.standing("a")
		}
		u.share.Base = min(u.share.Base, quota.Whole(rapid.SampledFrom([]uint64{20, 3, quota.MaxWhole}).Draw(w.t, "base")))
		u.share.From = max(u.share.From, w.now-1000)
		u.connect(1)
		for range rapid.IntRange(5, 15).Draw(w.t, "steps") {
			u.step()
			w.compare()
			steps++
		}
	})
	for name := range places {
		n, _ := shared.Do("HGET", counter, name)
		if t.Logf("%s: %s times", name, n); n == "" && steps >= 500 {
			t.Errorf("%d steps have not reached %s", steps, name)
		}
	}
}

// usualHistory is a history in which the token buckets have one share.
type usualHistory struct {
	*twins
	share bucket.Standing
}

// rarely is true in about one of 16 draws. rapid prefers the ends of a range.
func (u usualHistory) rarely(name string) bool { return rapid.IntRange(0, 9).Draw(u.t, name) == 6 }

func (u usualHistory) connect(session quota.SessionID) {
	u.renew(u.inc, session, u.now+30*quota.Second, u.now+55*quota.Second)
}

func (u usualHistory) step() {
	if u.rarely("any step") {
		u.twins.step()
		return
	}
	u.tick(rapid.SampledFrom([]quota.Micros{70_001, 0, 1, 1000, 400_000, -1000, 31 * quota.Second, 3 * quota.Second}).Draw(u.t, "time"))
	if u.ref.Behind(u.now) {
		u.tick(quota.Second) // a rare step has left the clock just short of that
	}
	st := u.ref.State(u.now)
	u.same("state", st, state(u.t, u.real), nil, nil)
	switch rapid.IntRange(0, 7).Draw(u.t, "op") {
	case 2, 3:
		key := rapid.SampledFrom([]quota.Key{"a", "c}{"}).Draw(u.t, "key")
		rec, _ := u.ref.Read(key)
		a := quota.Assignment{
			Key: key, Session: st.Session, Epoch: rec.Epoch + 1, Lease: per(7, 13*quota.Second, 50), Credit: u.tokens("credit"),
			Release: u.rarely("release"),
		}
		if u.rarely("any lease") {
			a.Lease = u.capacity(key)
		}
		u.applied(u.inc, bucket.ApplyAsk{Assignment: a, Standing: u.share})
	case 5:
		u.connect(max(st.Session, st.MinSession, 1))
	default:
		u.takeSets(setDraws{
			keys: [][]quota.Key{{"a"}, {"c}{"}, {"a", "c}{"}, {"a"}, {"c}{"}, {"a", monthly}, {"c}{", "a"}},
			runs: []int{1, 1, 1, 1, 1, 1, 2, 1}, ask: u.ask, ahead: u.ahead, cost: u.cost,
		})
	}
}

func (u usualHistory) ask(key quota.Key) bucket.Ask {
	if key == monthly || u.rarely("any ask") {
		return u.twins.ask(key)
	}
	return bucket.Ask{Key: key, Standing: u.share, Mode: bucket.Mode(rapid.IntRange(0, 3).Draw(u.t, "mode"))}
}

func (u usualHistory) cost(key quota.Key, burst quota.Tokens) quota.Tokens {
	if u.rarely("any cost") {
		return u.twins.cost(key, burst)
	}
	return rapid.SampledFrom([]quota.Tokens{quota.Token, burst / 4, 0, burst}).Draw(u.t, "cost")
}

func (u usualHistory) ahead(quota.Key, bucket.Standing) quota.Tokens {
	if u.rarely("prefetch") && rapid.Bool().Draw(u.t, "indeed") {
		return quota.Token / 4
	}
	return 0
}
