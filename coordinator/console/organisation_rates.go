package console

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxPlans is for how many rules with rates the page asks what they give a customer.
const maxPlans = 12

// rate is a limit below a day that counts a customer, or that would if their requests named its plan.
type rate struct {
	// keys has those of the limit's keys that the customer lacks, like the plan.
	keys  customer
	terms string
	// own is true if the number is the customer's and not the rule's.
	own bool
	// activity is nil if the leader knows no request of the last two minutes.
	activity *quoratev1.KeyActivity
}

func (r rate) isSeen() bool { return r.own || r.activity != nil }

// rank puts rates with requests first, and then those that the customer has bought.
func (r rate) rank() int {
	switch {
	case r.activity != nil:
		return 0
	case r.own:
		return 1
	}
	return 2
}

func (r rate) row() row {
	out := row{Text: cmp.Or(r.keys.String(), "All requests"), Terms: r.terms, Figures: []figure{}}
	if k := r.activity; k != nil {
		out.Used = new(round(k.GetUsed()))
		out.Figures = []figure{
			{Name: "Used now", Value: percent(k.GetUsed())}, {Name: "Denied in a minute", Value: number(k.GetDenied())},
		}
	}
	return out
}

// ratesOf returns the rates of a customer. Only their requests say which plan they have, so it has those of each plan.
// Rates with a further key, like those of API keys, are known only from recent requests.
// The leader looks for those among the keys that have the text find.
func (s *Server) ratesOf(ctx context.Context, set *rules.Set, owner customer, find string) ([]rate, error) {
	recent, err := s.recentRates(ctx, owner, find)
	if err != nil {
		return nil, err
	}
	plans := plansOf(set, owner)
	explained, err := askEach(plans, func(plan customer) (*quoratev1.ExplainResponse, error) {
		q := &quoratev1.ExplainRequest{Domain: owner.domain, Entries: plan.entries()}
		return ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, q)
	})
	if err != nil {
		return nil, err
	}

	var all []rate
	for i, plan := range plans {
		for _, l := range explained[i].GetLimits() {
			one, ok := explainedRate(set, l)
			if !ok {
				continue
			}
			one.keys = owner.beyond(plan.keys)
			one.activity, recent = takeActivity(recent, plan, l.GetLimitName())
			all = append(all, one)
		}
	}
	for _, r := range recent {
		k := r.activity
		terms := every(float64(k.GetRequestsPerUnit()), periodOf(k.GetUnit(), k.GetMultiplier()))
		all = append(all, rate{keys: owner.beyond(r.keys), terms: terms, activity: k})
	}
	slices.SortStableFunc(all, func(a, b rate) int { return cmp.Compare(a.rank(), b.rank()) })
	return all, nil
}

// plansOf returns the descriptors with a rate that consist of the owner's keys and of fixed values.
func plansOf(set *rules.Set, owner customer) (all []customer) {
	for _, rule := range set.Rules() {
		hasRate := slices.ContainsFunc(rule.Limits, func(l rules.Limit) bool { return !l.IsBudget() })
		if rule.Domain != owner.domain || !hasRate {
			continue
		}
		plan, ok := descriptorFor(rule, owner)
		isNew := !slices.ContainsFunc(all, func(other customer) bool { return other.query() == plan.query() })
		if ok && isNew && len(all) < maxPlans {
			all = append(all, plan)
		}
	}
	return all
}

// descriptorFor fills the path of a rule with the owner's values. It fails if a value is missing, or one is left over.
func descriptorFor(rule *rules.Rule, owner customer) (customer, bool) {
	out := customer{domain: owner.domain, keys: map[string]string{}}
	for _, e := range rule.Path() {
		value, has := owner.keys[e.Key]
		switch {
		case has && isFixed(e) && value != e.Value:
			return customer{}, false
		case has:
			out.keys[e.Key] = value
		case isFixed(e):
			out.keys[e.Key] = e.Value
		default:
			return customer{}, false
		}
	}
	return out, len(out.beyond(owner.keys).keys) == 0
}

// explainedRate words a limit of Explain. It fails for one that is no rate.
func explainedRate(set *rules.Set, l *quoratev1.ExplainedLimit) (rate, bool) {
	i := slices.IndexFunc(set.Rules(), func(rule *rules.Rule) bool { return rule.ID == l.GetRule() })
	if i < 0 || l.GetBudget() != nil {
		return rate{}, false
	}
	limits := set.Rules()[i].Limits
	i = slices.IndexFunc(limits, func(limit rules.Limit) bool { return limit.Name == l.GetLimitName() })
	if i < 0 {
		return rate{}, false
	}
	limit := limits[i]
	period := periodOf(limit.Unit.String(), limit.Multiplier)
	out := rate{terms: every(float64(limit.RequestsPerUnit), period)}
	ofRule := out.terms
	for _, t := range l.GetTemporary() {
		if t.GetLimit() == "" || t.GetNoEffect() != "" { // a reset has no limit
			continue
		}
		out.own = true
		amount := every(float64(t.GetKeyLimit().GetRequests()), period)
		if t.GetUntilS() > 0 {
			out.terms = amount + " until " + clock(t.GetUntilS()) + ", instead of " + ofRule
			break
		}
		out.terms = "custom " + amount + ", instead of " + ofRule
	}
	return out, true
}

// recentRate is a rate that has had requests in the last two minutes.
type recentRate struct {
	keys     map[string]string
	limit    string
	activity *quoratev1.KeyActivity
}

// recentRates returns those whose keys include the owner's, sorted by their keys.
func (s *Server) recentRates(ctx context.Context, owner customer, find string) (all []recentRate, err error) {
	q := &quoratev1.ActivityRequest{Find: find, Sort: "asked", Limit: maxKeys}
	a, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Activity, q)
	if err != nil {
		return nil, err
	}
	for _, k := range a.GetKeys() {
		id, err := rules.DecodeKey(quota.Key(k.GetKey()))
		if err != nil || k.GetBudget() != nil || id.Domain != owner.domain {
			continue
		}
		keys := map[string]string{}
		for _, p := range id.Parts {
			keys[p.Key] = valueOf(p)
		}
		if includes(keys, owner.keys) {
			all = append(all, recentRate{keys, id.Limit, k})
		}
	}
	slices.SortFunc(all, func(a, b recentRate) int {
		return strings.Compare(string(a.activity.GetKey()), string(b.activity.GetKey()))
	})
	return all, nil
}

// takeActivity returns the activity of one limit of a plan, or nil, and the other rates.
func takeActivity(recent []recentRate, plan customer, limit string) (*quoratev1.KeyActivity, []recentRate) {
	for i, r := range recent {
		if r.limit == limit && len(r.keys) == len(plan.keys) && includes(r.keys, plan.keys) {
			return r.activity, slices.Delete(recent, i, i+1)
		}
	}
	return nil, recent
}

// valueOf returns the value of a part as a customer's keys have it.
func valueOf(p rules.Part) string {
	if p.Digest != "" {
		return p.Value + "=" + p.Digest
	}
	return p.Value
}

// includes reports whether all has each of some keys, with the same value.
func includes(all, some map[string]string) bool {
	for key, want := range some {
		if have, ok := all[key]; !ok || have != want {
			return false
		}
	}
	return true
}
