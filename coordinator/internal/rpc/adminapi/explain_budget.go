package adminapi

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// explainBudget fills in a budget's usage, and each region's allowance.
func explainBudget(v rpc.View, m *quoratev1.ExplainedLimit, b billing.Budget, fresh billing.Freshness) {
	u := b.Usage(billingView(v))
	if u.Counted == nil { // the rules changed concurrently
		return
	}
	m.Budget = billing.BudgetUsage(b.Rule, u)
	m.Away = fresh.MissingRegions(billingView(v))
	m.HoldsAwait = v.Budgets.HoldsAwait(v.Now, v.Ledger.Books(), u.Key)
	m.Rule = cmp.Or(m.GetBudget().GetRule(), u.Counted.Class())
	m.LimitName = m.GetBudget().GetLimitName()
	m.Algorithm = m.GetBudget().GetAlgorithm()
	if u.Counted.IsLocalFirstBudget() {
		m.Enforcement = u.Counted.Enforcement.String()
	}
	left := m.GetBudget().GetLeftMicrotokens()
	m.LeftMicrotokens = &left
	m.AccountOpen = u.Used > 0 || u.Customer.Record != nil

	capacity := u.Counted.Capacity
	capacity.Burst = u.Limit
	if (u.Counted.Chosen() || u.HasOwnLimit()) && u.Counted.LongestWindow() == 0 {
		capacity.Rate.Tokens = u.Limit
	}
	id, _ := rules.DecodeBudgetKey(u.Key) // a key that matches a rule always decodes
	m.Account = &quoratev1.Account{
		Key: m.GetBudget().GetKey(), Domain: billing.Escaped(id.Domain), Descriptor_: m.GetBudget().GetDescriptor_(),
		Limit: protoconv.FromCapacity(capacity), Pool: protoconv.FromCapacity(capacity),
	}
	for _, limit := range limitsOf(v.Ledger.Current(), b.Single) {
		m.Temporary = append(m.Temporary, temporaryLimit(v.Ledger, limit))
		m.Account.LimitUntilS = max(m.Account.LimitUntilS, limit.Until)
	}

	free := u.Left()
	for _, r := range v.Ledger.Regions() {
		allowance, held := v.Ledger.Books().Allowance(r.Name, u.Key)
		free -= held
		share := protoconv.FromCapacity(quota.Capacity{Rate: quota.Rate{Per: capacity.Rate.Per}, Burst: allowance})
		m.Account.Holders = append(m.Account.Holders, &quoratev1.LeaseHolder{Region: r.Name, HoldsLease: true, Lease: share})

		d := &quoratev1.RegionDemand{Region: r.Name, AllowanceMicrotokens: int64(allowance), LevelMicrotokens: int64(allowance), ReportedUs: -1}
		if ago, _ := v.Budgets.Heard(v.Now, r.Name); ago < v.Now {
			d.ReportedUs = int64(ago)
		}
		d.AdmittedPerS, d.DeniedPerS, _ = v.Activity.Rates(v.Now, u.Key, r.Name) // incomplete for a newly tracked key
		d.ArrivalsPerS = d.GetAdmittedPerS() + d.GetDeniedPerS()
		d.Reason = budgetOutage(v, u.Counted, r.Name, m.GetAway())
		m.Demand = append(m.Demand, d)
	}
	m.Account.PoolLevelMicrotokens = int64(max(0, free))
}

// budgetOutage is outageOf for a budget. It returns "" if the region has no outage that concerns the budget.
func budgetOutage(v rpc.View, l *rules.Limit, region string, away []*quoratev1.AwayRegion) string {
	isAway := slices.ContainsFunc(away, func(a *quoratev1.AwayRegion) bool { return a.GetRegion() == region })
	if !isAway || l.NeverDenies() {
		return ""
	}
	c := contactOf(v.Term.Contacts(v.Now), region)
	needsLeader := !l.IsLocalFirstBudget() || l.OnDisconnect == rules.OnDisconnectDeny
	if !c.StoreAway && !needsLeader {
		return ""
	}
	return outageOf(c)
}
