package rpc

import (
	"context"
	"crypto/tls"
	"fmt"
	"path"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/webapi"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Callers tells who makes a call. In the zero value there is no TLS, so everybody may do everything.
type Callers struct {
	// TLS says that every caller has a verified certificate.
	TLS bool
	// TrustDomain is the one to which those certificates must belong.
	TrustDomain string
}

// Connection returns the TLS connection of a call, empty without TLS.
func Connection(ctx context.Context) tls.ConnectionState {
	var info credentials.TLSInfo
	if p, ok := peer.FromContext(ctx); ok {
		info, _ = p.AuthInfo.(credentials.TLSInfo) // the server has no other credentials
	}
	return info.State
}

// Identify returns who calls, by the certificate.
func (c Callers) Identify(ctx context.Context) (identity.ID, error) {
	id, err := identity.Peer(Connection(ctx), c.TrustDomain)
	if err == nil {
		id, err = inWhoseName(ctx, id)
	}
	if err != nil {
		return id, status.Errorf(codes.PermissionDenied, "%v. Create certificates with `quoratectl certs issue`", err)
	}
	return id, nil
}

// CheckAgent returns an error if a request does not come from the region and the agent that it names.
func (c Callers) CheckAgent(ctx context.Context, region, agent string) error {
	if !c.TLS {
		return nil
	}
	id, err := c.Identify(ctx)
	if err != nil {
		return err
	}
	if id.Region == region && id.Is(agent) {
		return nil
	}
	return status.Errorf(codes.PermissionDenied,
		"agent %s of region %s uses the certificate of %s. Create its own with `quoratectl certs issue %s`",
		agent, region, id, identity.ID{Role: identity.Agent, Region: region, Name: agent}.Path())
}

// IsForBilling reports whether a method concerns customers. The billing role may call only these.
func IsForBilling(method string) bool {
	return slices.Contains([]string{
		quoratev1.Customers_ServiceDesc.ServiceName, quoratev1.Blocks_ServiceDesc.ServiceName,
		quoratev1.Accounts_ServiceDesc.ServiceName, quoratev1.Periods_ServiceDesc.ServiceName,
		quoratev1.Erasures_ServiceDesc.ServiceName,
	}, path.Base(path.Dir(method)))
}

// inWhoseName returns the effective caller: the HTTP API's client if a coordinator is forwarding its call, and
// otherwise the certificate's holder.
func inWhoseName(ctx context.Context, holder identity.ID) (identity.ID, error) {
	method, _ := grpc.Method(ctx)
	names := metadata.ValueFromIncomingContext(ctx, webapi.ForHeader)
	if holder.Role == identity.Coordinator && len(names) > 0 && IsForBilling(method) {
		return identity.Parse(holder.Domain, names[len(names)-1])
	}
	return holder, nil
}

// ScopeOf returns the caller, and whether it is scoped to one domain.
func (c Callers) ScopeOf(ctx context.Context) (id identity.ID, scoped bool) {
	if !c.TLS {
		return id, false
	}
	id, _ = c.Identify(ctx) // grpcserver has already rejected callers without an identity
	return id, id.Scope != ""
}

// CheckDomains rejects any domain outside the caller's scope.
func CheckDomains(id identity.ID, domains ...string) error {
	for _, domain := range domains {
		if domain == "" {
			return OutOfScope(id, "the request specifies no domain")
		}
		if domain != id.Scope {
			return OutOfScope(id, fmt.Sprintf("the request concerns the domain %.100q", domain))
		}
	}
	return nil
}

// OutOfScope returns the refusal of a caller whose certificate is scoped to one domain.
func OutOfScope(id identity.ID, why string) error {
	return status.Errorf(codes.PermissionDenied, "%s may only use the domain %s, but %s", id.Path(), id.Scope, why)
}

// DomainOfKey returns the domain of an encoded key, or "" if it is malformed.
func DomainOfKey(key []byte) string {
	id, err := rules.DecodeBudgetKey(quota.Key(key))
	if err != nil {
		return ""
	}
	return id.Domain
}
