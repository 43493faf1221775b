package doctor

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/identity/callercerts"
)

// callerExpiries returns the expiry of the certificates that the callers of all coordinators and agents use.
func callerExpiries(f Facts) map[string]time.Time {
	seen := slices.Clone(f.Regions.GetCallers())
	for _, n := range f.Status.Nodes {
		seen = append(seen, n.Access.GetCallers()...)
	}
	expiries := map[string]time.Time{}
	for name, c := range callercerts.InUse(seen, f.Now) {
		expiries["the certificate of the caller "+name] = time.Unix(c.GetExpiresS(), 0).UTC()
	}
	return expiries
}
