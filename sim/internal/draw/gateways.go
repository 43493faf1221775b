package draw

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// Gateways adds a gateway that speaks Envoy's protocol, and rules of its own with each setting of `costs`. Unless it
// has QuotaModes or ProbesFirst, it states each cost before the work.
var Gateways = add(Feature{Name: "gateways", OneIn: 2, Needs: all(Budgets)})

// What a gateway sends, and what its rules say.
var (
	// QuotaModes sends CHECK before the work, and CONSUME after it.
	QuotaModes = add(Feature{Name: "gateways that send CHECK and CONSUME", OneIn: 3, Needs: all(Gateways)})
	// ProbesFirst sends a check that costs 0 before the work, and the cost after it.
	ProbesFirst = add(Feature{
		Name: "gateways that send probes and late costs", OneIn: 2, Needs: all(Gateways), Not: all(QuotaModes),
	})
	Dialect     = add(Feature{Name: "gateways in the envoyproxy dialect", OneIn: 2, Needs: all(Gateways)})
	QuotaGroups = add(Feature{Name: "gateways with quota groups", OneIn: 2, Needs: all(Gateways)})
	// UngroupedQuotas sets `quota_groups: false`, so that each rule of GroupRoute is an alternative of its own.
	UngroupedQuotas = add(Feature{
		Name: "gateways whose quota groups are turned off", OneIn: 3, Needs: all(QuotaGroups), Not: all(OlderVersion),
	})
	// ShadowFallback adds ShadowRoute.
	ShadowFallback = add(Feature{Name: "gateways with a fallback in shadow mode", OneIn: 2, Needs: all(QuotaGroups)})
)

// LimitKind says what a rule of the gateway counts with.
type LimitKind string

// The kinds.
const (
	BudgetLimit LimitKind = "budget"
	MeterLimit  LimitKind = "meter"
	RateLimit   LimitKind = "rate"
)

// Costs is a rule's setting `costs`.
type Costs string

// The settings.
const (
	CostsUnset  Costs = "unset"
	CostsBefore Costs = "before"
	CostsAfter  Costs = "after"
)

// GatewayLimit is what one rule of the gateway declares. Checkers read it here, and not from the parsed rules.
type GatewayLimit struct {
	Kind  LimitKind
	Costs Costs
	// Backend names the quota group of a rule in quota_mode, and is empty for any other rule.
	Backend string
	// IsShared says that the rule counts all customers of a model together.
	IsShared bool
	// IsShadow says that the rule is in shadow mode.
	IsShadow bool
	// Size is a budget's limit, as a multiple of Budget.Requests.
	Size int
}

// Route is the limits that one call of the gateway can count against. They have the same Costs.
type Route []GatewayLimit

// PlainRoutes have no rule in quota_mode.
var PlainRoutes = []Route{plainRoute(CostsUnset), plainRoute(CostsBefore), plainRoute(CostsAfter)}

func plainRoute(costs Costs) Route {
	return Route{
		{Kind: BudgetLimit, Costs: costs, Size: 1},
		{Kind: MeterLimit, Costs: costs},
		{Kind: RateLimit, Costs: costs},
	}
}

// GroupRoute has the two alternatives of QuotaGroups. The first member of each is a budget.
var GroupRoute = Route{
	{Kind: BudgetLimit, Costs: CostsUnset, Backend: "east", Size: 3, IsShared: true},
	{Kind: BudgetLimit, Costs: CostsUnset, Backend: "east", Size: 1},
	{Kind: MeterLimit, Costs: CostsUnset, Backend: "east"},
	{Kind: BudgetLimit, Costs: CostsUnset, Backend: "west", Size: 2},
	{Kind: RateLimit, Costs: CostsUnset, Backend: "west"},
}

// ShadowRoute falls back from a member of GroupRoute to a backend whose only rule is in shadow mode.
var ShadowRoute = Route{
	GroupRoute[1], {Kind: BudgetLimit, Costs: CostsUnset, Backend: "trial", Size: 1, IsShadow: true},
}

