package main

import (
	"bytes"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestTLS(t *testing.T) {
	ca, foreign := identitytest.New(t), identitytest.New(t)
	cert, key := ca.Files("operator/ann")
	expired := filepath.Join(t.TempDir(), "expired")
	old := ca.Issue("operator/ann", -time.Minute)
	if err := errors.Join(os.WriteFile(expired+".crt", old.Cert, 0o600), os.WriteFile(expired+".key", old.Key, 0o600)); err != nil {
		t.Fatal(err)
	}
	address := serveTLS(t, ca.Server("coordinator/n1"))

	for _, c := range []struct {
		name string
		args []string
		code int
		want string
	}{
		{"both sides known to each other", []string{"--tls-ca", ca.Cert, "--tls-cert", cert, "--tls-key", key}, cli.OK, "rules version 3"},
		{"a server of another CA", []string{"--tls-ca", foreign.Cert, "--tls-cert", cert, "--tls-key", key}, cli.Unavailable, "authentication handshake failed"},
		{"no TLS", nil, cli.Unavailable, "also pass your certificate"},
		{"no client certificate", []string{"--tls-ca", ca.Cert}, cli.Usage, "Pass --tls-cert, --tls-key and --tls-ca"},
		{"no CA", []string{"--tls-cert", cert, "--tls-key", key}, cli.Usage, "all three or none"},
		{"half a pair", []string{"--tls-ca", ca.Cert, "--tls-cert", cert}, cli.Usage, "all three or none"},
		{
			"a CA that is none", []string{"--tls-ca", key, "--tls-cert", cert, "--tls-key", key}, cli.Usage,
			"no PEM certificate found",
		},
		{"a file that is not there", []string{"--tls-ca", "/no/such", "--tls-cert", cert, "--tls-key", key}, cli.Usage, "read CA: open /no/such"},
		{
			"a certificate that has expired", []string{"--tls-ca", ca.Cert, "--tls-cert", expired + ".crt", "--tls-key",
				expired + ".key"}, cli.Usage, "expired.crt expired on 20",
		},
		{
			"a certificate without a role", []string{"--tls-ca", ca.Cert, "--tls-cert", ca.Cert, "--tls-key", ca.Key},
			cli.Usage, "quoratectl certs issue",
		},
	} {
		var out, stderr bytes.Buffer
		args := append([]string{"rules", "get", "--timeout", "500ms", "--endpoints", address}, c.args...)
		code := cli.Run(t.Context(), newRoot(), args, &out, &stderr)
		if code != c.code || !strings.Contains(stderr.String(), c.want) {
			t.Errorf("%s: have %d %s, want %d %s", c.name, code, stderr.String(), c.code, c.want)
		}
	}
	var out, stderr bytes.Buffer
	args := []string{"doctor", "--endpoints", address, "--tls-ca", ca.Cert, "--tls-cert", cert, "--tls-key", key}
	cli.Run(t.Context(), newRoot(), args, &out, &stderr)
	if !strings.Contains(out.String(), "3 certificates") && !strings.Contains(out.String(), "the certificate of n1 expires") {
		t.Errorf("doctor has not seen the certificate of the server: %s%s", out.String(), stderr.String())
	}
}

func TestTLSVariablesWithoutAnIdentityStopTheCommand(t *testing.T) {
	ca := identitytest.New(t)
	for want, env := range map[string]map[string]string{
		"set all three or none":  {"QUORATE_TLS_CA": ca.Cert},
		"quoratectl certs issue": {"QUORATE_TLS_CA": ca.Cert, "QUORATE_TLS_CERT": ca.Cert, "QUORATE_TLS_KEY": ca.Key},
	} {
		t.Run(want, func(t *testing.T) {
			for name, value := range env {
				t.Setenv(name, value)
			}
			var out, stderr bytes.Buffer
			args := []string{"rules", "get", "--endpoints", serveTLS(t, ca.Server("coordinator/n1"))}
			code := cli.Run(t.Context(), newRoot(), args, &out, &stderr)
			if code != cli.Usage || !strings.Contains(stderr.String(), want) {
				t.Errorf("have %d %s", code, &stderr)
			}
		})
	}
}

// serveTLS runs a fake coordinator until the test ends, and returns its address.
func serveTLS(t *testing.T, secure *tls.Config) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(secure)))
	t.Cleanup(server.Stop)
	node := &fakeNode{name: "n1", address: l.Addr().String()}
	node.cluster = &fakeCluster{leader: "n1", version: 3, nodes: map[string]*fakeNode{"n1": node}}
	node.cluster.versions.cluster = 17
	quoratev1.RegisterAdminServer(server, node)
	go server.Serve(l)
	return node.address
}
