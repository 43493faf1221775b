//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"testing"
)

// This file has the part of the story that needs cluster version 10, of release 0.7.0.

// frozenFleet continues frozenResilience.
const frozenFleet = `  - key: guest
    rate_limit:
      unit: minute
      requests_per_unit: 1
      quota: {enforcement: local_first, ban: {after: 3s, within: 1m, for: 72h, denials_per_second: 2}}
`

// frozenPartitions is the query of the Redis Cluster's URL.
const frozenPartitions = "?partitions=12"

// loggedPayer stays far below a local-first budget, so that their checks go to the charge log.
func (s *story) loggedPayer(t *testing.T) {
	t.Helper()
	s.pay(t, "eu", "subscriber=logged", 3)
	s.pay(t, "us", "subscriber=logged", 4)
}

// reserveAndCancel makes a reservation and refunds all of it. Both writes get a write ID.
func (s *story) reserveAndCancel(t *testing.T, region string) {
	t.Helper()
	settlement := fmt.Sprintf(`{"reservation": %q, "actual": 0}`, s.reserve(t, region, "subscriber=ann", 5))
	s.call(t, region, "/v1/settle", settlement, http.StatusOK)
}
