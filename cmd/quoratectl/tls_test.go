package main

import (
	"bytes"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/tlsfiles/tlsfilestest"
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
		{"no client certificate", []string{"--tls-ca", ca.Cert}, cli.Unavailable, "also pass your certificate"},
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
		{"a certificate without a role", []string{"--tls-ca", ca.Cert, "--tls-cert", ca.Cert, "--tls-key", ca.Key}, cli.OK, "rules version 3"}, // this server asks for none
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

// Coordinators with the settings grpc_tls_* have certificates that name their hosts, and no identity.
func TestTLSWithoutIdentities(t *testing.T) {
	here, elsewhere := tlsfilestest.Anonymous(t, "127.0.0.1"), tlsfilestest.Anonymous(t, "127.0.0.2")
	for _, c := range []struct {
		name           string
		server, client tlsfiles.Files
		code           int
		want           string
	}{
		{"mutual", here, here, cli.OK, "rules version 3"},
		{"only the server has a certificate", tlsfiles.Files{Cert: here.Cert, Key: here.Key}, tlsfiles.Files{CA: here.CA}, cli.OK, "rules version 3"},
		{"the certificate of another host", elsewhere, elsewhere, cli.Unavailable, "valid for 127.0.0.2"},
	} {
		secure, err := tlsfiles.New(slog.New(slog.DiscardHandler)).Server(c.server)
		if err != nil {
			t.Fatal(err)
		}
		var out, stderr bytes.Buffer
		args := append([]string{"rules", "get", "--endpoints", serveTLS(t, secure)}, tlsfilestest.Flags("--tls", c.client)...)
		if code := cli.Run(t.Context(), newRoot(), args, &out, &stderr); code != c.code || !strings.Contains(stderr.String(), c.want) {
			t.Errorf("%s: have %d %s, want %d %s", c.name, code, stderr.String(), c.code, c.want)
		}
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
	quoratev1.RegisterAdminServer(server, node)
	go server.Serve(l)
	return node.address
}
