package tlsfiles

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

// shake returns the server's verdict on a handshake, and the certificate that the
// client was shown.
func shake(t *testing.T, server, client *tls.Config) (shown *x509.Certificate, err error) {
	t.Helper()
	client = client.Clone()
	client.ServerName = "127.0.0.1"
	near, far := net.Pipe()
	defer near.Close()
	done := make(chan error, 1)
	go func() { done <- tls.Server(far, server).HandshakeContext(t.Context()); _ = far.Close() }()
	conn := tls.Client(near, client)
	_ = conn.HandshakeContext(t.Context())
	if certs := conn.ConnectionState().PeerCertificates; len(certs) > 0 {
		shown = certs[0]
	}
	go func() { _, _ = conn.Read(make([]byte, 1)) }() // takes what the server says last
	return shown, <-done
}

// logged is the log of a store.
type logged struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logged) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logged) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func newStore() (*Store, *logged) {
	l := &logged{}
	return New(slog.New(slog.NewTextHandler(l, nil))), l
}

// files returns the files of an identity, and the CA that has signed it.
func files(ca *identitytest.CA, path string) Files {
	cert, key := ca.Files(path)
	return Files{Cert: cert, Key: key, CA: ca.Cert}
}

// metrics returns the values of all metrics by file, or by name if they have none.
func metrics(t *testing.T, s *Store) map[string]float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(s)
	all, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	if problems, err := promlint.NewWithMetricFamilies(all).Lint(); err != nil || len(problems) > 0 {
		t.Errorf("have %v, %v", problems, err)
	}
	have := map[string]float64{}
	for _, family := range all {
		for _, m := range family.GetMetric() {
			name := family.GetName()
			if len(m.GetLabel()) > 0 {
				name = m.GetLabel()[0].GetValue()
			}
			have[name] = m.GetGauge().GetValue() + m.GetCounter().GetValue()
		}
	}
	return have
}

func mutual(t *testing.T, f Files) (server, client *tls.Config) {
	t.Helper()
	s, _ := newStore()
	server, client, err := s.Mutual(f)
	if err != nil {
		t.Fatal(err)
	}
	return server, client
}

func TestBothSidesProveThemselves(t *testing.T) {
	ca, foreign := identitytest.New(t), identitytest.New(t)
	s, log := newStore()
	server, node, err := s.Mutual(files(ca, "coordinator/n1"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := shake(t, server, node); err != nil {
		t.Errorf("another node: %v", err)
	}
	_, agent := mutual(t, files(ca, "agent/us/us-1"))
	if _, err := shake(t, server, agent); err != nil {
		t.Errorf("an agent: %v", err)
	}
	stranger := files(foreign, "agent/us/us-1")
	stranger.CA = ca.Cert // it trusts this server
	_, unknown := mutual(t, stranger)
	if _, err := shake(t, server, unknown); err == nil {
		t.Error("an agent with a certificate of another CA was accepted")
	}
	if _, err := shake(t, server, &tls.Config{RootCAs: ca.Pool}); err == nil {
		t.Error("a client without a certificate was accepted")
	}
	const failures = "quorate_tls_handshake_failures_total"
	for deadline := time.Now().Add(time.Minute); metrics(t, s)[failures] < 2; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("have %v failed handshakes, want 2", metrics(t, s)[failures])
		}
	}
	if text := log.String(); strings.Count(text, "TLS handshake failed") != 1 || !strings.Contains(text, "agent/us/us-1") || !strings.Contains(text, "unknown authority") {
		t.Errorf("have the log %s", text)
	}
}

