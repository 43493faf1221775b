package redisbucket

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// stateKeyOf returns the key of the state that decides on key.
func stateKeyOf(s *Store, key quota.Key) string {
	if s.cluster != nil {
		return s.cluster.parts[partitionOf(key)].stateKey
	}
	return s.names().state
}

func TestDataWithoutALayoutGoesOn(t *testing.T) { testNoLayout(t, shared.URL()) }

func testNoLayout(t *testing.T, url string) {
	first, share := openAt(t, url, nil), kinds["token bucket"]
	st := connected(t, first)
	take(t, first, of(st, ask("k", 4, share)))
	do(t, first, "HDEL", stateKeyOf(first, "k"), "layout")
	take(t, first, of(st, ask("k", 1, share)))

	second := openAt(t, url, func(c *Config) { c.Prefix = first.cfg.Prefix })
	now := state(t, second)
	left := take(t, second, of(now, ask("k", 0, share))).Verdicts[0].Level / quota.Token
	if layout := do(t, second, "HGET", stateKeyOf(second, "k"), "layout"); layout != "1" || now.Incarnation != st.Incarnation || now.Session != st.Session || left != 5 {
		t.Errorf("have layout %v, %d left and %+v, want 1, 5 and %+v", layout, left, now, st)
	}
}

func TestDataFromBeforeLayout1BeginsAnew(t *testing.T) { testOldData(t, shared.URL()) }

func testOldData(t *testing.T, url string) {
	old, share := openAt(t, url, nil), kinds["token bucket"]
	was := connected(t, old)
	if err := old.Adopt(t.Context(), was.Incarnation, 12, []byte("rules")); err != nil {
		t.Fatal(err)
	}
	// This gives the state and a record the fields that an agent of 271c4cd writes.
	stateKey := stateKeyOf(old, "k")
	do(t, old, "HDEL", stateKey, "layout", "region", "trust", "owns", "wake", "woke", "began")
	do(t, old, "HSET", stateKey, "known", 1, "lents", 1)
	record := func(key quota.Key) {
		do(t, old, "HSET", old.recordKey(key), "level", 52027826, "at", int64(was.Now), "inc", do(t, old, "HGET", stateKeyOf(old, key), "inc"),
			"lease", "5 6 89000000 60000000 87000000 0 0")
	}
	record("k")

	var log bytes.Buffer
	s := openAt(t, url, func(c *Config) { logInto(&log)(c); c.Prefix = old.cfg.Prefix })
	st := state(t, s)
	config, _, err := s.Config(t.Context())
	if err != nil || string(config.Blob) != "rules" || st.Incarnation == was.Incarnation || st.Session != 0 || st.MinSession != 6 || st.First {
		t.Fatalf("have %+v with the rules %q, %v; want a new incarnation with the old rules", st, config.Blob, err)
	}
	if res := take(t, s, of(st, ask("k", 1, share))); !res.Admitted || res.Verdicts[0].Holding != bucket.OnStanding {
		t.Errorf("have %+v, want that the old record is void", res)
	}
	if text := log.String(); strings.Count(text, "271c4cd") != 1 || strings.Contains(text, "cannot be read") {
		t.Errorf("the log is:\n%s", text)
	}
	// An old agent that still runs writes records of the new incarnation. Their tokens must not count twice.
	record("late")
	if res := take(t, s, of(st, ask("late", 1, share))); res.Admitted {
		t.Errorf("have %+v, want a denial", res)
	}
}

func TestANewerLayoutIsRefused(t *testing.T) { testNewerLayout(t, shared.URL()) }

func testNewerLayout(t *testing.T, url string) {
	var log bytes.Buffer
	running, share := openAt(t, url, logInto(&log)), kinds["token bucket"]
	st, ctx := connected(t, running), t.Context()
	take(t, running, of(st, ask("k", 4, share)))
	stateKey := stateKeyOf(running, "k")
	do(t, running, "HSET", stateKey, "layout", "6", "run", "of another server") // layout 1 would begin anew
	stored := func() [2]any {
		return [2]any{do(t, running, "DUMP", stateKey), do(t, running, "DUMP", running.recordKey("k"))}
	}
	before := stored()

	_, takeErr := running.Take(ctx, of(st, ask("k", 1, share)))
	_, applyErr := running.Apply(ctx, st.Incarnation, []bucket.ApplyAsk{{Assignment: quota.Assignment{Key: "k", Session: 5, Epoch: 1}, Standing: share}})
	for op, err := range map[string]error{"take": takeErr, "apply": applyErr} {
		if !errors.Is(err, enforce.ErrStoreDown) {
			t.Errorf("%s: have %v", op, err)
		}
	}
	_, runningErr := running.State(ctx)
	_, startingErr := openAt(t, url, func(c *Config) { c.Prefix = running.cfg.Prefix }).State(ctx)
	for op, err := range map[string]error{
		"state": runningErr, "the first state": startingErr, "renew": running.Renew(ctx, st.Incarnation, 6, st.Now+day, st.Now+day),
	} {
		if !errors.Is(err, bucket.UnknownLayout("6")) || !errors.Is(err, enforce.ErrStoreDown) {
			t.Errorf("%s: have %v", op, err)
		}
	}
	if after := stored(); after != before {
		t.Errorf("the data %q has become %q", before, after)
	}
	if strings.Count(log.String(), "upgrade this agent") != 1 {
		t.Errorf("the log is:\n%s", log.String())
	}
	do(t, running, "DEL", stateKey)
}

