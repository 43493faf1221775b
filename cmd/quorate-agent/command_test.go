package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/regional/headers"
)

func run(ctx context.Context, args ...string) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	code = cli.Run(ctx, command(), args, &out, &err)
	return code, out.String(), err.String()
}

func TestBadUsageNamesEveryProblem(t *testing.T) {
	code, _, stderr := run(t.Context(), "--grpc-addr", "nowhere", "--headers", "x-ratelimit,bogus", "--denial-log", "1001")
	if code != cli.Usage {
		t.Errorf("want exit code %d, have %d", cli.Usage, code)
	}
	for _, want := range []string{"region: missing", "coordinators: missing", "redis: missing", `grpc-addr: "nowhere"`, `"bogus"`, "denial-log: 1001", "--help"} {
		if !strings.Contains(stderr, want) {
			t.Errorf("no %q in:\n%s", want, stderr)
		}
	}
}

func TestAnAgentThatNobodyCanAskIsAMistake(t *testing.T) {
	code, _, stderr := run(t.Context(), "--region", "eu", "--coordinators", "c:1", "--redis", "embedded", "--grpc-addr", "", "--http-addr", "")
	if code != cli.Usage || !strings.Contains(stderr, "grpc_addr, http_addr: both empty") {
		t.Errorf("have %d:\n%s", code, stderr)
	}
}

func TestPasswordIsNeverShown(t *testing.T) {
	_, stdout, stderr := run(t.Context(), "config", "show", "--redis", "redis://user:hunter2@host:6379")
	if strings.Contains(stdout+stderr, "hunter2") || !strings.Contains(stdout, "host:6379") {
		t.Errorf("have:\n%s%s", stdout, stderr)
	}
	_, stdout, stderr = run(t.Context(), "--region", "eu", "--coordinators", "c:1", "--redis", "http://user:hunter2@host:6379 %zz")
	if strings.Contains(stdout+stderr, "hunter2") {
		t.Errorf("have:\n%s%s", stdout, stderr)
	}
}

func TestFlagsWinOverEnvironmentOverFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "agent.yaml")
	if err := os.WriteFile(file, []byte("region: from-file\nagent: from-file\ngrpc_addr: from-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("QUORATE_AGENT", "from-env")
	t.Setenv("QUORATE_GRPC_ADDR", "from-env")
	code, stdout, stderr := run(t.Context(), "config", "show", "--config", file, "--grpc-addr", "from-flag", "-o", "json")
	if code != cli.OK {
		t.Fatalf("have %d: %s", code, stderr)
	}
	var out struct {
		Settings []struct {
			Key   string
			Value any
		}
	}
	if err := json.Unmarshal([]byte(stdout), &out); err != nil {
		t.Fatal(err)
	}
	have := map[string]any{}
	for _, s := range out.Settings {
		have[s.Key] = s.Value
	}
	if have["region"] != "from-file" || have["agent"] != "from-env" || have["grpc_addr"] != "from-flag" || have["http_addr"] != ":8080" {
		t.Errorf("have %v", have)
	}
}

func TestStartsAndStops(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // as if the signal came at once
	code, _, stderr := run(ctx, "--region", "eu", "--coordinators", "127.0.0.1:1", "--redis", "embedded",
		"--grpc-addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0", "--admin-addr", "127.0.0.1:0", "--log-format", "text")
	if code != cli.OK || !strings.Contains(stderr, "agent stopped") || !strings.Contains(stderr, "embedded") {
		t.Errorf("have %d:\n%s", code, stderr)
	}
}

// The certificate says which agent this is, and gives it its name.
func TestTheCertificateMustBeThatOfTheAgent(t *testing.T) {
	ca := identitytest.New(t)
	files := func(path string) []string {
		cert, key := ca.Files(path)
		return []string{"--tls-cert", cert, "--tls-key", key, "--tls-ca", ca.Cert}
	}
	for _, tt := range []struct {
		reason, path string
		args         []string
		code         int
		want         string
	}{
		{"its own", "agent/eu/eu-1", nil, cli.OK, "agent=eu-1-"},
		{"its own, with the name", "agent/eu/eu-1", []string{"--agent", "eu-1"}, cli.OK, "agent=eu-1 "},
		{"another name", "agent/eu/eu-1", []string{"--agent", "eu-2"}, cli.Usage, "is the certificate of agent eu-1 of region eu, but this is agent eu-2 of region eu"},
		{
			"another region", "agent/us/us-1", nil, cli.Usage,
			"is the certificate of agent us-1 of region us, but this is agent us-1-",
		},
		{"another role", "operator/ann", nil, cli.Usage, "is the certificate of operator ann"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // as if the signal came at once
		args := append(files(tt.path), "--region", "eu", "--coordinators", "127.0.0.1:1", "--redis", "embedded",
			"--grpc-addr", "127.0.0.1:0", "--http-addr", "127.0.0.1:0", "--admin-addr", "127.0.0.1:0", "--log-format", "text")
		code, _, stderr := run(ctx, append(args, tt.args...)...)
		if code != tt.code || !strings.Contains(stderr, tt.want) {
			t.Errorf("%s: have %d:\n%s", tt.reason, code, stderr)
		}
	}
}

// The HTTP port and the rate limit service speak TLS with clients that have a certificate.
func TestPortsWithTLS(t *testing.T) {
	ca := identitytest.New(t)
	cert, key := ca.Files("agent/eu/eu-1")
	// An address that no other test process uses.
	host := fmt.Sprintf("127.%d.%d.61", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	log, ended := new(buffer), make(chan int, 1)
	go func() {
		ended <- cli.Run(ctx, command(), []string{"--region", "eu", "--coordinators", "127.0.0.1:1", "--redis", "embedded", "--admin-addr", "",
			"--http-addr", host + ":8080", "--http-tls-cert", cert, "--http-tls-key", key, "--http-tls-ca", ca.Cert,
			"--grpc-addr", host + ":8081", "--grpc-tls-cert", cert, "--grpc-tls-key", key, "--grpc-tls-ca", ca.Cert}, io.Discard, log)
	}()
	eventually := func(what string, ok func() bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(10 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("%s: not within a minute\n%s", what, log)
			}
		}
	}
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: ca.Client("reader/app"), ForceAttemptHTTP2: true}}
	defer web.CloseIdleConnections()
	conn, err := grpc.NewClient(host+":8081", grpc.WithTransportCredentials(credentials.NewTLS(ca.Client("reader/app"))))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	eventually("HTTP", func() bool {
		resp, err := web.Get("https://" + host + ":8080/healthz")
		if err == nil && resp.ProtoMajor != 1 {
			t.Errorf("have %s, where a client's timeout does not end a dead connection", resp.Proto)
		}
		return err == nil && resp.Body.Close() == nil
	})
	eventually("gRPC", func() bool {
		_, err := healthv1.NewHealthClient(conn).Check(ctx, &healthv1.HealthCheckRequest{}, grpc.WaitForReady(true))
		return err == nil
	})
	stranger := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: ca.Pool, ServerName: "localhost"}}}
	if resp, err := stranger.Get("https://" + host + ":8080/healthz"); err == nil {
		resp.Body.Close()
		t.Error("a client without a certificate was served")
	}
	eventually("the failed handshake is in the log", func() bool { return strings.Contains(log.String(), "TLS handshake failed") })
	cancel()
	if code := <-ended; code != cli.OK {
		t.Errorf("have %d:\n%s", code, log)
	}
}

