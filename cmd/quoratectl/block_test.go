package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/deployments/quoratetest"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const blockRules = `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
- {key: ip, rate_limit: {unit: second, requests_per_unit: 1000, quota: {on_store_failure: allow, on_disconnect: allow}}}
- {key: token, hash_value: true, rate_limit: {unlimited: true}}
`

func startBlockingShop(t *testing.T) shop {
	t.Helper()
	t.Parallel()
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: blockRules, Regions: []quoratetest.RegionConfig{{Name: "eu"}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return shop{c, t}
}

// says runs a command line that must end with a code, and print all these texts.
func (s shop) says(line string, code int, want ...string) string {
	s.t.Helper()
	have, out, problems := s.run(strings.Fields(line)...)
	for _, text := range want {
		if have != code || !strings.Contains(out+problems, text) {
			s.t.Fatalf("%s: want exit code %d and %q, have %d:\n%.2000s%s", line, code, text, have, out, problems)
		}
	}
	return out + problems
}

func (s shop) await(what string, ok func() bool) {
	s.t.Helper()
	for end := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatalf("%s: not within two minutes", what)
		}
	}
}

// get returns the header fields and the body of an answer, as one text.
func (s shop) get(url string) string {
	s.t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return fmt.Sprint(resp.StatusCode, resp.Header, string(body))
}

func (s shop) blocked(a *regional.Agent, key, value string) bool {
	s.t.Helper()
	d, err := a.Decide(s.t.Context(), regional.Request{Domain: "shop", Descriptors: []regional.Descriptor{{Entries: []regional.Entry{{Key: key, Value: value}}, Hits: new(uint64)}}})
	if err != nil {
		s.t.Fatal(err)
	}
	return d.Over && d.Statuses[0].Reason == "blocked"
}

func TestABlockBeatsEveryLimitAndLeavesThemAlone(t *testing.T) {
	s := startBlockingShop(t)
	eu := s.Region("eu")
	s.says("limits set --domain shop user=mal 5000/month --for 1h", 0, "5000")
	s.await("the first request", func() bool { return strings.HasPrefix(s.get(eu.URL+"/v1/check?domain=shop&user=mal&hits=70"), "200") })

	s.says("block --domain shop user=mal --dry-run", 0, "user=mal: would be blocked")
	s.says("blocks -o json", 0, `"blocks": []`)
	s.says("block --domain shop user=mal --reason chargeback", 0, "shop, user=mal: blocked, ")
	s.await("the block", func() bool { return s.blocked(eu.Agent, "user", "mal") })
	for _, query := range []string{"user=mal", "user=mal&override=100/hour", "plan=gold&user=mal", "user=mal&wait=20s"} {
		if have := s.get(eu.URL + "/v1/check?domain=shop&" + query); !strings.HasPrefix(have, "429") || !strings.Contains(have, "Reason:[blocked]") || strings.Contains(have, "chargeback") {
			t.Errorf("%s: have %s", query, have)
		}
	}
	s.says("explain --domain shop user=mal", 0, "BLOCKED", "has blocked user=mal: chargeback")
	s.says("blocks --domain shop", 0, "user=mal", "chargeback")
	s.says("block --domain shop user=mal", 0, "it was already blocked")
	s.says("unblock --domain shop plan=gold user=mal", 1, "not blocked", "still denied by the block of user=mal")
	s.says("unblock --domain shop user=mal", 0, "user=mal: unblocked, ")
	s.await("its end", func() bool { return !s.blocked(eu.Agent, "user", "mal") })
	s.says("usage --domain shop user=mal -o json", 0, ": 70,", ": 5000,")

	s.says("block --domain shop token=s3cret", 0, "token==")
	if have := s.says("blocks -o json", 0, "token=="); strings.Contains(have, "s3cret") {
		t.Errorf("the list shows a secret:\n%s", have)
	}
	s.says("block --domain shop usr=mal", 0, "warning: no rule of the domain has the key `usr`")
	s.says("block --domain shops user=mal", 2, "no document defines the domain")
	s.says("block --domain shop user=mal --reason "+strings.Repeat("x", 201), 2, "the maximum is 200")
}

// agentOn starts an agent of the region ap. Without a coordinator it is cut off.
func (s shop) agentOn(redis *redistest.Server, name, coordinator string) *regional.Agent {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	a, err := regional.Open(ctx, regional.Config{
		Region: "ap", Agent: name, Coordinators: []string{coordinator}, Redis: redis.URL(), AdminAddr: "127.0.0.1:0", Drain: 100 * time.Millisecond,
		Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { a.Close() })
	return a
}

func TestTenThousandBlocksHoldWhateverIsAway(t *testing.T) {
	s := startBlockingShop(t)
	redis := redistest.Run(t)
	nobody, err := redistest.HoldPort()
	if err != nil {
		t.Fatal(err)
	}
	defer nobody.Release()
	s.says("regions add ap", 0, "ap")
	connected := s.agentOn(redis, "connected", s.CoordinatorAddr)
	var list strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&list, "2001:db8:%x::1\n", i)
	}
	file := filepath.Join(t.TempDir(), "scrapers.txt")
	if err := os.WriteFile(file, []byte(list.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	const last = "2001:db8:270f::/64"
	stored := func() bool { n, _ := redis.Do("HLEN", "quorate:blocks"); return strings.TrimPrefix(n, ":") == "65" }
	s.says("block --domain shop --key ip --for 3d -f "+file, 0, "ip=2001:db8::1 and 9999 more: blocked until")
	s.await("the blocks", func() bool { return s.blocked(connected, "ip", last) })
	if have := strings.Count(s.says("blocks", 0, "KEY"), "2001:db8:"); have != 10_000 {
		t.Errorf("the list has %d blocks", have)
	}

	s.await("the copy", stored)
	cutOff := s.agentOn(redis, "cut-off", nobody.Addr())
	if !s.blocked(cutOff, "ip", last) {
		t.Error("an agent that starts without a coordinator admits its first request")
	}
	_, _, admin := cutOff.Addrs()
	for path, want := range map[string]string{
		"/metrics": `reason="blocked",rule="shop#block"`, "/v1/explain?domain=shop&ip=2001:db8:7::1": `"blocked"`,
	} {
		if have := s.get("http://" + admin + path); !strings.Contains(have, want) {
			t.Errorf("%s lacks %s:\n%.1000s", path, want, have)
		}
	}

	if err := redis.Kill(); err != nil {
		t.Fatal(err)
	}
	s.Region("eu").Cut(true)
	s.says("block --domain shop user=late", 0, "not yet in force in ", "eu")
	s.await("a block without Redis", func() bool { return s.blocked(connected, "user", "late") })
	if !s.blocked(connected, "ip", last) || !s.blocked(cutOff, "ip", last) {
		t.Error("the blocks do not hold without Redis")
	}
	if err := redis.Restart(false); err != nil {
		t.Fatal(err)
	}
	s.Region("eu").Cut(false)
	s.await("a block through an empty Redis", func() bool {
		return s.blocked(cutOff, "user", "late") && s.blocked(s.Region("eu").Agent, "user", "late")
	})
	s.says("unblock --domain shop --key ip -f "+file, 0, "ip=2001:db8::1 and 9999 more: unblocked")
	s.await("their end", func() bool { return !s.blocked(cutOff, "ip", last) })
	s.await("a change that all regions confirm", func() bool {
		return strings.Contains(s.says("block --domain shop user=late", 0, "blocked"), "in force in all regions")
	})
}
