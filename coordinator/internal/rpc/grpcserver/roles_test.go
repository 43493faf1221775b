package grpcserver_test

import (
	"crypto/x509"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Whoever adds an RPC must decide who may call it.
func TestEveryMethodHasItsCallers(t *testing.T) {
	_, s, _ := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.Reflection = true })
	var served []string
	for service, info := range s.Services() {
		for _, m := range info.Methods {
			served = append(served, "/"+service+"/"+m.Name)
		}
	}
	for _, m := range served {
		if len(grpcserver.CallersOf[m]) == 0 {
			t.Errorf("%s is not in the table callers of roles.go: who may call it?", m)
		}
	}
	for m := range grpcserver.CallersOf {
		if !slices.Contains(served, m) {
			t.Errorf("%s is in the table callers of roles.go, and is not served", m)
		}
	}
}

func TestRolesOverTLS(t *testing.T) {
	ca := identitytest.New(t)
	n, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	address := plain.Target()
	apply := func(c *grpc.ClientConn) error {
		_, err := quoratev1.NewAdminClient(c).ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{})
		return err
	}
	list := func(c *grpc.ClientConn) error {
		_, err := quoratev1.NewAdminClient(c).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		return err
	}
	health := func(c *grpc.ClientConn) error {
		_, err := healthv1.NewHealthClient(c).Check(t.Context(), &healthv1.HealthCheckRequest{})
		return err
	}
	syncAs := func(region, agent string) func(c *grpc.ClientConn) error {
		return func(c *grpc.ClientConn) error {
			stream, err := quoratev1.NewLeaseClient(c).Sync(t.Context())
			if err != nil {
				return err
			}
			defer stream.CloseSend()
			// after EOF, Recv has the reason
			if err := stream.Send(protoconv.FromRequest(quota.SyncRequest{Seq: 1, Region: region, Agent: agent})); err != nil &&
				!errors.Is(err, io.EOF) {
				return err
			}
			_, err = stream.Recv()
			return err
		}
	}
	for _, tt := range []struct {
		who, what string
		call      func(*grpc.ClientConn) error
		want      string // what a refusal says, "" for none
	}{
		{"operator/ann", "apply", apply, ""},
		{"operator/ann", "list", list, ""},
		{"operator/ann", "sync", syncAs("us", "ann"), "operator ann may not call Sync: this needs a certificate with the role agent. Create one with `quoratectl certs issue agent/REGION/NAME`"},
		{"reader/bob", "apply", apply, "reader bob may not call ApplyRules: this needs a certificate with the role operator. Create one with `quoratectl certs issue operator/NAME`"},
		{"reader/bob", "list", list, ""},
		{"coordinator/n2", "list", list, ""},
		{"coordinator/n2", "apply", apply, "coordinator n2 may not call ApplyRules"},
		{"agent/us/us-1", "health", health, ""},
		{"agent/us/us-1", "list", list, "agent us-1 of region us may not call ListRegions: this needs a certificate with the role reader"},
		{"agent/us/us-1", "apply", apply, "agent us-1 of region us may not call ApplyRules"},
		{"agent/us/us-1", "sync", syncAs("us", "us-1"), ""},
		{"agent/us/us-1", "sync of a process with a name of its own", syncAs("us", "us-1-x7k2"), ""},
		{"agent/us/us-1", "sync of another region", syncAs("eu", "us-1"), "agent us-1 of region eu uses the certificate of agent us-1 of region us. Create its own with `quoratectl certs issue agent/eu/us-1`"},
		{"agent/us/us-1", "sync of another agent", syncAs("us", "us-2"), "agent us-2 of region us uses the certificate of agent us-1 of region us"},
	} {
		err := tt.call(rpctest.As(t, address, ca, tt.who))
		if tt.want == "" && err != nil || tt.want != "" && (status.Code(err) != codes.PermissionDenied || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%s, %s: have %v, want %q", tt.who, tt.what, err, tt.want)
		}
	}
	for _, gone := range n.GoneAgents() {
		if !strings.HasPrefix(gone, "us/us-1") {
			t.Errorf("a refused agent is noted as gone: %s", gone)
		}
	}
}

// A certificate of the right CA is not enough: it must say who its holder is, in this trust domain.
func TestCertificatesWithoutAnIdentityMayNothing(t *testing.T) {
	ca := identitytest.New(t)
	_, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	other, err := ca.Authority.Issue(identity.ID{Domain: "staging", Role: identity.Operator, Name: "ann"}, nil, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	none, err := ca.Authority.Issue(identity.ID{Domain: identitytest.Domain, Role: "admin", Name: "ann"}, nil, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	for want, p := range map[string]identity.PEM{
		"belongs to the trust domain staging, not test":                                                               other,
		"has the URI spiffe://test/quorate/admin/ann, but needs one of the form spiffe://DOMAIN/quorate/agent/REGION": none,
	} {
		cfg := ca.Client("operator/ann")
		cfg.Certificates[0] = identitytest.Pair(t, p)
		conn, err := grpc.NewClient(plain.Target(), grpc.WithTransportCredentials(credentials.NewTLS(cfg)))
		if err != nil {
			t.Fatal(err)
		}
		_, err = quoratev1.NewAdminClient(conn).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		conn.Close()
		if status.Code(err) != codes.PermissionDenied || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "quoratectl certs issue") {
			t.Errorf("have %v, want %q", err, want)
		}
	}
}

func TestRegionsTellWhenCertificatesOfAgentsExpire(t *testing.T) {
	ca := identitytest.New(t)
	_, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	agent := ca.Client("agent/us/us-1")
	conn, err := grpc.NewClient(plain.Target(), grpc.WithTransportCredentials(credentials.NewTLS(agent)))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	stream, err := quoratev1.NewLeaseClient(conn).Sync(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(protoconv.FromRequest(quota.SyncRequest{Seq: 1, Region: "us", Agent: "us-1"})); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); err != nil {
		t.Fatal(err)
	}
	reader := rpctest.As(t, plain.Target(), ca, "reader/bob")
	resp, err := quoratev1.NewAdminClient(reader).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(agent.Certificates[0].Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	all := resp.GetCertificates()
	if len(all) != 1 || all[0].GetRegion() != "us" || all[0].GetAgent() != "us-1" || all[0].GetExpiresS() != leaf.NotAfter.Unix() {
		t.Errorf("have %v, want one certificate of us-1 that expires at %s", all, leaf.NotAfter)
	}
}
