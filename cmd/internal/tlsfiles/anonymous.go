package tlsfiles

import (
	"crypto/tls"

	"github.com/quorate/quorate/coordinator/identity"
)

// Identifies reports whether f has all that Mutual needs: a CA, and a certificate with an identity.
func (s *Store) Identifies(f Files) bool {
	cert, ca, err := s.open(f)
	if err != nil || cert == nil || ca == nil {
		return false
	}
	_, err = identity.Of(cert.now().Leaf)
	return err == nil
}

// Anonymous returns the configuration of a client of coordinators whose certificates have no identity, or nil
// if no file is named. It checks their host names instead, like Client. It reads the CA only once.
func (s *Store) Anonymous(f Files) (*tls.Config, error) {
	next, err := s.Client(f)
	if next == nil {
		return nil, err
	}
	return next(), nil
}