// Entries returns the limit's descriptor for a customer who calls a model.
func (l GatewayLimit) Entries(customer, model string) (entries []rules.Entry) {
	if l.Backend != "" {
		entries = []rules.Entry{{Key: "backend_name", Value: l.Backend}, {Key: "model_name_override", Value: model}}
	}
	if l.IsShared {
		return entries
	}
	return append(entries, rules.Entry{Key: l.key(), Value: customer})
}

func (l GatewayLimit) key() string { return fmt.Sprintf("%s_%s", l.Kind, l.Costs) }

// Gateway describes the rules of Gateways. It is zero in a world without them.
type Gateway struct {
	// RateLimit is the YAML of its rate limits, up to the last key of `quota`.
	RateLimit         string
	Dialect, Groups   bool
	Ungrouped, Shadow bool
}

func (w *World) drawGateway(r *rand.Rand) Gateway {
	if !w.Has(Gateways) {
		return Gateway{}
	}
	limit := OneOf(r,
		"unit: second, requests_per_unit: 20, quota: {burst: 60",
		"unit: minute, requests_per_unit: 200, quota: {algorithm: "+tokenBucket,
		"unit: minute, requests_per_unit: 200, quota: {algorithm: "+slidingWindow,
		"unit: minute, requests_per_unit: 200, quota: {algorithm: "+fixedWindow)
	return Gateway{
		RateLimit: limit, Dialect: w.Has(Dialect), Groups: w.Has(QuotaGroups),
		Ungrouped: w.Has(UngroupedQuotas), Shadow: w.Has(ShadowFallback),
	}
}

// gatewayRules returns the descriptors of Gateways.
func (b Budget) gatewayRules() (lines []string) {
	if b.Gateway == (Gateway{}) {
		return nil
	}
	for _, route := range PlainRoutes {
		for _, l := range route {
			lines = append(lines, fmt.Sprintf("{key: %s, %s}", l.key(), b.gatewayRule(l)))
		}
	}
	if b.Gateway.Groups {
		lines = append(lines, b.quotaGroup(GroupRoute, "east"), b.quotaGroup(GroupRoute, "west"))
	}
	if b.Gateway.Shadow {
		lines = append(lines, b.quotaGroup(ShadowRoute, "trial"))
	}
	return lines
}

// quotaGroup returns the descriptor of a backend, with the rules that a route has for it.
func (b Budget) quotaGroup(route Route, backend string) string {
	var shared string
	var perCustomer []string
	for _, l := range route {
		switch {
		case l.Backend != backend:
		case l.IsShared:
			shared = b.gatewayRule(l) + ", "
		default:
			perCustomer = append(perCustomer, fmt.Sprintf("{key: %s, %s}", l.key(), b.gatewayRule(l)))
		}
	}
	return fmt.Sprintf("{key: backend_name, value: %s, descriptors: [{key: model_name_override, %sdescriptors: [%s]}]}",
		backend, shared, strings.Join(perCustomer, ", "))
}

// gatewayRule returns the keys of a limit's rule, apart from those that it matches by.
func (b Budget) gatewayRule(l GatewayLimit) (rule string) {
	var costs string
	if l.Costs != CostsUnset {
		costs = ", costs: " + string(l.Costs)
	}
	switch l.Kind {
	case BudgetLimit:
		rule = b.limit(l.Size*b.Requests, costs)
	case MeterLimit:
		rule = fmt.Sprintf("rate_limit: {unit: %s, quota: {meter: true%s}}", b.Unit, costs)
	case RateLimit:
		rule = fmt.Sprintf("rate_limit: {%s%s}}", b.Gateway.RateLimit, costs)
	}
	if l.Backend != "" {
		rule += ", quota_mode: true"
	}
	if l.IsShadow {
		rule += ", shadow_mode: true"
	}
	if b.Gateway.Dialect {
		rule += ", dialect: envoyproxy"
	}
	return rule
}
