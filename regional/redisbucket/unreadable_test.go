package redisbucket

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// kinds are shares of ten tokens that do not refill during a test.
var kinds = map[string]bucket.Standing{
	"token bucket":   full(per(1, day, 10)),
	"fixed window":   {Capacity: per(0, day, 10), Base: quota.Whole(10), Lasts: day},
	"sliding window": {Capacity: per(0, day, 10), Base: quota.Whole(10), Sliding: true},
}

// damages are commands that spoil a record. KEY stands for its key, and RECORD for its text.
var damages = map[string][]string{
	"a word before it":          {"SET", "KEY", "v2 RECORD"},
	"a number before it":        {"SET", "KEY", "2 RECORD"},
	"a field with a digit":      {"SET", "KEY", "RECORD|v2=1"},
	"a field without a value":   {"SET", "KEY", "RECORD|more"},
	"a lease that is too short": {"SET", "KEY", "RECORD|lease=5 1 2"},
	"a lease that is too long":  {"SET", "KEY", "RECORD|lease=5 1 2 3 4 5 0 7"},
	"a word for a number":       {"SET", "KEY", "RECORD|spent=much"},
	"a word in a log":           {"SET", "KEY", "RECORD|log=3 4 2 x 1;"},
	"a level beyond all":        {"SET", "KEY", "100000000000000000000RECORD"},
	"garbage":                   {"SET", "KEY", "\x00\xff garbage"},
	"no text":                   {"SET", "KEY", ""},
	"a list":                    {"RPUSH", "KEY", "RECORD"},
}

// spoil replaces the record of key by the result of a command in damages.
func spoil(t *testing.T, s *Store, key quota.Key, command []string) {
	t.Helper()
	name := s.recordKey(key)
	text, _ := do(t, s, "GET", name).(string)
	do(t, s, "DEL", name)
	var words []any
	for _, word := range command {
		words = append(words, strings.NewReplacer("KEY", name, "RECORD", text).Replace(word))
	}
	do(t, s, words...)
}

// do sends a command to the server of s, in a cluster to the node that has its key.
func do(t *testing.T, s *Store, words ...any) (reply any) {
	t.Helper()
	var err error
	if s.cluster != nil {
		reply, err = s.cluster.client.Do(t.Context(), words...).Result()
	} else {
		reply, err = s.client.Load().Do(t.Context(), words...).Result()
	}
	if err != nil {
		t.Fatalf("%v: %v", words, err)
	}
	return reply
}

// count returns the value of a counter.
func count(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	return families[0].GetMetric()[0].GetCounter().GetValue()
}

// logInto makes a store log into buf.
func logInto(buf *bytes.Buffer) func(*Config) {
	return func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(buf, nil)) }
}

func TestAnUnreadableRecordDeniesItsKeyAndStaysAsItIs(t *testing.T) {
	for kind, share := range kinds {
		for name, command := range damages {
			t.Run(kind+", "+name, func(t *testing.T) { testUnreadable(t, shared.URL(), share, command) })
		}
	}
}

func testUnreadable(t *testing.T, url string, share bucket.Standing, command []string) {
	var log bytes.Buffer
	s := openAt(t, url, logInto(&log))
	st := connected(t, s)
	take(t, s, of(st, ask("bad", 4, share)))
	spoil(t, s, "bad", command)
	before := do(t, s, "DUMP", s.recordKey("bad"))

	const requests = 2 * tripAfter
	for range requests {
		if res := take(t, s, of(st, ask("bad", 1, share))); res.Admitted || res.Verdicts[0].Holding != bucket.OnNothing {
			t.Fatalf("have %+v, want a denial", res)
		}
		if _, _, err := s.Read(t.Context(), "bad"); errors.Is(err, enforce.ErrStoreDown) {
			t.Fatal(err)
		}
	}
	if have := count(t, s.metrics.unreadable); have != requests {
		t.Errorf("the metric is %v, want %d", have, requests)
	}
	settle, back := ask("bad", 1, share), ask("bad", 1, share)
	settle.Settle, back.Cost = true, -back.Cost
	if !share.Sliding {
		settle.Debt = quota.Whole(5)
	}
	take(t, s, of(st, settle))
	take(t, s, of(st, back))
	if err := s.Charge(t.Context(), st.Incarnation, []bucket.Charge{
		{Key: "bad", Tokens: quota.Token, Standing: share}, {Key: "good", Tokens: quota.Whole(3), Standing: share},
	}); err != nil {
		t.Fatal(err)
	}
	if after := do(t, s, "DUMP", s.recordKey("bad")); after != before {
		t.Errorf("the record %q has become %q", before, after)
	}
	if res := take(t, s, of(st, ask("good", 1, share))); !res.Admitted || res.Verdicts[0].Level/quota.Token != 6 {
		t.Errorf("another key: have %+v, want 6 left", res)
	}
	if text := log.String(); strings.Count(text, "cannot be read") != 1 ||
		!strings.Contains(text, s.recordKey("bad")) || strings.Contains(text, "is not responding") {
		t.Errorf("the log is:\n%s", text)
	}
}

