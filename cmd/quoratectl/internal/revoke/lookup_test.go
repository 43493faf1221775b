package revoke

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

type keyPair struct {
	cert *x509.Certificate
	key  ed25519.PrivateKey
}

// issue makes a person's certificate if the name has a role, and otherwise a CA. Without an issuer it is self-signed.
func issue(t *testing.T, name string, serial int64, issuer *keyPair) *keyPair {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, SerialNumber: big.NewInt(serial),
		BasicConstraintsValid: true, IsCA: !strings.Contains(name, "/"),
	}
	if !template.IsCA {
		template.URIs = []*url.URL{{Scheme: "spiffe", Host: "example.com", Path: "/quorate/" + name}}
	}
	if issuer == nil {
		issuer = &keyPair{cert: template, key: private}
	}
	der, err := x509.CreateCertificate(nil, template, issuer.cert, public, issuer.key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &keyPair{cert: cert, key: private}
}

func writeCertificates(t *testing.T, path string, all []*keyPair) {
	t.Helper()
	var text []byte
	for _, p := range all {
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.cert.Raw})...)
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestAFileRevokesNobodyElseWithItsSerialNumber(t *testing.T) {
	root := issue(t, "root", 1, nil)
	issuing := issue(t, "issuing", 0x1000, root)
	bob := issue(t, "support/bob", 0x1000, issuing)
	ann := issue(t, "operator/ann", 0x1001, issuing)
	eve := issue(t, "reader/eve", 0x1001, root)
	const isCA = `the CA "issuing", so revoking it would lock out all that this CA has issued; revoke the name support/bob`
	type all = []*keyPair
	for name, tt := range map[string]struct {
		ca, other, file all
		refusal         string
		mayForce        bool
	}{
		"the CA is second in ca.crt": {ca: all{root, issuing}, file: all{bob}, refusal: isCA},
		"the CA is first in ca.crt":  {ca: all{issuing, root}, file: all{bob}, refusal: isCA},
		"the CA is in the chain":     {ca: all{root}, file: all{bob, issuing}, refusal: isCA},
		"the CA is in another file":  {ca: all{root}, other: all{ann, issuing}, file: all{bob}, refusal: isCA},
		"a person has the number": {
			ca: all{root}, other: all{ann}, file: all{eve}, refusal: `of "operator/ann"`, mayForce: true,
		},
		"the file is also in the directory": {ca: all{root, issuing}, other: all{ann}, file: all{ann}, mayForce: true},
		"the issuing CA is meant":           {ca: all{root, issuing}, file: all{issuing}, mayForce: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			file := filepath.Join(t.TempDir(), "file.crt")
			writeCertificates(t, filepath.Join(dir, "ca.crt"), tt.ca)
			writeCertificates(t, filepath.Join(dir, "other.crt"), tt.other)
			writeCertificates(t, file, tt.file)
			d, err := Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			_, err = d.Find(file, false)
			if (err == nil) != (tt.refusal == "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
				t.Errorf("have %v, want the refusal %q", err, tt.refusal)
			}
			if _, err := d.Find(file, true); (err == nil) != tt.mayForce {
				t.Errorf("with force: have %v", err)
			}
		})
	}
}
