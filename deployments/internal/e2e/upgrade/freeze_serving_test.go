//go:build upgrade

package upgrade

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// This file has the part of the story that needs cluster version 14, of release 0.12.0.

// frozenServing continues frozenPlans.
const frozenServing = `  - key: approved
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: bounded}}
`

// keepCounters restarts a server of each region with recent data. The regions' sessions then have a lineage, and the
// records of these customers are of an earlier incarnation. They stay within the standing shares, because the tokens of
// a lease would end with its session.
func (s *story) keepCounters(t *testing.T, servers map[string]*redistest.Server) {
	t.Helper()
	for region, server := range servers {
		for i := range 8 { // so that some are on this node of a cluster
			s.spend(t, region, fmt.Sprint("bucket=kept-", region, i), 2)
		}
		s.awaitBooks(t)
		before := s.incarnation(t, region)
		must(t, server.Save())
		must(t, server.Restart(true))
		harness.Await(t, "the region has a session of a new incarnation", func() error {
			if have := s.incarnation(t, region); have == "" || have == before {
				return fmt.Errorf("have %q", have)
			}
			return nil
		})
	}
	s.awaitRegions(t)
}

// incarnation returns that of a region's session, or "" if it has none.
func (s *story) incarnation(t *testing.T, region string) string {
	t.Helper()
	answer, err := s.admin().ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
	must(t, err)
	for _, r := range answer.GetRegions() {
		if r.GetName() == region {
			return r.GetIncarnation()
		}
	}
	return ""
}
