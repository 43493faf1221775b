package redisbucket

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestEvictionFollowsThePolicy(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = 20 * time.Millisecond })
	for _, tt := range []struct{ policy, want string }{
		{"noeviction", ""}, {"allkeys-lfu", "allkeys-lfu"}, {"volatile-ttl", "volatile-ttl"}, {"noeviction", ""},
	} {
		succeed(t, second(r.Do("CONFIG", "SET", "maxmemory-policy", tt.policy)))
		deadline := time.Now().Add(time.Minute)
		for state(t, s); s.Eviction() != tt.want; state(t, s) {
			if time.Now().After(deadline) {
				t.Fatalf("with %s: have %q, want %q", tt.policy, s.Eviction(), tt.want)
			}
		}
	}
}

func TestAHiddenPolicyIsNoEviction(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t, "--maxmemory-policy", "allkeys-lru")
	service := hostedtest.Service{Hides: []string{"maxmemory_policy"}}
	s := openAt(t, service.Run(t, r.Addr()), nil)
	state(t, s)
	if have := s.Eviction(); have != "" {
		t.Errorf("have %q", have)
	}
}

func TestMemoryUseFollowsTheServer(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), func(c *Config) { c.CheckEvery = 20 * time.Millisecond })
	succeed(t, second(r.Do("SETRANGE", "ballast", "20000000", "x")))
	for _, tt := range []struct {
		maxmemory          string
		minRatio, maxRatio float64
	}{{"50mb", 0.38, 0.9}, {"500mb", 0.038, 0.09}, {"0", 0, 0}} {
		succeed(t, second(r.Do("CONFIG", "SET", "maxmemory", tt.maxmemory)))
		eventually(t, "the metric follows maxmemory "+tt.maxmemory, func() bool {
			state(t, s)
			have := testutil.ToFloat64(s.metrics.memory)
			return have >= tt.minRatio && have <= tt.maxRatio
		})
	}
}
