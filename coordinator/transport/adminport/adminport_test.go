package adminport

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
)

func TestOnlyNamesThatNoStrangerOwnsGetAnAnswer(t *testing.T) {
	const loopback, pod = "127.0.0.1", "10.4.0.7"
	listed := []string{"Agent.Example.org", "*.eu.example.net"}
	for _, tt := range []struct {
		host, path, arrivesAt string
		hosts                 []string
		answered              bool
	}{
		{"10.4.0.7:6070", "/rlconfig", pod, nil, true},
		{"[fd00::7]:6070", "/rlconfig", pod, nil, true},
		{"localhost", "/debug/pprof/", loopback, nil, true},
		{"agent.monitoring:6070", "/metrics", loopback, nil, true},
		{"agent.ns", "/metrics", loopback, nil, true},
		{"a.b.ck", "/metrics", loopback, nil, false},
		{"stranger.xn--p1ai", "/metrics", loopback, nil, false},
		{"stranger.com..", "/metrics", loopback, nil, false},
		{"agent.limits.svc", "/metrics", loopback, nil, true},
		{"agent-0.agent.limits.svc.cluster.local.:6070", "/v1/explain", pod, nil, true},
		{"own.example.com:6070", "/rlconfig", pod, nil, true},
		{"stranger.com", "/readyz", loopback, listed, true},
		{"node7.example.com", "/metrics", pod, nil, true},
		{"node7.example.com", "/metrics", pod, listed, false},
		{"agent.example.org:6070", "/metrics", pod, listed, true},
		{"a.b.eu.example.net", "/rlconfig", pod, listed, true},
		{"noeu.example.net", "/rlconfig", pod, listed, false},
		{"stranger.com", "/metrics", loopback, nil, false},
		{"stranger.com", "/rlconfig", pod, nil, false},
		{"STRANGER.co.za.", "/v1/explain", loopback, nil, false},
		{"stranger.github.io", "/debug/pprof/heap", loopback, nil, false},
		{"agent.svc.stranger.example", "/", loopback, nil, false},
		{"127.0.0.1.stranger.dev", "/", loopback, nil, false},
	} {
		answered := false
		guard := Guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { answered = true }), tt.hosts, "own.example.com:7600", "")
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(tt.arrivesAt)})
		r, w := httptest.NewRequestWithContext(ctx, http.MethodGet, tt.path, nil), httptest.NewRecorder()
		r.Host = tt.host
		if guard.ServeHTTP(w, r); answered != tt.answered || !answered && w.Code != http.StatusForbidden {
			t.Errorf("%+v: have answered %v, status %d", tt, answered, w.Code)
		}
	}
}

func TestOtherHostsGetOnlyMetricsAndHealthChecks(t *testing.T) {
	for _, tt := range []struct {
		reason, from, arrivesAt, path string
		want                          int
	}{
		{"a scrape", "10.4.0.9:1", "10.4.0.7", "/metrics", http.StatusOK},
		{"a probe", "10.4.0.9:1", "10.4.0.7", "/readyz", http.StatusOK},
		{"another host", "10.4.0.9:1", "10.4.0.7", "/rlconfig", http.StatusForbidden},
		{"a path below an open one", "10.4.0.9:1", "10.4.0.7", "/metrics/../rlconfig", http.StatusForbidden},
		{"a sidecar", "127.0.0.6:1", "10.4.0.7", "/v1/explain", http.StatusForbidden},
		{"a routed loopback address", "10.4.0.9:1", "127.0.0.1", "/", http.StatusForbidden},
		{"a port forward", "127.0.0.1:1", "127.0.0.1", "/debug/pprof/", http.StatusOK},
		{"a port forward over IPv6", "[::1]:1", "::1", "/rlconfig", http.StatusOK},
	} {
		ctx := context.WithValue(t.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP(tt.arrivesAt)})
		r := httptest.NewRequestWithContext(ctx, http.MethodGet, "http://localhost"+tt.path, nil)
		r.RemoteAddr = tt.from
		r.Header.Set("X-Forwarded-For", "127.0.0.1")
		w := httptest.NewRecorder()
		LocalOnly(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(w, r)
		if w.Code != tt.want {
			t.Errorf("%s: have %d, want %d", tt.reason, w.Code, tt.want)
		}
	}
}

func TestTheCommandLineHasNoArguments(t *testing.T) {
	defer func(was []string) { os.Args = was }(os.Args)
	os.Args = []string{"quorate-agent", "--redis", "redis://app:sesame@cache"}
	w := httptest.NewRecorder()
	Profiles().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/debug/pprof/cmdline", nil))
	if have := w.Body.String(); have != "quorate-agent" {
		t.Errorf("have %q, want only the program", have)
	}
}
