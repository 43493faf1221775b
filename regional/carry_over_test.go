package regional

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/memory"
)

const yearlyBudgets = `
domain: api
descriptors:
  - {key: bucket, rate_limit: {unit: year, requests_per_unit: 300}}
  - {key: fixed, rate_limit: {unit: year, requests_per_unit: 300, quota: {algorithm: fixed_window}}}
  - {key: sliding, rate_limit: {unit: day, requests_per_unit: 300, quota: {algorithm: sliding_window_log}}}
`

func TestAssignmentsForBudgetsWaitUntilTheirRecordsAreMoved(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: yearlyBudgets + "  - {key: rate, rate_limit: {unit: hour, requests_per_unit: 9}}\n"}})
	if err != nil {
		t.Fatal(err)
	}
	ad := &lease.Adoption{Set: set}
	c := &carrier{store: memory.New(), adoption: func() *lease.Adoption { return ad }}
	asks := []bucket.ApplyAsk{{Assignment: quota.Assignment{Key: "api|bucket=ann"}}, {Assignment: quota.Assignment{Key: "api|rate=ann"}}}
	before := c.holdBack(asks)
	ad.Budgets = true
	during := c.holdBack(asks)
	c.done.Store(true)
	if after := c.holdBack(asks); len(before) != 2 || len(during) != 1 || during[0] != asks[1] || len(after) != 2 {
		t.Errorf("have %v before, %v during and %v after", before, during, after)
	}
}
