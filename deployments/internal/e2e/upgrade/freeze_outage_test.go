//go:build upgrade

package upgrade

import (
	"testing"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file has the part of the story that needs cluster version 13, of release 0.11.0. At that version, the imports of
// the other parts also leave their usage in the period.

// frozenOverrides is a document of its own, because override_replaces holds for a whole document.
const frozenOverrides = `domain: saas
override_replaces: all
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 10, quota: {on_store_failure: bounded}}}
`

// frozenPlans continues frozenStrictLimits.
const frozenPlans = `  - key: tier
    value: free
    descriptors:
      - {key: org, rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, counter: calls}}}
  - key: tier
    value: pro
    descriptors:
      - {key: org, rate_limit: {unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window, counter: calls}}}
`

// importAPlan imports a customer with their usage, and with a plan that no request has named.
func (s *story) importAPlan(t *testing.T, name string) {
	t.Helper()
	row := &quoratev1.CustomerRow{Keys: map[string]string{"tier": "pro", "org": name}, Used: proto.Float64(250)}
	operate(t, quoratev1.NewCustomersClient(s.conn).ImportCustomers, &quoratev1.ImportCustomersRequest{
		Domain: "shop", Rows: []*quoratev1.CustomerRow{row}, Reason: "from another system",
	})
}
