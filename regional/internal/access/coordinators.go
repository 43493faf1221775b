package access

import (
	"context"
	"crypto/tls"
	"net"

	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/coordinator/identity"
)

// TrustDomain returns that of the agent's certificate for the coordinators, or "" if it has none.
func TrustDomain(coordinatorTLS *tls.Config) string {
	if coordinatorTLS == nil {
		return ""
	}
	shown := &tls.Config{Certificates: coordinatorTLS.Certificates}
	if get := coordinatorTLS.GetClientCertificate; get != nil {
		shown.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return get(&tls.CertificateRequestInfo{})
		}
	}
	id, _ := identity.Own(shown) // an anonymous certificate has no trust domain
	return id.Domain
}

// CoordinatorCredentials returns credentials whose connections fail once the coordinator is revoked. It returns nil
// without TLS.
func CoordinatorCredentials(cfg *tls.Config, revoked *identity.Revocations) credentials.TransportCredentials {
	if cfg == nil {
		return nil
	}
	return revocable{credentials.NewTLS(cfg), revoked}
}

type revocable struct {
	credentials.TransportCredentials
	revoked *identity.Revocations
}

func (r revocable) ClientHandshake(
	ctx context.Context, authority string, raw net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := r.TransportCredentials.ClientHandshake(ctx, authority, raw)
	if err != nil {
		return nil, nil, err
	}
	return r.revoked.GuardConn(conn, identity.Chain(info.(credentials.TLSInfo).State)), info, nil
}

func (r revocable) Clone() credentials.TransportCredentials {
	return revocable{r.TransportCredentials.Clone(), r.revoked}
}