// A client accepts coordinators of its own trust domain, whatever their host is, and nobody else.
func TestOnlyCoordinatorsAreServers(t *testing.T) {
	ca := identitytest.New(t)
	_, client := mutual(t, files(ca, "operator/ann"))
	for _, tt := range []struct {
		reason string
		server *tls.Config
		want   string
	}{
		{"a coordinator", ca.Server("coordinator/n1"), ""},
		{"an agent", ca.Server("agent/us/us-1"), "agent us-1 of region us, not a coordinator"},
		{"an operator", ca.Server("operator/bob"), "incompatible key usage"},
		{"another CA", identitytest.New(t).Server("coordinator/n1"), "unknown authority"},
	} {
		near, far := net.Pipe()
		go func() { _ = tls.Server(far, tt.server).HandshakeContext(t.Context()); _ = far.Close() }()
		err := tls.Client(near, client).HandshakeContext(t.Context())
		_ = near.Close()
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: have %v, want %q", tt.reason, err, tt.want)
		}
	}
}

func TestRenewedFilesAreUsedWithoutRestart(t *testing.T) {
	ca := identitytest.New(t)
	s, log := newStore()
	f := files(ca, "coordinator/n1")
	server, client, err := s.Mutual(f)
	if err != nil {
		t.Fatal(err)
	}
	before, err := shake(t, server, client)
	if err != nil {
		t.Fatal(err)
	}
	ca.Files("coordinator/n1")
	renewed, err := shake(t, server, client)
	if err != nil || renewed.Equal(before) {
		t.Errorf("a renewed certificate: have the old one: %v, %v", renewed.Equal(before), err)
	}

	// A key that does not belong to the certificate, as in the middle of a renewal.
	good, err := os.ReadFile(f.Key)
	if err != nil {
		t.Fatal(err)
	}
	write := func(name string, text []byte) {
		t.Helper()
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(f.Key, ca.Issue("coordinator/n1", time.Hour).Key)
	for range 2 {
		if have, err := shake(t, server, client); err != nil || !have.Equal(renewed) {
			t.Errorf("while the key is broken: %v", err)
		}
	}
	if text := log.String(); strings.Count(text, "the last good certificate stays in use") != 1 || !strings.Contains(text, f.Key) {
		t.Errorf("have the log %s", text)
	}
	write(f.Key, good)

	// Another CA: first beside the old one, then alone.
	next := identitytest.New(t)
	_, newcomer := mutual(t, files(next, "agent/us/us-1"))
	newcomer.VerifyConnection = nil // it does not know the old CA, and only the server matters here
	if _, err := shake(t, server, newcomer); err == nil {
		t.Error("a certificate of the next CA was accepted too early")
	}
	old, err1 := os.ReadFile(f.CA)
	text, err2 := os.ReadFile(next.Cert)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	write(f.CA, append(old, text...))
	for name, c := range map[string]*tls.Config{"old": client, "next": newcomer} {
		if _, err := shake(t, server, c); err != nil {
			t.Errorf("both CAs, a certificate of the %s one: %v", name, err)
		}
	}
	write(f.CA, text)
	if _, err := shake(t, server, client); err == nil {
		t.Error("a certificate of the old CA was accepted after that CA was removed")
	}
}

func TestExpiryIsAMetric(t *testing.T) {
	ca := identitytest.New(t)
	s, _ := newStore()
	f := files(ca, "coordinator/n1")
	if _, _, err := s.Mutual(f); err != nil {
		t.Fatal(err)
	}
	end := func(name string) float64 {
		t.Helper()
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(text)
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		return float64(c.NotAfter.Unix())
	}
	for range 2 { // the second time with a renewed certificate, which nobody has used yet
		want := map[string]float64{f.Cert: end(f.Cert), f.CA: end(f.CA), "quorate_tls_handshake_failures_total": 0}
		if have := metrics(t, s); !maps.Equal(have, want) {
			t.Errorf("have %v, want %v", have, want)
		}
		later := ca.Issue("coordinator/n1", 5*time.Hour)
		if err := errors.Join(os.WriteFile(f.Cert, later.Cert, 0o600), os.WriteFile(f.Key, later.Key, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// The log names an own certificate that has expired, once: when it is read first, or when it is used next.
func TestExpiredFilesAreLogged(t *testing.T) {
	ca := identitytest.New(t)
	f := files(ca, "agent/us/us-1")
	write := func(valid time.Duration) {
		t.Helper()
		c := ca.Issue("agent/us/us-1", valid)
		if err := errors.Join(os.WriteFile(f.Cert, c.Cert, 0o600), os.WriteFile(f.Key, c.Key, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	expired := func(l *logged, want int) {
		t.Helper()
		text := l.String()
		if have := strings.Count(text, "has expired"); have != want || want > 0 && !strings.Contains(text, "file="+f.Cert+" expired=20") {
			t.Errorf("have %d lines, want %d: %s", have, want, text)
		}
	}
	running, log := newStore()
	_, client, err := running.Mutual(f)
	if err != nil {
		t.Fatal(err)
	}
	expired(log, 0)
	write(-time.Minute)
	for range 2 {
		if _, err := shake(t, ca.Server("coordinator/n1"), client); err == nil {
			t.Error("the expired certificate was accepted")
		}
		expired(log, 1)
	}
	started, log := newStore()
	if _, _, err := started.Mutual(f); err != nil {
		t.Fatal(err)
	}
	expired(log, 1)
}

func TestProblemsNameTheFile(t *testing.T) {
	ca := identitytest.New(t)
	f := files(ca, "coordinator/n1")
	junk := filepath.Join(t.TempDir(), "junk.pem")
	if err := os.WriteFile(junk, []byte("junk"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, _ := newStore()
	server := func(f Files) error { _, err := s.Server(f); return err }
	client := func(f Files) error { _, err := s.Client(f); return err }
	both := func(f Files) error { _, _, err := s.Mutual(f); return err }
	for _, tt := range []struct {
		reason string
		files  Files
		use    func(Files) error
		want   string
	}{
		{"no CA between nodes", Files{Cert: f.Cert, Key: f.Key}, both, "all three or none"},
		{"a certificate without an identity", Files{Cert: ca.Cert, Key: ca.Key, CA: ca.Cert}, both, ca.Cert + ": no quorate identity"},
		{"no CA for clients is fine", Files{Cert: f.Cert, Key: f.Key}, server, ""},
		{"no certificate of a client is fine", Files{CA: f.Cert}, client, ""},
		{"a server without a key", Files{Cert: f.Cert}, server, "must both be set"},
		{"a client without a key", Files{Cert: f.Cert}, client, "must both be set"},
		{"a server with a CA alone", Files{CA: f.Cert}, server, "must both be set"},
		{"a key that is none", Files{Cert: f.Cert, Key: junk}, server, junk},
		{"a certificate that is not there", Files{Cert: "nope", Key: "nope"}, client, "nope"},
		{"a CA that is none", Files{Cert: f.Cert, Key: f.Key, CA: junk}, server, "no PEM certificate"},
		{"a client's CA that is none", Files{CA: junk}, client, "no PEM certificate"},
		{"a CA that is not there", Files{Cert: f.Cert, Key: f.Key, CA: filepath.Join(ca.Dir, "x")}, both, "no such file"},
	} {
		if err := tt.use(tt.files); (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: have %v, want %q", tt.reason, err, tt.want)
		}
	}
}

func TestNoFilesMeanNoTLS(t *testing.T) {
	s, _ := newStore()
	server, client, err := s.Mutual(Files{})
	if server != nil || client != nil || err != nil {
		t.Errorf("mutual: have %v, %v, %v", server, client, err)
	}
	if next, err := s.Client(Files{}); next != nil || err != nil {
		t.Errorf("client: have a configuration, %v", err)
	}
}

func TestAServerCanRequireTheNameOfItsClients(t *testing.T) {
	ca := identitytest.New(t)
	store, _ := newStore()
	f := files(ca, "agent/eu/eu-1")
	for name, isAccepted := range map[string]bool{"localhost": true, "envoy.example.com": false, "*.localhost": false} {
		server, err := store.ServerFor(f, name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := shake(t, server, ca.Client("agent/eu/eu-2")); (err == nil) != isAccepted {
			t.Errorf("%s: have %v", name, err)
		}
	}
	f.CA = ""
	if _, err := store.ServerFor(f, "localhost"); err == nil || !strings.Contains(err.Error(), "without a CA") {
		t.Errorf("a name without a CA: have %v", err)
	}
}
