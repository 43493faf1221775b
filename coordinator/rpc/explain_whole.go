package rpc

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// explainWhole fills in a local_first or per_region limit. It is not divided among the regions, so the ledger has no
// account for it.
func explainWhole(v View, m *quoratev1.ExplainedLimit, l *rules.Limit, k quota.Key) {
	capacity := quoratev1.FromCapacity(l.Capacity)
	m.Enforcement = l.Enforcement.String()
	m.Account = nameOf(k)
	m.Account.Limit = capacity
	for _, r := range v.Ledger.Regions() {
		holder := &quoratev1.LeaseHolder{Region: r.Name, StandingShare: capacity, Lease: capacity}
		m.Account.Holders = append(m.Account.Holders, holder)
		m.Demand = append(m.Demand, &quoratev1.RegionDemand{Region: r.Name, ReportedUs: -1})
	}
}

// countLeftOfWhole is like countLeft for an undivided limit. A region learns of the others' usage only after a request
// of its own, so the lowest level is the most up to date.
func countLeftOfWhole(m *quoratev1.ExplainedLimit, k quota.Key, left map[string]map[quota.Key]quota.Tokens) {
	lowest := m.GetAccount().GetLimit().GetBurstMicrotokens()
	allKnown := true
	for _, d := range m.GetDemand() {
		level, known := left[d.GetRegion()][k]
		if !known {
			allKnown = false
			continue
		}
		lowest = min(lowest, int64(level))
		d.LevelMicrotokens = int64(level)
		d.ReportedUs = 0
	}
	if allKnown && m.GetEnforcement() == rules.EnforcementLocalFirst.String() {
		m.LeftMicrotokens = &lowest
	}
}
