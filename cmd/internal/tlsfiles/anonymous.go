package tlsfiles

import (
	"crypto/tls"

	"github.com/quorate/quorate/coordinator/identity"
)

// Identifies reports whether f has everything that Mutual needs: a CA, and a certificate with an identity.
func (s *Store) Identifies(f Files) bool {
	cert, ca, err := s.open(f)
	if err != nil || cert == nil || ca == nil {
		return false
	}
	_, err = identity.Of(cert.now().Leaf)
	return err == nil
}

// Anonymous returns a client configuration for coordinators whose certificates carry no identity, or nil if f is empty.
// Like Client, it verifies their host names instead. The CA is read only once.
func (s *Store) Anonymous(f Files) (*tls.Config, error) {
	next, err := s.Client(f)
	if next == nil {
		return nil, err
	}
	return next(), nil
}
