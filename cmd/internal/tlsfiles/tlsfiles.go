// Package tlsfiles makes TLS configurations from PEM files.
//
// It reads the files again for each connection, so that neither a renewed certificate nor another CA
// needs a restart. If a file cannot be read then, because somebody is just writing it or has made a
// mistake, the last good content stays in use, and the log says so.
package tlsfiles

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/identity"
)

// Files names PEM files for one side of a TLS connection. Without files there is no TLS.
type Files struct {
	// Cert and Key are this side's certificate and private key.
	Cert, Key string
	// CA signs the other side's certificate. It may have several certificates, one of which is enough.
	CA string
}

// Mutual returns configurations for connections between coordinators, agents and operators, or nil if
// no file is named. Both sides verify each other, so all three files are needed. The certificate must
// have an identity, see package identity. A server is accepted if it is a coordinator. Its host name
// does not matter, so that a coordinator can move without a new certificate.
func (s *Store) Mutual(f Files) (server, client *tls.Config, err error) {
	if f == (Files{}) {
		return nil, nil, nil
	}
	if f.Cert == "" || f.Key == "" || f.CA == "" {
		return nil, nil, errors.New("TLS requires a certificate, its key and the CA; set all three or none")
	}
	if server, err = s.server(f, explaining, ""); err != nil {
		return nil, nil, err
	}
	own, err := identity.Own(server)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w. Create certificates with `quoratectl certs issue`", f.Cert, err)
	}
	cert, ca, err := s.open(f)
	if err != nil {
		return nil, nil, err
	}
	return server, &tls.Config{
		MinVersion:           tls.VersionTLS12,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return cert.now(), nil },
		InsecureSkipVerify:   true, // VerifyConnection verifies all but the host name
		VerifyConnection: func(state tls.ConnectionState) error {
			if err := verify(state, ca.now(), x509.ExtKeyUsageServerAuth); err != nil {
				return err
			}
			id, err := identity.Peer(state, own.Domain)
			if err == nil && id.Role != identity.Coordinator {
				err = fmt.Errorf("the server is %s, not a coordinator", id)
			}
			return err
		},
	}, nil
}

// Server returns the configuration of a server, or nil if no file is named. With a CA, clients need a
// certificate that the CA has signed, and their connections have VerifiedChains.
func (s *Store) Server(f Files) (*tls.Config, error) { return s.ServerFor(f, "") }

// ServerFor is Server for clients whose certificates must be valid for a DNS name or an IP address, or "" for any. A
// wildcard like *.example.com requires that very wildcard.
func (s *Store) ServerFor(f Files, clientName string) (*tls.Config, error) {
	if clientName != "" && f.CA == "" {
		return nil, fmt.Errorf("the client name %q cannot be verified without a CA; set the CA of the clients", clientName)
	}
	return s.server(f, proving, clientName)
}

// The two ways to verify a client. Only package tls can fill VerifiedChains, but it tells no callback why it refuses a
// certificate.
const (
	proving    = tls.RequireAndVerifyClientCert
	explaining = tls.RequireAnyClientCert // VerifyConnection verifies, so that the log can say what is wrong
)

func (s *Store) server(f Files, way tls.ClientAuthType, clientName string) (*tls.Config, error) {
	if f == (Files{}) {
		return nil, nil
	}
	cert, ca, err := s.open(f)
	if err != nil {
		return nil, err
	}
	if cert == nil {
		return nil, errors.New("TLS certificate and key must both be set")
	}
	c := &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return cert.now(), nil },
		// A ticket would be good for longer than the certificate and the CA.
		SessionTicketsDisabled: true,
	}
	if ca != nil {
		c.ClientAuth = tls.RequireAndVerifyClientCert
	}
	c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		one := c.Clone()
		one.GetConfigForClient = nil
		var verdict atomic.Pointer[error]
		verdict.Store(&errUnfinished)
		if ca != nil {
			if one.ClientAuth = way; way == proving {
				one.ClientCAs = ca.now()
				verdict.Store(&errUnproven)
			}
		}
		one.VerifyConnection = func(state tls.ConnectionState) (err error) {
			if ca != nil && way == explaining {
				err = verify(state, ca.now(), x509.ExtKeyUsageClientAuth)
			}
			if err == nil && clientName != "" {
				err = state.PeerCertificates[0].VerifyHostname(clientName)
			}
			verdict.Store(&err)
			return err
		}
		from := hello.Conn.RemoteAddr()
		context.AfterFunc(hello.Context(), func() { // the handshake has ended
			if err := *verdict.Load(); err != nil {
				s.failed(from, err)
			}
		})
		return one, nil
	}
	return c, nil
}

// errUnfinished is why a handshake has failed if the certificate of the client is not the reason.
var errUnfinished = errors.New("the client sent no certificate, or rejected this server's; see the client's log")

// errUnproven is why a handshake has failed that package tls has verified.
var errUnproven = errors.New("the client's certificate is missing, expired, " +
	"not a client certificate or signed by another CA, or the client rejected this server's; see the client's log")

// Client returns what makes the configuration of the next connection, or nil if no file is named. It is
// for servers that are not part of quorate, so their host names count. The client trusts only CA;
// without a CA it trusts the CAs of the machine. It uses the certificate Cert if there is one.
func (s *Store) Client(f Files) (func() *tls.Config, error) {
	if f == (Files{}) {
		return nil, nil
	}
	cert, ca, err := s.open(f)
	if err != nil {
		return nil, err
	}
	return func() *tls.Config {
		c := &tls.Config{MinVersion: tls.VersionTLS12}
		if ca != nil {
			c.RootCAs = ca.now()
		}
		if cert != nil {
			c.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return cert.now(), nil }
		}
		return c
	}, nil
}

// verify checks that one of the CAs has signed the certificate of the other side, for this use.
func verify(state tls.ConnectionState, roots *x509.CertPool, use x509.ExtKeyUsage) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("the peer presented no certificate")
	}
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{use}}
	for _, c := range state.PeerCertificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	leaf := state.PeerCertificates[0]
	if _, err := leaf.Verify(opts); err != nil {
		return fmt.Errorf("peer certificate %q: %w", leaf.Subject, err)
	}
	return nil
}
