package doctor

import (
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkTLS finds coordinators that others than this machine can reach without TLS.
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
	return result("TLS", "off, on this machine only", problems, "Enable mTLS: quoratectl certs init")
}

// soon is how long before its end a certificate should be renewed, as in the alerts.
const soon = 14 * 24 * time.Hour

// checkExpiry is checkCertificates with other advice if the CA expires, because no certificate outlives its CA.
func checkExpiry(f Facts) check {
	c := checkCertificates(f.Now, f.Expiry, f.Status.Nodes, f.Regions.GetCertificates())
	if end, ok := f.Expiry[f.CAFile]; ok && end.Before(f.Now.Add(soon)) {
		c.Advice = "Replace the CA, beginning with quoratectl certs init --dir next: " +
			"see docs/security.md#certificate-rotation"
	}
	return c
}

// checkCertificates checks those in files of this machine, and those that nodes and agents have shown.
func checkCertificates(
	now time.Time, files map[string]time.Time, nodes []health.Node, agents []*quoratev1.AgentCertificate,
) check {
	ends := map[string]time.Time{}
	maps.Copy(ends, files)
	for _, n := range nodes {
		for _, c := range n.Certificates {
			ends["the certificate of "+n.Node] = c.NotAfter
		}
	}
	for _, a := range agents {
		ends["the certificate of agent "+a.GetAgent()+" of region "+a.GetRegion()] = time.Unix(a.GetExpiresS(), 0).UTC()
	}
	var problems []string
	for _, name := range slices.Sorted(maps.Keys(ends)) {
		if ends[name].Before(now.Add(soon)) {
			problems = append(problems, name+" expires on "+ends[name].Format(time.DateOnly))
		}
	}
	return result("certificates", show.Plural(len(ends), "certificate"), problems,
		"Renew it: quoratectl certs issue ROLE/NAME --force")
}
