package xds

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

// installation is a server with a CA of its own, and a certificate for a name that only its Kubernetes cluster knows.
func installation(t *testing.T, domain string) (address string, client func() *tls.Config) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	self := &x509.Certificate{DNSNames: []string{"envoy-gateway"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, self, self, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	server := xdstest.New(t, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
	server.Set(DefaultNode, xdstest.Listener(domain, xdstest.Route(t, "shop", "user=4")))
	return server.Address, func() *tls.Config { return &tls.Config{RootCAs: roots} }
}

func TestServersInOtherClusters(t *testing.T) {
	at := func(address, query string, client func() *tls.Config) Server {
		s, err := ParseServer(Scheme + address + "?certs=/unused" + query)
		if err != nil {
			t.Fatal(err)
		}
		s.TLS = client
		return s
	}
	east, eastCerts := installation(t, "east")
	west, westCerts := installation(t, "west")
	const named = "&server_name=envoy-gateway"
	all := []struct {
		reader  *reader
		problem string
		want    []string
	}{
		{watch(t, at(east, named, eastCerts), at(west, named, westCerts)), "", []string{"domain: east", "domain: west"}},
		{watch(t, at(east, "", eastCerts)), "add &server_name=NAME", nil},
		{watch(t, at(east, "&server_name=other", eastCerts)), "valid for envoy-gateway, not other", nil},
		{watch(t, at(east, named, westCerts)), "certificates of that server's own installation", nil},
	}
	for _, tt := range all {
		tt.reader.await(tt.problem, tt.want...)
	}
}
