package xds

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"go.uber.org/goleak"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// reader reads a source like a coordinator whose every proposal is accepted.
type reader struct {
	t       *testing.T
	source  *Source
	changed <-chan struct{}
	inForce []quota.Source
	problem string
	// forbidden, if set, fails the test when a problem contains it.
	forbidden string
}

func follow(t *testing.T, servers ...*xdstest.Server) *reader {
	t.Helper()
	var all []Server
	for _, s := range servers {
		all = append(all, Server{Address: s.Address, Node: DefaultNode})
	}
	return watch(t, all...)
}

func watch(t *testing.T, all ...Server) *reader {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	r := &reader{t: t, source: New(all...)}
	r.changed = r.source.Watch(ctx, slog.New(slog.DiscardHandler))
	t.Cleanup(func() {
		cancel()
		for range r.changed { // until all has ended
		}
	})
	return r
}

// await reads until all documents together have every text of want, and the problem has its text.
func (r *reader) await(problem string, want ...string) string {
	r.t.Helper()
	deadline := time.After(time.Minute)
	for {
		sources, err := r.source.Read(r.inForce)
		r.problem = ""
		if err != nil {
			r.problem = err.Error()
		}
		if r.forbidden != "" && strings.Contains(r.problem, r.forbidden) {
			r.t.Fatalf("have the problem %q", r.problem)
		}
		if err == nil || len(sources) > 0 {
			r.inForce = sources
		}
		var all strings.Builder
		for _, s := range r.inForce {
			all.WriteString("# " + s.Name + "\n" + s.Text)
		}
		done := strings.Contains(r.problem, problem) && (problem != "" || r.problem == "")
		for _, text := range want {
			done = done && strings.Contains(all.String(), text)
		}
		if done {
			return all.String()
		}
		select {
		case <-r.changed:
		case <-deadline:
			r.t.Fatalf("want %q and the problem %q, have the problem %q and\n%s", want, problem, r.problem, all.String())
		}
	}
}

func TestRulesAreThoseOfTheServer(t *testing.T) {
	t.Parallel() // most of the time they wait
	s := xdstest.New(t, nil)
	r := follow(t, s)
	deny := xdstest.Route(t, "httproute/default/shop/rule/1/match/0/shop_example_com", "rule-0-match-0=0")
	deny.Descriptors[0].Value, deny.Descriptors[0].ShadowMode = "rule-0-match-0", true
	s.Set(DefaultNode,
		xdstest.Listener("default/eg/http", xdstest.Route(t, "httproute/default/shop/rule/0/match/0/*", "rule-0-match-0=5"), deny),
		xdstest.Listener("default/everybody", xdstest.Route(t, "default/everybody/rule/0", "rule-0-match-0=9")), // a shared rule
		xdstest.Listener("default/eg/https", &configv3.RateLimitDescriptor{Key: "free", RateLimit: &configv3.RateLimitPolicy{Unlimited: true}}))
	have := r.await("", "default/everybody")
	const want = `# default/eg/http
domain: default/eg/http
descriptors:
    - key: httproute/default/shop/rule/0/match/0/*
      value: httproute/default/shop/rule/0/match/0/*
      descriptors:
        - key: rule-0-match-0
          rate_limit:
            requests_per_unit: 5
            unit: minute
    - key: httproute/default/shop/rule/1/match/0/shop_example_com
      value: httproute/default/shop/rule/1/match/0/shop_example_com
      descriptors:
        - key: rule-0-match-0
          value: rule-0-match-0
          rate_limit:
            requests_per_unit: 0
            unit: minute
          shadow_mode: true
# default/eg/https
domain: default/eg/https
descriptors:
    - key: free
      rate_limit:
        unlimited: true
# default/everybody
domain: default/everybody
descriptors:
    - key: default/everybody/rule/0
      value: default/everybody/rule/0
      descriptors:
        - key: rule-0-match-0
          rate_limit:
            requests_per_unit: 9
            unit: minute
`
	if have != want {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
	s.Set(DefaultNode) // the last policy is deleted
	for have != "" {
		have = r.await("")
		<-r.changed
	}
}

// A server that sends nonsense gets an error with the place. It can correct the rules.
func TestMistakesAreRefused(t *testing.T) {
	t.Parallel()
	s := xdstest.New(t, nil)
	r := follow(t, s)
	s.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=5")))
	r.await("", "requests_per_unit: 5")
	bad := xdstest.Route(t, "shop", "user=6", "team=7")
	bad.Descriptors[1].RateLimit.Unit = configv3.RateLimitUnit_UNKNOWN
	s.Set(DefaultNode, xdstest.Listener("http", bad))
	const place = "resource http, descriptor shop | team: "
	if have := <-s.Refused; !strings.HasPrefix(have, place) {
		t.Errorf("have the error %q, want it to begin with %q", have, place)
	}
	r.await(place, "requests_per_unit: 5")
	s.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=8")))
	r.await("", "requests_per_unit: 8")
}

// While a server is away, its rules stay, and those of the others can change.
func TestServersGoAndComeBack(t *testing.T) {
	t.Parallel()
	a, b := xdstest.New(t, nil), xdstest.New(t, nil)
	r := follow(t, a, b)
	a.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=1")))
	b.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "blog", "user=2")))
	r.await("", "requests_per_unit: 1", "requests_per_unit: 2")
	b.Stop()
	r.await("xds://"+b.Address+": no connection, keeping its last rules: ", "requests_per_unit: 1", "requests_per_unit: 2")
	a.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=3")))
	r.await(b.Address, "requests_per_unit: 3", "requests_per_unit: 2")
	b.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "blog", "user=4")))
	b.Start()
	r.await("", "requests_per_unit: 3", "requests_per_unit: 4")
}

