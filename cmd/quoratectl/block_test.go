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

// expectOutput runs a command line, and fails unless it exits with code and prints every string in want.
func (s shop) expectOutput(line string, code int, want ...string) string {
	s.t.Helper()
	have, out, stderr := s.run(strings.Fields(line)...)
	for _, text := range want {
		if have != code || !strings.Contains(out+stderr, text) {
			s.t.Fatalf("%s: want exit code %d and %q, have %d:\n%.2000s%s", line, code, text, have, out, stderr)
		}
	}
	return out + stderr
}

func (s shop) await(what string, ok func() bool) {
	s.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("%s: not within two minutes", what)
		}
	}
}

// get returns the status, headers and body of a response as one string.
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
	s.expectOutput("limits set --domain shop user=mal 5000/month --for 1h", 0, "5000")
	s.await("the first request", func() bool { return strings.HasPrefix(s.get(eu.URL+"/v1/check?domain=shop&user=mal&hits=70"), "200") })

	s.expectOutput("block --domain shop user=mal --dry-run", 0, "user=mal: would be blocked")
	s.expectOutput("blocks -o json", 0, `"blocks": []`)
	s.expectOutput("block --domain shop user=mal --reason chargeback", 0, "shop, user=mal: blocked, ")
	s.await("the block", func() bool { return s.blocked(eu.Agent, "user", "mal") })
	for _, query := range []string{"user=mal", "user=mal&override=100/hour", "plan=gold&user=mal", "user=mal&wait=20s"} {
		if have := s.get(eu.URL + "/v1/check?domain=shop&" + query); !strings.HasPrefix(have, "429") || !strings.Contains(have, "Reason:[blocked]") || strings.Contains(have, "chargeback") {
			t.Errorf("%s: have %s", query, have)
		}
	}
	s.expectOutput("explain --domain shop user=mal", 0, "user=mal is blocked", `for "chargeback"`)
	s.expectOutput("blocks --domain shop", 0, "user=mal", "chargeback")
	s.expectOutput("block --domain shop user=mal", 0, "it was already blocked")
	s.expectOutput("unblock --domain shop plan=gold user=mal", 1, "not blocked", "still denied by the block of user=mal")
	s.expectOutput("unblock --domain shop user=mal", 0, "user=mal: unblocked, ")
	s.await("its end", func() bool { return !s.blocked(eu.Agent, "user", "mal") })
	s.expectOutput("usage --domain shop user=mal -o json", 0, ": 70,", ": 5000,")

	s.expectOutput("block --domain shop token=s3cret", 0, "token==")
	if have := s.expectOutput("blocks -o json", 0, "token=="); strings.Contains(have, "s3cret") {
		t.Errorf("the list shows a secret:\n%s", have)
	}
	s.expectOutput("block --domain shop usr=mal", 0, "warning: no rule in the domain has the key `usr`")
	s.expectOutput("block --domain shops user=mal", 2, "no document defines the domain")
	s.expectOutput("block --domain shop user=mal --reason "+strings.Repeat("x", 201), 2, "the maximum is 200")
}

// startAgent starts an agent in region ap. Pass a dead address as the coordinator to simulate a partition.
func (s shop) startAgent(redis *redistest.Server, name, coordinator string) *regional.Agent {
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
	deadPort, err := redistest.HoldPort()
	if err != nil {
		t.Fatal(err)
	}
	defer deadPort.Release()
	s.expectOutput("regions add ap", 0, "ap")
	connected := s.startAgent(redis, "connected", s.CoordinatorAddr)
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
	s.expectOutput("block --domain shop --key ip --for 3d -f "+file, 0, "ip=2001:db8::1 and 9999 more: blocked until")
	s.await("the blocks", func() bool { return s.blocked(connected, "ip", last) })
	if have := strings.Count(s.expectOutput("blocks", 0, "KEY"), "2001:db8:"); have != 10_000 {
		t.Errorf("the list has %d blocks", have)
	}

	s.await("the copy", stored)
	partitioned := s.startAgent(redis, "cut-off", deadPort.Addr())
	if !s.blocked(partitioned, "ip", last) {
		t.Error("an agent that starts without a coordinator admits its first request")
	}
	_, _, admin := partitioned.Addrs()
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
	s.expectOutput("block --domain shop user=late", 0, "not yet in effect in ", "eu")
	s.await("a block without Redis", func() bool { return s.blocked(connected, "user", "late") })
	if !s.blocked(connected, "ip", last) || !s.blocked(partitioned, "ip", last) {
		t.Error("the blocks do not hold without Redis")
	}
	if err := redis.Restart(false); err != nil {
		t.Fatal(err)
	}
	s.Region("eu").Cut(false)
	s.await("a block through an empty Redis", func() bool {
		return s.blocked(partitioned, "user", "late") && s.blocked(s.Region("eu").Agent, "user", "late")
	})
	s.expectOutput("unblock --domain shop --key ip -f "+file, 0, "ip=2001:db8::1 and 9999 more: unblocked")
	s.await("their end", func() bool { return !s.blocked(partitioned, "ip", last) })
	s.await("a change that all regions confirm", func() bool {
		return strings.Contains(s.expectOutput("block --domain shop user=late", 0, "blocked"), "in effect in all regions")
	})
}
