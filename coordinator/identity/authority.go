package identity

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"
)

// Authority is a CA for one trust domain. The domain is in the CA's own certificate, as the URI
// spiffe://DOMAIN.
type Authority struct {
	Domain string
	// Expires is when the CA's certificate expires.
	Expires time.Time

	cert *x509.Certificate
	key  crypto.Signer
}

// PEM is a certificate with its private key.
type PEM struct{ Cert, Key []byte }

// backdate lets a certificate be valid on machines whose clocks are behind.
const backdate = time.Hour

// NewAuthority makes a CA.
func NewAuthority(domain string, lifetime time.Duration) (*Authority, PEM, error) {
	if !trustDomain.MatchString(domain) {
		_, err := Parse(domain, "operator/x")
		return nil, PEM{}, err
	}
	made, err := sign(&x509.Certificate{
		Subject: pkix.Name{Organization: []string{"quorate"}, CommonName: "quorate CA of " + domain},
		URIs:    []*url.URL{{Scheme: "spiffe", Host: domain}},
		IsCA:    true, BasicConstraintsValid: true, MaxPathLenZero: true, // it signs no other CAs
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}, nil, lifetime)
	if err != nil {
		return nil, PEM{}, err
	}
	a, err := ReadAuthority(made)
	return a, made, err
}

// ReadAuthority reads a CA that NewAuthority has made.
func ReadAuthority(p PEM) (*Authority, error) {
	pair, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		return nil, fmt.Errorf("read CA: %w", err)
	}
	signer, ok := pair.PrivateKey.(crypto.Signer)
	switch c := pair.Leaf; {
	case !c.IsCA || !ok:
		return nil, errors.New("read CA: not a CA certificate")
	case len(c.URIs) != 1 || c.URIs[0].Scheme != "spiffe" || c.URIs[0].Path != "":
		return nil, errors.New("read CA: its certificate names no trust domain (the URI spiffe://DOMAIN)")
	default:
		return &Authority{Domain: c.URIs[0].Host, Expires: c.NotAfter, cert: c, key: signer}, nil
	}
}

// Issue makes a certificate for an identity. The hosts, names or IP addresses, are for clients that
// check them, as curl and Envoy do. The certificate never outlives the CA.
func (a *Authority) Issue(id ID, hosts []string, lifetime time.Duration) (PEM, error) {
	template := &x509.Certificate{
		Subject: pkix.Name{Organization: []string{"quorate"}, CommonName: id.Path()},
		URIs:    []*url.URL{id.URI()}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if id.Role == Coordinator || id.Role == Agent {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, h)
		}
	}
	return sign(template, a, min(lifetime, time.Until(a.Expires)))
}

// sign makes a key, and a certificate that a has signed, or that has signed itself.
func sign(template *x509.Certificate, a *Authority, lifetime time.Duration) (PEM, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return PEM{}, fmt.Errorf("generate private key: %w", err)
	}
	now := time.Now()
	template.NotBefore, template.NotAfter = now.Add(-backdate), now.Add(lifetime)
	parent, signer := template, crypto.Signer(key)
	if a != nil {
		parent, signer = a.cert, a.key
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return PEM{}, fmt.Errorf("sign certificate: %w", err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return PEM{}, fmt.Errorf("encode private key: %w", err)
	}
	return PEM{
		Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		Key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}),
	}, nil
}
