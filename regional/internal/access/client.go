package access

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"strings"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/coordinator/identity"
)

// client is the sender of a request, over HTTP or gRPC.
type client struct {
	// chain runs from its certificate to the CA. It is empty unless the port has verified one.
	chain []*x509.Certificate
	// http is nil for gRPC.
	http *http.Request
}

// requestKey holds the *http.Request in a context.
type requestKey struct{}

func clientOf(ctx context.Context) client {
	if p, ok := peer.FromContext(ctx); ok {
		info, _ := p.AuthInfo.(credentials.TLSInfo)
		return client{chain: verifiedChain(&info.State)}
	}
	if r, ok := ctx.Value(requestKey{}).(*http.Request); ok {
		return httpClient(r)
	}
	return client{}
}

func httpClient(r *http.Request) client { return client{chain: verifiedChain(r.TLS), http: r} }

func verifiedChain(s *tls.ConnectionState) []*x509.Certificate {
	if s == nil || len(s.VerifiedChains) == 0 {
		return nil
	}
	return s.VerifiedChains[0]
}

func (c client) authorization(ctx context.Context) []string {
	if c.http != nil {
		all := c.http.Header["Authorization"]
		return all[:min(len(all), 1)]
	}
	return metadata.ValueFromIncomingContext(ctx, "authorization")
}

func (c client) address(ctx context.Context) string {
	if c.http != nil {
		return c.http.RemoteAddr
	}
	if p, ok := peer.FromContext(ctx); ok && p.Addr != nil {
		return p.Addr.String()
	}
	return "unknown"
}

// identity returns false for a client without a certificate, or with a foreign one.
func (c client) identity() (id identity.ID, ok bool) {
	if len(c.chain) == 0 {
		return id, false
	}
	id, err := identity.Of(c.chain[0])
	return id, err == nil
}

// mayBeScoped is a cheap test that saves most checks from parsing the identity.
func (c client) mayBeScoped() bool {
	if len(c.chain) == 0 || len(c.chain[0].URIs) == 0 {
		return false
	}
	name, ok := strings.CutPrefix(c.chain[0].URIs[0].Path, "/quorate/")
	return ok && strings.Count(name, "/") > 1
}

// trustDomainOfCA returns the trust domain that the client's CA names, as those of quoratectl do, or "".
func (c client) trustDomainOfCA() string {
	uris := c.chain[len(c.chain)-1].URIs
	if len(uris) == 1 && uris[0].Scheme == "spiffe" {
		return uris[0].Host
	}
	return ""
}
