package identity_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

func TestIdentitiesOfAllRoles(t *testing.T) {
	ca := identitytest.New(t)
	for path, want := range map[string]string{
		"coordinator/n1":  "coordinator n1",
		"agent/us/us-1":   "agent us-1 of region us",
		"operator/ann":    "operator ann",
		"reader/alerts_2": "reader alerts_2",
		"client/app":      "client app",

		"billing/shop/job":            "billing job of domain shop",
		"operator/default/eg/http/ci": "operator ci of domain default/eg/http",
	} {
		have, err := identity.Own(ca.Server(path))
		if err != nil || have.String() != want || have.Path() != path || have.Domain != identitytest.Domain ||
			have.URI().String() != "spiffe://test/quorate/"+path {
			t.Errorf("%s: have %+v, %v", path, have, err)
		}
	}
}

func TestWhatIsNoIdentity(t *testing.T) {
	for text, want := range map[string]string{
		"":                    `"" is not coordinator/NODE`,
		"agent/us":            "is not coordinator/NODE",
		"client/shop/app":     "is not coordinator/NODE",
		"coordinator/shop/n1": "is not coordinator/NODE",
		"operator//ann":       `"" in`,
		"root/ann":            "is not coordinator/NODE",
		"operator/":           `"" in "operator/"`,
		"agent/../x":          `".." in`,
		"agent/us east/x":     `"us east" in`,
		"operator/ann%2fbob":  "letters, digits",
	} {
		if _, err := identity.Parse("test", text); !errors.Is(err, identity.ErrNone) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: have %v, want %q", text, err, want)
		}
	}
	if _, _, err := identity.NewAuthority("Upper Case", time.Hour); err == nil || !strings.Contains(err.Error(), "trust domain") {
		t.Errorf("a CA of a bad domain: have %v", err)
	}
	uri := func(text string) *url.URL {
		u, err := url.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return u
	}
	good := uri("spiffe://test/quorate/operator/ann")
	for reason, uris := range map[string][]*url.URL{
		"no URI":             nil,
		"two URIs":           {good, good},
		"another scheme":     {uri("https://test/quorate/operator/ann")},
		"another program's":  {uri("spiffe://test/ns/default/sa/quorate")},
		"an encoded slash":   {uri("spiffe://test/quorate/operator%2Fann")},
		"a user":             {uri("spiffe://you@test/quorate/operator/ann")},
		"not ours":           {uri("spiffe://test/operator/ann")},
		"a port in a domain": {uri("spiffe://test:1/quorate/operator/ann")},
	} {
		if id, err := identity.Of(&x509.Certificate{URIs: uris}); !errors.Is(err, identity.ErrNone) {
			t.Errorf("%s: have %v, %v", reason, id, err)
		}
	}
}

func TestPeersAreOfTheSameTrustDomain(t *testing.T) {
	ca := identitytest.New(t)
	leaf := ca.Server("operator/ann").Certificates[0].Leaf
	state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	if id, err := identity.Peer(state, identitytest.Domain); err != nil || id.Name != "ann" {
		t.Errorf("have %v, %v", id, err)
	}
	if _, err := identity.Peer(state, "production"); err == nil ||
		!strings.Contains(err.Error(), "trust domain test, not production") {
		t.Errorf("another domain: have %v", err)
	}
	if _, err := identity.Peer(tls.ConnectionState{}, identitytest.Domain); !errors.Is(err, identity.ErrNone) {
		t.Errorf("no certificate: have %v", err)
	}
}

// Agents can share a certificate, and nobody else can.
func TestNamesOfAgentsBeginWithThatOfTheCertificate(t *testing.T) {
	for _, tt := range []struct {
		path, name string
		want       bool
	}{
		{"agent/us/us", "us", true}, {"agent/us/us", "us-x7k2", true}, {"agent/us/us", "usa", false}, {"agent/us/us", "eu", false},
		{"coordinator/n1", "n1", true}, {"coordinator/n1", "n1-2", false},
	} {
		id, err := identity.Parse("test", tt.path)
		if err != nil || id.Is(tt.name) != tt.want {
			t.Errorf("%s as %s: have %v, %v", tt.path, tt.name, !tt.want, err)
		}
	}
}

func TestCertificatesNeverOutliveTheirCA(t *testing.T) {
	ca := identitytest.New(t)
	p := ca.Issue("agent/us/us-1", 1000*time.Hour)
	pair, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil || pair.Leaf.NotAfter.After(ca.Authority.Expires) {
		t.Errorf("have %v after %v, %v", pair.Leaf.NotAfter, ca.Authority.Expires, err)
	}
	if _, err := identity.ReadAuthority(p); err == nil || !strings.Contains(err.Error(), "not a CA certificate") {
		t.Errorf("an agent's certificate as a CA: have %v", err)
	}
}
