package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

func TestAnAPIWithoutAHostNameWarns(t *testing.T) {
	ca := identitytest.New(t)
	id := identity.ID{Domain: ca.Authority.Domain, Role: identity.Coordinator, Name: "n1"}
	for _, tt := range []struct {
		reason, api string
		hosts       []string
		warns       bool
	}{
		{"no name", "127.0.0.1:0", nil, true},
		{"a name", "127.0.0.1:0", []string{"billing.test"}, false},
		{"no API", "", nil, false},
	} {
		dir := t.TempDir()
		cert := filepath.Join(dir, "n1.crt")
		key := filepath.Join(dir, "n1.key")
		pem, err := ca.Authority.Issue(id, tt.hosts, time.Hour)
		if err := errors.Join(err, os.WriteFile(cert, pem.Cert, 0o600), os.WriteFile(key, pem.Key, 0o600)); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, _, stderr := run(ctx, "--node", "n1", "--data-dir", t.TempDir(), "--initial-cluster", "n1=127.0.0.1:1",
			"--raft-addr", "127.0.0.1:0", "--grpc-addr", "127.0.0.1:0", "--admin-addr", "", "--api-addr", tt.api,
			"--tls-cert", cert, "--tls-key", key, "--tls-ca", ca.Cert)
		if strings.Contains(stderr, "certs issue coordinator/n1 --force --host NAME") != tt.warns {
			t.Errorf("%s: have\n%s", tt.reason, stderr)
		}
	}
}