// Two clusters have a gateway with the same name.
func TestConflictsAreNamed(t *testing.T) {
	t.Parallel()
	a, b := xdstest.New(t, nil), xdstest.New(t, nil)
	r := follow(t, a, b)
	same := xdstest.Route(t, "same", "user=1")
	a.Set(DefaultNode, xdstest.Listener("http", same, xdstest.Route(t, "shop", "user=2")))
	b.Set(DefaultNode, xdstest.Listener("http", same, xdstest.Route(t, "shop", "user=3", "team=4")))
	have := r.await("different limits for http/shop|user: the first server in xds://"+a.Address+",xds://"+b.Address+
		" takes precedence", "requests_per_unit: 4")
	if n := strings.Count(r.problem, "\n"); n > 0 || strings.Contains(have, ": 3") || strings.Count(have, ": 1") != 1 {
		t.Errorf("have the problem %q and\n%s", r.problem, have)
	}
}

// The same edit is made at both servers, while the connection to the first is dead. Until that is replaced, their rules
// seem to differ, but the operator has nothing to make equal.
func TestALostConnectionIsNoConflict(t *testing.T) {
	t.Parallel()
	a, b := xdstest.New(t, nil), xdstest.New(t, nil)
	link, err := netproxy.Listen(netproxy.Config{Target: a.Address})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(link.Close)
	edit := func(limit string) {
		a.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", limit)))
		b.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", limit)))
	}
	edit("user=1")
	r := watch(t, Server{Address: link.Addr(), Node: DefaultNode}, Server{Address: b.Address, Node: DefaultNode})
	r.await("", "requests_per_unit: 1")
	awaitRulesOfAll(r)

	link.Cut() // like a proxy that hangs, which keepalive cannot detect
	edit("user=2")
	r.forbidden = "different limits"
	r.await("xds://"+link.Addr()+": no connection", "requests_per_unit: 1")
	link.Heal()
	r.await("", "requests_per_unit: 2")
}

func TestAStandbyWithoutRulesIsLeft(t *testing.T) {
	t.Parallel()
	standby, elected := xdstest.New(t, nil), xdstest.New(t, nil)
	elected.Set(DefaultNode, xdstest.Listener("http", xdstest.Route(t, "shop", "user=1")))
	service, err := netproxy.Listen(netproxy.Config{Target: standby.Address})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(service.Close)
	r := watch(t, Server{Address: service.Addr(), Node: DefaultNode})
	r.await("sends no rules")
	service.SetTarget(elected.Address) // only for new connections
	r.forbidden = "no connection"
	r.await("", "requests_per_unit: 1")
}

// awaitRulesOfAll waits until the rules of every server count.
func awaitRulesOfAll(r *reader) {
	for range r.changed {
		r.source.mu.Lock()
		isComplete := !slices.ContainsFunc(r.source.settled, func(s state) bool { return !s.hasRules() })
		r.source.mu.Unlock()
		if isComplete {
			return
		}
	}
}

func TestParseServer(t *testing.T) {
	for _, tt := range []struct{ text, want, err string }{
		{"xds://eg:18001", "eg:18001 envoy-ratelimit ", ""},
		{"xds://eg:18001?certs=/certs&node=n", "eg:18001 n /certs", ""},
		{"xds://eg:18001?server_name=x", "", "which requires TLS"},
		{"xds://eg:18001?on_disconnect=maybe", "", "`on_disconnect` must be one of"},
		{"xds://eg", "", "has no host and port"},
		{"xds://eg:18001/x", "", "has more than a host and a port"},
		{"xds://eg:18001?cert=/x", "", "has the unknown parameter cert"},
		{"xds://eg:18001?certs=", "", "needs one value for certs"},
		{"http://eg:18001", "", "is not an xDS server URL"},
	} {
		s, err := ParseServer(tt.text)
		if tt.err == "" && err != nil || tt.err != "" && (err == nil || !strings.Contains(err.Error(), tt.err)) {
			t.Errorf("%s: have the error %v, want %q", tt.text, err, tt.err)
		}
		if have := s.Address + " " + s.Node + " " + s.Certs; err == nil && have != tt.want {
			t.Errorf("%s: have %s, want %s", tt.text, have, tt.want)
		}
	}
}