const layoutRules = `
domain: shop
descriptors:
  - {key: user, rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: token, hash_value: true, rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: token, value: "sk-*", hash_value: true, rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: path, value: "/img/*", share_threshold: true, rate_limit: {unit: second, requests_per_unit: 1}}
  - key: org
    descriptors:
      - {key: seat, rate_limit: {unit: minute, requests_per_unit: 1, name: seats}}
  - {key: hour, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: fixed_window}}}
  - {key: month, rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, align: calendar, time_zone: Europe/Berlin}}}
  - {key: slide, rate_limit: {unit: minute, requests_per_unit: 100, quota: {algorithm: sliding_window_log}}}
`

// keyAt returns the key under which the domain shop counts some entries at a time.
func keyAt(set *rules.Set, entries []rules.Entry, wall quota.Micros) quota.Key {
	rule := set.Match("shop", entries)
	if l := &rule.Limits[0]; l.InFixedWindows() {
		return rule.WindowKey("shop", entries, 0, l.WindowAt(wall))
	}
	return rule.Key("shop", entries, 0)
}

// These are the names under which released agents count. With another name, every customer would begin
// anew. So rows are added, and never changed.
func TestNamesOfLayout1(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: layoutRules}})
	if err != nil {
		t.Fatal(err)
	}
	defaultPrefix := func(c *Config) { c.Prefix = "" }
	single, parted := openAt(t, shared.URL(), defaultPrefix), openAt(t, "redis+cluster://"+shared.Addr(), defaultPrefix)
	keyOf := func(pairs ...string) quota.Key {
		var entries []rules.Entry
		for i := 0; i < len(pairs); i += 2 {
			entries = append(entries, rules.Entry{Key: pairs[i], Value: pairs[i+1]})
		}
		return keyAt(set, entries, quota.Micros(time.Date(2026, 3, 15, 12, 30, 0, 0, time.UTC).UnixMicro()))
	}
	override, err := rules.NewOverride(50, rules.UnitMinute)
	if err != nil {
		t.Fatal(err)
	}
	_, _, overridden := set.Overridden("shop", []rules.Entry{{Key: "user", Value: "ann"}}, override)
	for _, tt := range []struct {
		why       string
		have      quota.Key
		want, tag string
	}{
		{"a value", keyOf("user", "ann"), "shop|user=ann", "110"},
		{"no value", keyOf("user", ""), "shop|user", "51"},
		{"escapes", keyOf("user", "a b|c=d#{e}*%é"), "shop|user=a%20b%7Cc%3Dd%23%7Be%7D%2A%25%C3%A9", "12"},
		{"the longest plain value", keyOf("user", strings.Repeat("x", 256)), "shop|user=" + strings.Repeat("x", 256), "118"},
		{"a long value", keyOf("user", strings.Repeat("x", 257)), "shop|user==15eb95a462ee20bd91a415ae2d4aed34", "72"},
		{"a secret", keyOf("token", "secret"), "shop|token==2bb80d537b1da3e38bd30361aa855686", "122"},
		{"a secret of a pattern", keyOf("token", "sk-1"), "shop|token=sk-*=0f2c10bf3d128c719c6bfa4ecbae94b7", "8"},
		{"a shared pattern", keyOf("path", "/img/a.png"), "shop|path=/img/*", "152"},
		{"two entries", keyOf("org", "acme", "seat", "7"), "shop|org=acme|seat=7", "61"},
		{"a named limit", rules.Identity{Domain: "shop", Parts: []rules.Part{{Key: "user", Value: "ann"}}, Limit: "daily"}.Key(), "shop|user=ann#daily", "110"},
		{"a fixed window", keyOf("hour", "ann"), "shop|hour=ann##1773576000+3600", "41"},
		{"a calendar month", keyOf("month", "ann"), "shop|month=ann##1772319600+2674800", "103"},
		{"a sliding window", keyOf("slide", "ann"), "shop|slide=ann##log+60", "48"},
		{"an override", overridden, "shop|user=ann##override+60+50", "110"},
		{"a reset", rules.Renamed(keyOf("user", "ann"), 17), "shop|user=ann#*17", "110"},
	} {
		if have, want := single.recordKey(tt.have), "quorate:b:{"+tt.want+"}"; have != want {
			t.Errorf("%s: have %s, want %s", tt.why, have, want)
		}
		if have, want := parted.recordKey(tt.have), "quorate:{"+tt.tag+"}b:"+tt.want; have != want {
			t.Errorf("%s, in a cluster: have %s, want %s", tt.why, have, want)
		}
	}
	for have, want := range map[string]string{
		strings.Join([]string{single.names().state, single.names().config, single.names().prev, single.names().leased}, " "): "quorate:state quorate:config quorate:config:prev quorate:leased",
		strings.Join(append(parted.cluster.configKeys(), parted.cluster.parts[0].leasedKey), " "):                            "quorate:{10}state quorate:{10}config quorate:{10}config:prev quorate:{10}leased",
		strings.Join(tags[:], " "): "10 18 113 342 29 21 3 122 69 61 72 162 50 58 153 43 11 19 112 343 28 20 2 123 68 60 73 163 51 59 152 42 " +
			"12 102 111 119 133 23 1 9 173 63 70 78 52 142 49 41 13 103 110 118 132 22 0 8 172 62 71 79 53 143 48 40",
	} {
		if have != want {
			t.Errorf("have %s, want %s", have, want)
		}
	}
}
