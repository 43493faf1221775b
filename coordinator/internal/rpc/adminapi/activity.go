package adminapi

import (
	"context"
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The default and the largest number of keys in one answer about activity.
const defaultKeys, maxKeys = 10, 200

// orders are the values of ActivityRequest.sort.
var orders = map[string]activity.Order{"": activity.Used, "used": activity.Used, "denied": activity.Denied, "asked": activity.Asked}

// Activity implements quoratev1.AdminServer.
func (a adminService) Activity(ctx context.Context, req *quoratev1.ActivityRequest) (*quoratev1.ActivityResponse, error) {
	by, ok := orders[req.GetSort()]
	if !ok {
		return nil, rpc.ToStatus(a.node,
			fmt.Errorf("%w: sort %q is not one of used, denied, asked", ledger.ErrInvalid, req.GetSort()))
	}
	limit := int(req.GetLimit())
	if limit <= 0 {
		limit = defaultKeys
	}
	caller, scoped := a.callers.ScopeOf(ctx)
	if scoped && len(req.GetKey()) > 0 {
		if err := rpc.CheckDomains(caller, rpc.DomainOfKey(req.GetKey())); err != nil {
			return nil, err
		}
	}
	v, err := a.node.Activity(activity.Question{
		Key: quota.Key(req.GetKey()), Order: by, Limit: min(limit, maxKeys), Find: req.GetFind(), Domain: caller.Scope,
	})
	if err != nil {
		return nil, rpc.ToStatus(a.node, err)
	}
	resp := &quoratev1.ActivityResponse{Second: v.Second}
	if resp.Leader, err = a.NodeStatus(ctx, nil); err != nil {
		return nil, err
	}
	if v.Chart != nil {
		resp.Chart = chartOf(v.Chart, v.KeyRegions[v.Chart.Key.Key])
	}
	if c := v.RuleChart; c != nil {
		resp.RuleChart = &quoratev1.RuleChart{Rule: c.ID, Regions: chartRegionsOf(c.Regions)}
	}
	for _, k := range v.Keys {
		resp.Keys = append(resp.Keys, keyActivityOf(k, v.KeyRegions[k.Key]))
	}
	for _, r := range v.Rules {
		resp.Rules = append(resp.Rules, &quoratev1.RuleTotal{
			Rule: r.ID, AdmittedPerS: r.AdmittedPerS, Denied: r.Denied, ShadowDenied: r.ShadowDenied,
		})
	}
	for _, r := range v.Regions {
		resp.Regions = append(resp.Regions, &quoratev1.RegionActivity{
			Region: r.Name, Joined: r.Joined, AwayUs: int64(r.Away), KeepsUs: int64(r.Keeps), HeardUs: int64(r.Heard),
			Agents: int64(r.Agents), Versions: r.Versions, AnswerUs: int64(r.Answer),
			AdmittedPerS: r.AdmittedPerS, DeniedPerS: r.DeniedPerS, Away: r.WasAway, ShadowDomains: r.ShadowDomains,
		})
	}
	return resp, nil
}

func chartOf(c *activity.Chart, busy []string) *quoratev1.Chart {
	return &quoratev1.Chart{
		Key: keyActivityOf(c.Key, busy), RatePerS: c.PerS, Burst: float64(c.Limit.Burst) / float64(quota.Token),
		Regions: chartRegionsOf(c.Regions),
	}
}

func chartRegionsOf(parts []activity.Part) (all []*quoratev1.ChartRegion) {
	for _, r := range parts {
		all = append(all, &quoratev1.ChartRegion{
			Region: r.Region, PartPerS: r.PartPerS, OwnPerS: r.OwnPerS, Admitted: r.Admitted, Denied: r.Denied,
			Allowance: r.Allowance,
		})
	}
	return all
}

func keyActivityOf(k activity.Key, regions []string) *quoratev1.KeyActivity {
	m := &quoratev1.KeyActivity{
		Key: []byte(k.Key), Domain: k.Domain, Descriptor_: k.Descriptor, Rule: k.Rule.ID, Name: nameOfLimit(k.Rule, k.Limit),
		RequestsPerUnit: k.Limit.RequestsPerUnit, Unit: k.Limit.Unit.String(), Multiplier: k.Limit.Multiplier,
		Used: k.Used, AskedPerS: k.AskedPerS, Denied: k.Denied, ShadowDenied: k.ShadowDenied, Shadow: isShadow(k),
		Algorithm: k.Limit.Algorithm.String(), Regions: regions,
	}
	if k.Limit.Enforcement != rules.EnforcementStrict {
		m.Enforcement = k.Limit.Enforcement.String()
	}
	if k.Budget == nil {
		return m
	}
	rule := k.Rule
	if counter := k.Limit.Counter; counter != "" { // the key does not say which of its rules the customer has
		rule, m.Rule, m.Name = nil, k.Limit.Class(), "counter "+billing.Escaped(counter)
	}
	m.Budget = billing.BudgetUsage(rule, *k.Budget)
	return m
}

// isShadow reports whether all denials of a key were admitted anyway. The Rule of a counter is any of its plans, and
// says nothing about this customer.
func isShadow(k activity.Key) bool {
	if k.Denied == 0 {
		return k.Rule.Shadow && k.Limit.Counter == ""
	}
	return k.ShadowDenied == k.Denied
}

// nameOfLimit returns the name in the document, "" if there is none.
func nameOfLimit(r *rules.Rule, l *rules.Limit) string {
	return strings.ToValidUTF8(r.Name+l.Name, "�") // a rule with several limits has no name itself
}
