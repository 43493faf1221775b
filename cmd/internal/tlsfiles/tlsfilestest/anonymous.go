// Package tlsfilestest creates certificates without a quorate identity, like those of a third-party CA.
package tlsfilestest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
)

// Anonymous writes a self-signed certificate for an IP address.
func Anonymous(t testing.TB, ip string) tlsfiles.Files {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, IPAddresses: []net.IP{net.ParseIP(ip)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	write := func(kind string, der []byte) string {
		path := filepath.Join(t.TempDir(), "tls.pem")
		if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	path := write("CERTIFICATE", cert)
	return tlsfiles.Files{Cert: path, Key: write("PRIVATE KEY", key), CA: path}
}

// Flags returns the flags PREFIX-cert, PREFIX-key and PREFIX-ca for f.
func Flags(prefix string, f tlsfiles.Files) []string {
	return []string{prefix + "-cert=" + f.Cert, prefix + "-key=" + f.Key, prefix + "-ca=" + f.CA}
}
