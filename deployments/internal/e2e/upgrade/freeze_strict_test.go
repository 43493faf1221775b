//go:build upgrade

package upgrade

import (
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file has the part of the story that needs cluster version 12, of release 0.9.0. At that version, the edits and
// erasures of the other parts also leave a journal, retired keys, and tombstones with their domain.

// frozenStrictLimits continues frozenTeams.
const frozenStrictLimits = `  - {key: refilled, rate_limit: *slow}
  - {key: paged, rate_limit: {unit: hour, requests_per_unit: 1, quota: {burst: 30}}}
`

// resetARule gives a rate limit a new generation, under which a customer then uses something.
func (s *story) resetARule(t *testing.T) {
	t.Helper()
	const who = "refilled=ann"
	operate(t, quoratev1.NewResetsClient(s.conn).ResetRule, &quoratev1.ResetRuleRequest{
		Domain: "shop", Rule: "shop/refilled", Reason: "a wrong limit",
	})
	s.awaitRegions(t)
	s.spend(t, "us", who, 3)
}

// chargeRemotely sends requests that the standing share of us cannot hold, so that eu or the pool pays for them.
func (s *story) chargeRemotely(t *testing.T, name string) {
	t.Helper()
	who := "paged=" + name
	s.left[who] = 30
	s.spend(t, "us", who, 2, 12, 3)
}
