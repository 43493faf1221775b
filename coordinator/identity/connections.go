package identity

import (
	"context"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"time"
)

// TLS verifies a certificate only in the handshake. This file ends the access of connections that outlive theirs.

// GuardConn returns a connection that fails as soon as the peer's certificate chain is revoked.
func (r *Revocations) GuardConn(conn net.Conn, chain []*x509.Certificate) net.Conn {
	if r == nil {
		return conn
	}
	return &guardedConn{Conn: conn, revoked: r, chain: chain}
}

type guardedConn struct {
	net.Conn
	revoked *Revocations
	chain   []*x509.Certificate
}

// Read checks afterwards, because the list may change while it blocks.
func (c *guardedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if revoked := c.revoked.Check(c.chain...); revoked != nil {
		return 0, revoked
	}
	return n, err
}

func (c *guardedConn) Write(p []byte) (int, error) {
	if err := c.revoked.Check(c.chain...); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// maxConnectionAge is the same as at the gRPC ports.
const maxConnectionAge = 10 * time.Minute

type openedAtKey struct{}

// GuardHTTP makes a server answer with refuse if the client's certificate is revoked or has expired. It also closes a
// connection with a client certificate after ten minutes, so that the next handshake sees a renewed certificate or a
// replaced CA. It wraps the server's Handler and sets its ConnContext. r may be nil.
func (r *Revocations) GuardHTTP(s *http.Server, refuse func(http.ResponseWriter, *http.Request, error)) {
	if s.TLSConfig == nil {
		return
	}
	s.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, openedAtKey{}, time.Now())
	}
	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.TLS == nil || len(req.TLS.PeerCertificates) == 0 {
			next.ServeHTTP(w, req)
			return
		}
		err := r.checkStillValid(Chain(*req.TLS))
		openedAt, _ := req.Context().Value(openedAtKey{}).(time.Time)
		if err != nil || time.Since(openedAt) > maxConnectionAge {
			w.Header().Set("Connection", "close")
		}
		if err != nil {
			refuse(w, req, err)
			return
		}
		next.ServeHTTP(w, req)
	})
}

func (r *Revocations) checkStillValid(chain []*x509.Certificate) error {
	if leaf := chain[0]; time.Now().After(leaf.NotAfter) {
		return fmt.Errorf("the certificate %q expired at %s; reconnect with a renewed one",
			leaf.Subject.CommonName, leaf.NotAfter.Format(time.RFC3339))
	}
	return r.Check(chain...)
}
