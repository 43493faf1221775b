package harness

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net/url"
	"strings"
	"testing"
	"time"
)

// CA issues certificates as other programs do, such as cert-manager: with one name, and without a subject.
type CA struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// NewCA returns a CA with a new key. All CAs have the same subject.
func NewCA(t *testing.T) CA {
	t.Helper()
	return CA{key: newKey(t)}.Renewed(t)
}

// Renewed returns a CA with a new certificate for the same key.
func (ca CA) Renewed(t *testing.T) CA {
	t.Helper()
	self := &x509.Certificate{
		Subject: pkix.Name{CommonName: "ca"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	return CA{CA{self, ca.key}.sign(t, self, ca.key), ca.key}
}

// PEM returns the CA's certificate.
func (ca CA) PEM() string { return encodePEM("CERTIFICATE", ca.cert.Raw) }

// Issue writes the files of a TLS Secret into dir: tls.crt, tls.key and ca.crt. name is a URI or a DNS name.
func (ca CA) Issue(t *testing.T, dir, name string) {
	t.Helper()
	leaf := &x509.Certificate{
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if strings.Contains(name, "://") {
		uri, err := url.Parse(name)
		Must(t, err)
		leaf.URIs = []*url.URL{uri}
	} else {
		leaf.DNSNames = []string{name}
	}
	key := newKey(t)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	Must(t, err)
	Write(t, dir, "tls.key", encodePEM("PRIVATE KEY", der))
	Write(t, dir, "tls.crt", encodePEM("CERTIFICATE", ca.sign(t, leaf, key).Raw))
	Write(t, dir, "ca.crt", ca.PEM())
}

// sign returns a certificate for a key, which is valid for 90 days.
func (ca CA) sign(t *testing.T, template *x509.Certificate, key *ecdsa.PrivateKey) *x509.Certificate {
	t.Helper()
	template.NotBefore = time.Now().Add(-time.Hour)
	template.NotAfter = time.Now().AddDate(0, 0, 90)
	der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, key.Public(), ca.key)
	Must(t, err)
	cert, err := x509.ParseCertificate(der)
	Must(t, err)
	return cert
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	Must(t, err)
	return key
}

func encodePEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}
