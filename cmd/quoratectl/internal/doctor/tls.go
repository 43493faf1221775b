package doctor

import (
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/identity/callercerts"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkTLS reports coordinators that other machines can reach without TLS.
func checkTLS(f Facts) check {
	if f.HasTLS {
		return result("TLS", "on", nil, "")
	}
	addresses := slices.Clone(f.Endpoints)
	for _, n := range f.Status.Nodes {
		if n.LeaderAddress != "" {
			addresses = append(addresses, n.LeaderAddress)
		}
	}
	slices.Sort(addresses)
	var problems []string
	for _, a := range tlsfiles.Exposed(slices.Compact(addresses)...) {
		problems = append(problems, "anyone who can reach "+a+" can change all limits")
	}
	advice := "Enable mTLS: quoratectl certs init"
	if f.Regions.GetDevelopment() {
		advice = "A development cluster has no TLS, so start quorate-dev without --host unless you trust the network"
	}
	return result("TLS", "off, on this machine only", problems, advice)
}

// checkExpiry wraps checkCertificates. If the CA is expiring, it advises replacing the CA instead, because no
// certificate outlives its CA.
func checkExpiry(f Facts) check {
	named := callerExpiries(f)
	maps.Copy(named, f.Expiry)
	c := checkCertificates(f.Now, named, f.Status.Nodes, f.Regions.GetCertificates())
	if expiry, ok := f.Expiry[f.CAFile]; ok && expiry.Before(f.Now.Add(callercerts.RenewBefore)) {
		c.Advice = "Replace the CA, beginning with quoratectl certs init --dir next: " +
			"see docs/security.md#certificate-rotation"
	}
	return c
}

// checkCertificates checks the expiry of the named certificates, and of those that nodes and agents have presented.
func checkCertificates(
	now time.Time, named map[string]time.Time, nodes []health.Node, agents []*quoratev1.AgentCertificate,
) check {
	expiries := map[string]time.Time{}
	maps.Copy(expiries, named)
	for _, n := range nodes {
		for _, c := range n.Certificates {
			expiries["the certificate of "+n.Node] = c.NotAfter
		}
	}
	for _, a := range agents {
		expiries["the certificate of agent "+a.GetAgent()+" of region "+a.GetRegion()] = time.Unix(a.GetExpiresS(), 0).UTC()
	}
	var problems []string
	for _, name := range slices.Sorted(maps.Keys(expiries)) {
		switch expiry := expiries[name]; {
		case expiry.Before(now):
			problems = append(problems, name+" expired on "+expiry.Format(time.DateOnly))
		case expiry.Before(now.Add(callercerts.RenewBefore)):
			problems = append(problems, name+" expires on "+expiry.Format(time.DateOnly))
		}
	}
	return result("certificates", show.Plural(len(expiries), "certificate"), problems,
		"Renew it: quoratectl certs issue ROLE/NAME --force")
}
