package rpc

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// explainBudget fills in a budget's usage, and each region's allowance.
func explainBudget(v View, m *quoratev1.ExplainedLimit, b billing.Budget, fresh billing.Freshness) {
	u := b.Usage(v.forBilling())
	if u.Counted == nil { // the rules changed concurrently
		return
	}
	m.Budget = billing.BudgetUsage(b.Rule, u)
	m.Away = fresh.Away(v.forBilling())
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
		Limit: quoratev1.FromCapacity(capacity), Pool: quoratev1.FromCapacity(capacity),
	}
	for _, limit := range limitsOf(v.Ledger.Current(), b.Single) {
		m.Temporary = append(m.Temporary, temporaryLimit(v.Ledger, limit))
		m.Account.LimitUntilS = max(m.Account.LimitUntilS, limit.Until)
	}

	free := u.Left()
	for _, r := range v.Ledger.Regions() {
		allowance, held := v.Ledger.Books().Allowance(r.Name, u.Key)
		free -= held
		share := quoratev1.FromCapacity(quota.Capacity{Rate: quota.Rate{Per: capacity.Rate.Per}, Burst: allowance})
		m.Account.Holders = append(m.Account.Holders, &quoratev1.LeaseHolder{Region: r.Name, HoldsLease: true, Lease: share})

		d := &quoratev1.RegionDemand{Region: r.Name, AllowanceMicrotokens: int64(allowance), LevelMicrotokens: int64(allowance), ReportedUs: -1}
		if ago, _ := v.Budgets.Heard(v.Now, r.Name); ago < v.Now {
			d.ReportedUs = int64(ago)
		}
		d.AdmittedPerS, d.DeniedPerS, _ = v.Activity.Rates(v.Now, u.Key, r.Name) // incomplete for a newly tracked key
		d.ArrivalsPerS = d.GetAdmittedPerS() + d.GetDeniedPerS()
		d.Reason = budgetReason(v, u, d, m.GetAway())
		m.Demand = append(m.Demand, d)
	}
	m.Account.PoolLevelMicrotokens = int64(max(0, free))
}

// budgetReason returns why a region currently denies requests for a budget, or "". For an unreachable region, it
// returns why it might.
func budgetReason(v View, u budget.Usage, d *quoratev1.RegionDemand, allAway []*quoratev1.AwayRegion) string {
	var denied quota.Tokens
	if d.GetDeniedPerS() > 0 {
		denied = v.Activity.LastDenied(u.Key, d.GetRegion())
	}
	needed := max(denied, u.Counted.Cost(quota.Token))
	away := slices.ContainsFunc(allAway, func(a *quoratev1.AwayRegion) bool { return a.GetRegion() == d.GetRegion() })
	switch {
	case billing.IsBan(u.Counted) || u.Limit == 0 && u.Left() == 0 && !u.Counted.Prepaid():
		return reasonZero
	case u.Left() < needed:
		return reasonExhausted
	case away && contactOf(v.Term.Contacts(v.Now), d.GetRegion()).StoreAway:
		return reasonStoreAway
	case u.Counted.IsLocalFirstBudget() && (!away || u.Counted.OnDisconnect != rules.OnDisconnectDeny):
		return "" // it needs neither an allowance nor the coordinators
	case away:
		return reasonUnreachable
	case int64(needed) > d.GetAllowanceMicrotokens() && needed > u.Left()-heldBy(v, allAway, u.Key):
		return reasonRegion
	case int64(denied) > d.GetAllowanceMicrotokens():
		return reasonLease
	}
	return ""
}

// heldBy returns the total allowance that the regions hold for a key.
func heldBy(v View, regions []*quoratev1.AwayRegion, k quota.Key) (sum quota.Tokens) {
	for _, r := range regions {
		_, held := v.Ledger.Books().Allowance(r.GetRegion(), k)
		sum += held
	}
	return sum
}