func TestAnUnreadableRecordHarmsNoOtherKeyOfItsCall(t *testing.T) {
	r, share := redistest.Run(t), kinds["token bucket"]
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	do(t, s, "SET", s.recordKey("k10"), "garbage")
	release := hold(t, r, s, st)
	const keys = 21
	var wg sync.WaitGroup
	for i := range keys {
		wg.Go(func() {
			res, err := s.Take(t.Context(), of(st, ask(quota.Key(fmt.Sprint("k", i)), 1, share)))
			if err != nil || res.Admitted != (i != 10) {
				t.Errorf("k%d: have %+v, %v", i, res, err)
			}
		})
	}
	queued(t, s, keys)
	release()
	wg.Wait()
	if calls := count(t, s.metrics.calls); calls > 2 {
		t.Errorf("%v calls: the requests did not share them", calls)
	}
}

func TestAnAssignmentReplacesAnUnreadableRecord(t *testing.T) {
	for kind, want := range map[string]quota.Tokens{"token bucket": 3, "fixed window": 3, "sliding window": 0} {
		t.Run(kind, func(t *testing.T) {
			s, share := openAt(t, shared.URL(), nil), kinds[kind]
			st := connected(t, s)
			do(t, s, "RPUSH", s.recordKey("k"), "garbage")
			a := quota.Assignment{Key: "k", Session: 5, Epoch: 1, Lease: share.Capacity, Credit: quota.Whole(3)}
			done, err := s.Apply(t.Context(), st.Incarnation, []bucket.ApplyAsk{{Assignment: a, Standing: share}})
			if err != nil || len(done) != 1 || done[0].Surrendered != 0 || share.Sliding && done[0].InUse < share.Burst {
				t.Fatalf("have %+v, %v, want that nothing is given back", done, err)
			}
			v := take(t, s, of(st, ask("k", 0, share))).Verdicts[0]
			if v.Holding != bucket.OnLease || max(v.Level, 0)/quota.Token != want {
				t.Errorf("have %+v, want a lease with %d tokens", v, want)
			}
			if have := count(t, s.metrics.unreadable); have != 1 {
				t.Errorf("the metric is %v, want 1", have)
			}
		})
	}
}

func TestAnUnreadableRecordDoesNotStopTidying(t *testing.T) {
	s, share := openAt(t, shared.URL(), nil), kinds["token bucket"]
	st := connected(t, s)
	for _, key := range []quota.Key{"bad", "good"} {
		apply(t, s, st.Incarnation, bucket.ApplyAsk{Assignment: quota.Assignment{Key: key, Session: 5, Epoch: 1, Lease: share.Capacity}, Standing: share})
	}
	spoil(t, s, "bad", damages["a field with a digit"])
	if err := s.Renew(t.Context(), st.Incarnation, 6, st.Now+day, st.Now+day); err != nil {
		t.Fatal(err)
	}
	if ttl := do(t, s, "PTTL", s.recordKey("good")); ttl == int64(-1) {
		t.Error("the other record has got no lifetime")
	}
}

// Every number of this log is in its place, but its entries do not add up to its sum.
func TestALogThatDoesNotAddUpDoesNotHangRedis(t *testing.T) {
	s, share := openAt(t, redistest.Run(t).URL(), func(c *Config) { c.Budget = 20 * time.Second }), kinds["sliding window"]
	st := connected(t, s)
	do(t, s, "SET", s.recordKey("k"), fmt.Sprintf("0 %d %s|log=9000000 %[1]d 1000000 ", st.Now, st.Incarnation))
	take(t, s, of(st, bucket.Ask{Key: "k", Cost: -quota.Whole(5), Standing: share}))
}

func TestAFieldOfALaterReleaseIsKept(t *testing.T) {
	s, share := openAt(t, shared.URL(), nil), kinds["token bucket"]
	st := connected(t, s)
	take(t, s, of(st, ask("k", 4, share)))
	spoil(t, s, "k", []string{"SET", "KEY", "RECORD|later=any thing"})
	res := take(t, s, of(st, ask("k", 1, share)))
	if value, err := storedField(s, "k", "later"); err != nil || value != "any thing" || res.Verdicts[0].Level/quota.Token != 5 {
		t.Errorf("have %+v and the field %q, %v", res, value, err)
	}
}

func TestCorruptKeysAreLoggedSparingly(t *testing.T) {
	var d corruptKeys
	start := time.Unix(1_000_000, 0)
	logged := 0
	for i := range 4 * maxLogged {
		if d.shouldLog(start, quota.Key(fmt.Sprint(i/2))) {
			logged++
		}
	}
	soon := d.shouldLog(start.Add(remindAfter-1), "0")
	later := d.shouldLog(start.Add(remindAfter), "0")
	if logged != maxLogged || soon || !later {
		t.Errorf("%d keys are logged, the first one again soon: %v, and later: %v", logged, soon, later)
	}
}
