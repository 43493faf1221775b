package operations

import (
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestAccessDoesNotFailSilently(t *testing.T) {
	t.Parallel()
	c := startSharedCluster(t)
	wantText(t, c.run("operator/root", "rules apply -", teamRules("pay")), "exit 0")
	awaitText(t, c.checker(c.client(t, "client/first")), "status 200")
	t.Run("expiring callers", c.testExpiringCallers)
	t.Run("mistakes in the list", c.testListMistakes)
	t.Run("issuing CA", c.testRevokedCA)
	t.Run("token file", c.testTokenFile)
}

func (c *sharedCluster) checker(client http.RoundTripper) func() string {
	return func() string { return roundTrip(client, "https://"+c.agent.HTTPAddr+"/v1/check?domain=pay&a=b", "") }
}

func (c *sharedCluster) blockLister(client http.RoundTripper, node int) func() string {
	return func() string { return roundTrip(client, "https://"+c.Coordinators[node].APIAddr+"/v1/blocks", "") }
}

// trustAnotherCA adds a CA to the file of all processes.
func (c *sharedCluster) trustAnotherCA(t *testing.T) *identitytest.CA {
	other := identitytest.New(t)
	authority, made, err := identity.NewAuthority(identitytest.Domain, 365*24*time.Hour)
	harness.Must(t, err)
	other.Authority = authority
	harness.Write(t, other.Dir, "ca.crt", string(made.Cert))
	harness.Write(t, c.ca.Dir, "ca.crt", harness.Read(t, c.ca.Cert)+string(made.Cert))
	return other
}

func (c *sharedCluster) clientFrom(t *testing.T, ca *identitytest.CA, who string) *http.Transport {
	client := c.client(t, who)
	client.TLSClientConfig.Certificates = []tls.Certificate{identitytest.Pair(t, ca.Issue(who, 100*24*time.Hour))}
	return client
}

func (c *sharedCluster) testExpiringCallers(t *testing.T) {
	for i, who := range []string{"billing/system", "billing/pay/own", "billing/shop/other"} {
		awaitText(t, c.blockLister(c.client(t, who), i), "status 200")
	}
	awaitText(t, c.checker(c.client(t, "client/app")), "status 200")
	c.await(t, "reader/all", "doctor", "billing/system expires", "billing/pay/own expires",
		"billing/shop/other expires", "client/app expires", "operator/root expires")
	c.await(t, "reader/pay/ann", "doctor", "billing/pay/own expires", "!billing/s", "!client/app", "!operator/root")
	metrics := harness.Get(t, "http://"+c.agent.AdminAddr+"/metrics").Body
	wantText(t, metrics, `quorate_caller_certificate_expiry_timestamp_seconds{caller="client/app"}`)

	longLived := c.trustAnotherCA(t)
	awaitText(t, c.blockLister(c.clientFrom(t, longLived, "billing/system"), 1), "status 200")
	awaitText(t, c.checker(c.clientFrom(t, longLived, "client/app")), "status 200")
	c.await(t, "reader/all", "doctor", "billing/pay/own expires", "client/first", "!billing/system", "!client/app")
}

func (c *sharedCluster) testListMistakes(t *testing.T) {
	second := c.client(t, "support/pay/second")
	awaitText(t, c.blockLister(second, 0), "status 200")
	leaf := second.TLSClientConfig.Certificates[0].Leaf
	list := fmt.Sprintf("Serial: %d\n%X\nsupport/pay/Second\n", leaf.SerialNumber, sha256.Sum256(leaf.Raw))
	c.revoke(t, list, "n1")
	c.revoke(t, "client/first", "us-1")
	c.await(t, "reader/all", "doctor", "n1: line 1", "n1: line 2", "n1: line 3", "us-1: 1 revoked", "no line break")
	c.await(t, "reader/shop/ann", "doctor", "n1: line 3", "!support/pay")

	c.revoke(t, "client/firstclient/app\n", "us-1")
	c.await(t, "reader/all", "doctor", "us-1: cannot load")
	wantText(t, c.checker(c.client(t, "client/first"))(), "status 403")
	c.revoke(t, "", "us-1")
	awaitText(t, func() string { return c.agent.Log(t) }, "has vanished", "entry=client/first\n")
}

func (c *sharedCluster) testRevokedCA(t *testing.T) {
	other := c.trustAnotherCA(t)
	eve := c.clientFrom(t, other, "operator/eve")
	cert, key := other.Files("operator/eve")
	c.flags["eve"] = []string{"--tls-cert", cert, "--tls-key", key, "--tls-ca", c.ca.Cert}
	awaitText(t, c.checker(eve), "status 200")
	awaitText(t, c.blockLister(eve, 0), "status 200")
	c.await(t, "eve", "rules get", "exit 0")

	c.Ctl(t, "certs", "revoke", "--dir", c.ca.Dir, other.Cert)
	c.revoke(t, harness.Read(t, filepath.Join(c.ca.Dir, "revoked")), "n1", "n2", "n3", "us-1")
	awaitText(t, c.checker(eve), "status 403", "is revoked")
	awaitText(t, c.blockLister(eve, 0), "status 403", "is revoked")
	c.await(t, "eve", "rules get", "exit 5", "is revoked")
	c.await(t, "reader/all", "doctor", "n1, n2, n3, us/us-1: 1 revoked", "!mistake")
}

func (c *sharedCluster) testTokenFile(t *testing.T) {
	log := func() string { return c.agent.Log(t) }
	harness.Must(t, os.Remove(filepath.Join(c.Dir, "token")))
	awaitText(t, log, "the earlier tokens stay in effect")
	harness.Write(t, c.Dir, "token", "# client tokens\n")
	awaitText(t, log, "every client token is refused")
}
