//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// This file has the part of the story that needs cluster version 11, of release 0.8.0.

// frozenTeams continues frozenFleet.
const frozenTeams = `  - {key: billed, rate_limit: {unit: month, quota: {meter: true, counts: final}}}
  - {key: streamed, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: after}}}
  - {key: tenant, rate_limit: {unit: hour, requests_per_unit: 1000}}
`

// reservationsPerChunk is enough reservations for their write IDs to fill a chunk in Redis.
const reservationsPerChunk = 60

// finalCosts settles a reservation below its estimate, and reports a late cost.
func (s *story) finalCosts(t *testing.T, name string) {
	t.Helper()
	reservation := s.reserve(t, "eu", "billed="+name, 400)
	s.call(t, "eu", "/v1/settle?actual=70&reservation="+reservation, "", http.StatusOK)
	s.account("billed=" + name).left = 0
	harness.Await(t, "the meter has the final cost", func() error {
		if have := s.customer(t, "billed="+name).GetUsed(); have != 70 {
			return fmt.Errorf("it has %v", have)
		}
		return nil
	})
	s.pay(t, "us", "streamed="+name, 25)
}

// addAndRemoveAnOverride leaves the ledger with the history of a strict rule that is gone.
func (s *story) addAndRemoveAnOverride(t *testing.T) {
	t.Helper()
	const override = `  - {key: tenant, value: "a*", rate_limit: {unit: hour, requests_per_unit: 3000}}` + "\n"
	for _, more := range []string{s.more + override, s.more} {
		s.more = more
		s.applyRules(t)
		s.awaitRegions(t)
	}
}