// buffer is written by the agent while the test reads it.
type buffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

func TestPortsWithoutTLSAreNamed(t *testing.T) {
	ca := identitytest.New(t)
	cert, key := ca.Files("agent/eu/eu-1")
	for _, tt := range []struct {
		reason string
		args   []string
		want   string
	}{
		{"on this machine only", []string{"--grpc-addr", "127.0.0.1:0", "--http-addr", "localhost:0"}, ""},
		{"for everybody", []string{"--grpc-addr", ":0", "--http-addr", ":0"}, `addresses="[:0 :0]"`},
		{"with TLS at one", []string{"--grpc-addr", ":0", "--http-addr", "0.0.0.0:0", "--grpc-tls-cert", cert, "--grpc-tls-key", key}, "addresses=[0.0.0.0:0]"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, _, stderr := run(ctx, append(tt.args, "--region", "eu", "--coordinators", "127.0.0.1:1", "--redis", "embedded", "--admin-addr", "", "--log-format", "text")...)
		if strings.Contains(stderr, "TLS is disabled") != (tt.want != "") || !strings.Contains(stderr, tt.want) {
			t.Errorf("%s: have\n%s", tt.reason, stderr)
		}
	}
}

func TestPortInUseIsUnavailable(t *testing.T) {
	code, _, stderr := run(t.Context(), "--region", "eu", "--coordinators", "127.0.0.1:1", "--redis", "embedded",
		"--grpc-addr", "192.0.2.1:1", "--http-addr", "", "--admin-addr", "")
	if code != cli.Unavailable || !strings.Contains(stderr, "192.0.2.1:1") {
		t.Errorf("have %d:\n%s", code, stderr)
	}
}

func TestStyle(t *testing.T) {
	for name, c := range map[string]struct {
		kinds []string
		want  headers.Style
	}{
		"nothing": {nil, headers.Style{}},
		"all":     {[]string{"all"}, headers.Full()},
		"some":    {[]string{"IETF", " retry-after"}, headers.Style{IETF: true, RetryAfter: true}},
		"beside all": {[]string{"epoch", "all", "explain"}, headers.Style{
			Legacy: true, IETF: true, RetryAfter: true, Reason: true, Delay: true, Explain: true, Epoch: true,
		}},
		"delay":    {[]string{"delay"}, headers.Style{Delay: true}},
		"explicit": {[]string{"none"}, headers.Style{}},
	} {
		if have, err := responseStyle(c.kinds); err != nil || have != c.want {
			t.Errorf("%s: want %+v, have %+v, %v", name, c.want, have, err)
		}
	}
}
