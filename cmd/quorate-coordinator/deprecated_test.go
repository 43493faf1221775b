package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/tlsfiles/tlsfilestest"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// loopbackHost returns an address that no other test process uses.
func loopbackHost(lastOctet int) string {
	return fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, lastOctet)
}

// startNodes runs a cluster until the test ends. Node i serves gRPC on port 7600 + 2i of host.
func startNodes(t *testing.T, host string, nodes int, flags []string) *buffer {
	var members []string
	for i := range nodes {
		members = append(members, fmt.Sprintf("n%d=%s:%d", i, host, 7601+2*i))
	}
	log := new(buffer)
	for i := range nodes {
		args := append([]string{
			"--node", fmt.Sprint("n", i), "--data-dir", t.TempDir(), "--initial-cluster", strings.Join(members, ","), "--regions", "eu=1",
			"--raft-addr", fmt.Sprint(host, ":", 7601+2*i), "--grpc-addr", fmt.Sprint(host, ":", 7600+2*i), "--admin-addr", "",
			"--raft-heartbeat", "200ms", "--drain", "200ms",
		}, flags...)
		done := make(chan int)
		go func() { done <- cli.Run(t.Context(), command(), args, io.Discard, log) }()
		t.Cleanup(func() { <-done })
	}
	return log
}

// addRegion requests a change that requires both the operator role and a quorum.
func addRegion(t *testing.T, address string, creds credentials.TransportCredentials) codes.Code {
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(creds))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err = quoratev1.NewAdminClient(conn).AddRegion(ctx, &quoratev1.AddRegionRequest{Name: "us", Weight: 1})
	return status.Code(err)
}

func await(t *testing.T, log *buffer, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("not within a minute:\n%s", log)
		}
	}
}

func TestDeprecatedTLSSecuresEachPortWithCertificatesWithoutIdentity(t *testing.T) {
	t.Parallel()
	host := loopbackHost(52)
	raft := tlsfilestest.Anonymous(t, host)
	agents := tlsfilestest.Anonymous(t, host)
	client := func(f tlsfiles.Files) *tls.Config {
		c, err := tlsfiles.New(slog.New(slog.DiscardHandler)).Anonymous(f)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	log := startNodes(t, host, 2, slices.Concat(tlsfilestest.Flags("--raft-tls", raft), tlsfilestest.Flags("--grpc-tls", agents)))
	var leader string
	await(t, log, func() bool {
		return slices.ContainsFunc([]string{host + ":7600", host + ":7602"}, func(node string) bool {
			leader = node
			return addRegion(t, node, credentials.NewTLS(client(agents))) == codes.OK
		})
	})
	for reason, creds := range map[string]credentials.TransportCredentials{
		"no TLS":                     insecure.NewCredentials(),
		"no certificate":             credentials.NewTLS(client(tlsfiles.Files{CA: agents.CA})),
		"a certificate for the Raft": credentials.NewTLS(client(tlsfiles.Files{Cert: raft.Cert, Key: raft.Key, CA: agents.CA})),
	} {
		if have := addRegion(t, leader, creds); have != codes.Unavailable {
			t.Errorf("a client with %s: have %s, want no connection", reason, have)
		}
	}
	conn, err := tls.Dial("tcp", host+":7601", client(raft))
	if err != nil {
		t.Fatalf("the Raft port does not show its certificate: %v", err)
	}
	conn.Close()
	if !strings.Contains(log.String(), "raft_tls_cert (flag --raft-tls-cert) is deprecated") {
		t.Errorf("no warning in:\n%s", log)
	}
}

func TestDeprecatedTLSKeepsTheRolesOfCertificatesWithIdentity(t *testing.T) {
	t.Parallel()
	host := loopbackHost(53)
	ca := identitytest.New(t)
	own := tlsfiles.Files{CA: ca.Cert}
	own.Cert, own.Key = ca.Files("coordinator/n0")
	log := startNodes(t, host, 1, slices.Concat(tlsfilestest.Flags("--raft-tls", own), tlsfilestest.Flags("--grpc-tls", own)))
	as := func(who string) codes.Code { return addRegion(t, host+":7600", credentials.NewTLS(ca.Client(who))) }
	await(t, log, func() bool { return as("operator/ann") == codes.OK })
	if have := as("reader/bob"); have != codes.PermissionDenied {
		t.Errorf("a reader: have %s", have)
	}
}

func TestMistakesInDeprecatedTLS(t *testing.T) {
	ca := identitytest.New(t)
	plain := tlsfilestest.Anonymous(t, "127.0.0.1")
	cert, key := ca.Files("coordinator/n1")
	for want, args := range map[string][]string{
		"keep only tls_*":      {"--tls-cert", cert, "--tls-key", key, "--tls-ca", ca.Cert, "--grpc-tls-cert", plain.Cert},
		"raft_tls_ca: missing": {"--raft-tls-cert", plain.Cert, "--raft-tls-key", plain.Key},
		"grpc_tls_*: TLS certificate and key must both be set": {"--grpc-tls-cert", plain.Cert},
	} {
		if code, _, stderr := run(t.Context(), args...); code != cli.Usage || !strings.Contains(stderr, want) {
			t.Errorf("have %d %s, want it to say %q", code, stderr, want)
		}
	}
}

func TestDeprecatedTLSLeavesTheOtherPortExposed(t *testing.T) {
	if have := (deprecatedTLS{GRPCCert: "tls.crt"}).uncovered(":7601", ":7600"); !slices.Equal(have, []string{":7601"}) {
		t.Errorf("have %v", have)
	}
}
