package identity

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"sync"
)

// Chain returns the certificates of a connection to pass to Revocations.Check, beginning with the peer's own.
func Chain(s tls.ConnectionState) []*x509.Certificate {
	chain := slices.Clip(s.PeerCertificates)
	for _, verified := range s.VerifiedChains {
		chain = append(chain, verified[len(verified)-1]) // the peer has sent the others
	}
	return chain
}

// AddAuthority makes a trusted CA known, so that revoking it revokes all that it has issued. A peer need not send the
// certificate of such a CA. It stays known, because connections outlive its removal from a file.
func (r *Revocations) AddAuthority(ca *x509.Certificate) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.ContainsFunc(r.knownAuthorities(), ca.Equal) {
		r.authorities = new(append(r.knownAuthorities(), ca))
		r.store(r.current())
	}
}

// knownAuthorities returns the CAs of AddAuthority. The caller holds the lock.
func (r *Revocations) knownAuthorities() []*x509.Certificate {
	if r.authorities == nil {
		return nil
	}
	return *r.authorities
}

// maxVerdicts bounds the cache of revokedIssuers.
const maxVerdicts = 4096

// revokedIssuers finds the certificates that a revoked CA has signed. It verifies signatures, because an old and a new
// CA often have the same subject, and whoever has stolen a CA's key can write any key identifier.
type revokedIssuers struct {
	cas []*x509.Certificate

	mu sync.Mutex
	// verdicts caches the results of check by raw certificate, because it runs for each request.
	verdicts map[string]error
}

// findRevokedIssuers returns the CAs that are listed, and those below them. It returns nil if there are none.
func findRevokedIssuers(list revocationList, authorities []*x509.Certificate) *revokedIssuers {
	var cas []*x509.Certificate
	for _, ca := range authorities {
		if list.checkListed(ca) != nil {
			cas = append(cas, ca)
		}
	}
	if len(cas) == 0 {
		return nil
	}
	for i := 0; i < len(cas); i++ { // cas grows
		for _, ca := range authorities {
			if !slices.Contains(cas, ca) && hasSigned(cas[i], ca) {
				cas = append(cas, ca)
			}
		}
	}
	return &revokedIssuers{cas: cas, verdicts: map[string]error{}}
}

func hasSigned(ca, c *x509.Certificate) bool {
	return bytes.Equal(ca.RawSubject, c.RawIssuer) && c.CheckSignatureFrom(ca) == nil
}

func (r *revokedIssuers) check(c *x509.Certificate) error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	verdict, isCached := r.verdicts[string(c.Raw)]
	if isCached {
		return verdict
	}
	for _, ca := range r.cas {
		if hasSigned(ca, c) {
			verdict = fmt.Errorf("the CA %q with serial=%X, which issued the certificate %q, is %w",
				ca.Subject.CommonName, ca.SerialNumber, c.Subject.CommonName, ErrRevoked)
		}
	}
	if len(r.verdicts) >= maxVerdicts {
		clear(r.verdicts)
	}
	r.verdicts[string(c.Raw)] = verdict
	return verdict
}
