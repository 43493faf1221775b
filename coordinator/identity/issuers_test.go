package identity_test

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"testing"

	"github.com/quorate/quorate/coordinator/identity"
)

func TestARevokedCARevokesAllBelowIt(t *testing.T) {
	keys := map[*x509.Certificate]ed25519.PrivateKey{}
	issue := func(serial int64, parent *x509.Certificate) *x509.Certificate {
		public, private, _ := ed25519.GenerateKey(nil)
		template := &x509.Certificate{
			SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: "all have this subject"},
			IsCA: true, BasicConstraintsValid: true,
		}
		keys[template] = private
		if parent == nil {
			parent = template
		}
		der, err := x509.CreateCertificate(nil, template, parent, public, keys[parent])
		if err != nil {
			t.Fatal(err)
		}
		c, _ := x509.ParseCertificate(der)
		keys[c] = private
		return c
	}
	root := issue(1, nil)
	issuing := issue(2, root)
	leaf := issue(4, issuing)
	r := new(identity.Revocations)
	load(r, "serial=02")
	state := tls.ConnectionState{
		PeerCertificates: []*x509.Certificate{leaf}, VerifiedChains: [][]*x509.Certificate{{leaf, issuing}},
	}
	if r.Check(identity.Chain(state)...) == nil {
		t.Error("the verified chain is not checked")
	}
	for _, ca := range []*x509.Certificate{issuing, root, issue(3, root)} {
		r.AddAuthority(ca)
	}
	if r.Check(leaf) == nil {
		t.Error("a CA that is added after the list is not revoked")
	}
	for list, want := range map[string]bool{"serial=01": true, "serial=02": true, "serial=03": false, "": false} {
		load(r, list)
		if err := r.Check(leaf); (err != nil) != want {
			t.Errorf("%q: have %v", list, err)
		}
	}
}
