package rpc

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// explainWhole completes an explained limit that each region has whole. The ledger knows nothing of it.
func explainWhole(v View, m *quoratev1.ExplainedLimit, l *rules.Limit, k quota.Key) {
	whole := quoratev1.FromCapacity(l.Capacity)
	m.Enforcement = l.Enforcement.String()
	m.Account = nameOf(k)
	m.Account.Limit = whole
	for _, r := range v.Ledger.Regions() {
		holder := &quoratev1.LeaseHolder{Region: r.Name, StandingShare: whole, Lease: whole}
		m.Account.Holders = append(m.Account.Holders, holder)
		m.Demand = append(m.Demand, &quoratev1.RegionDemand{Region: r.Name, ReportedUs: -1})
	}
}

// countLeftOfWhole is countLeft for such a limit. A region hears of the others only after a request of its own, so the
// one that has least knows most.
func countLeftOfWhole(m *quoratev1.ExplainedLimit, k quota.Key, left map[string]map[quota.Key]quota.Tokens) {
	burst := m.GetAccount().GetLimit().GetBurstMicrotokens()
	least, all := burst, true
	for _, d := range m.GetDemand() {
		level, known := left[d.GetRegion()][k]
		if !known {
			all = false
			continue
		}
		least = min(least, int64(level))
		d.LevelMicrotokens = int64(level)
		d.ReportedUs = 0
		switch {
		case burst == 0:
			d.Reason = reasonZero
		case level < quota.Token:
			d.Reason = reasonExhausted
		}
	}
	if all && m.GetEnforcement() == rules.EnforcementLocalFirst.String() {
		m.LeftMicrotokens = &least
	}
}
