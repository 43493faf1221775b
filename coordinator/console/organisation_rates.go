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

// maxPlans caps how many rate limit rules are queried for one customer.
const maxPlans = 12

// rateLimit is a rate limit that applies to a customer, or would if their requests named its plan.
type rateLimit struct {
	// keyName is the name that the limit has in keys.
	keyName string
	// key is set if the leader has explained the limit.
	key quota.Key
	// keys holds the limit's keys beyond the customer's, such as the plan.
	keys  customer
	terms string
	// isCustom is set if the limit is specific to the customer, rather than the rule's.
	isCustom bool
	// activity is nil if the leader has seen no request in the last two minutes.
	activity *quoratev1.KeyActivity
}

func (r rateLimit) isSeen() bool { return r.isCustom || r.activity != nil }

// rank orders active rate limits first, and custom ones next.
func (r rateLimit) rank() int {
	switch {
	case r.activity != nil:
		return 0
	case r.isCustom:
		return 1
	}
	return 2
}

func (r rateLimit) row() row {
	out := row{Text: cmp.Or(r.keys.String(), "All requests"), Terms: r.terms, Figures: []figure{}}
	if k := r.activity; k != nil {
		out.Used = new(round(k.GetUsed()))
		out.Figures = []figure{
			{Name: "Used now", Value: percent(k.GetUsed())},
			{Name: "Denied hits in a minute", Value: number(k.GetDenied()) + shadowMark(k)},
		}
	}
	return out
}

// ratesOf returns a customer's rate limits. Only requests carry the plan, so it returns those of every plan. Limits
// with an additional key, such as an API key, are known only from recent requests, which the leader searches for keys
// that contain find.
func (s *Server) ratesOf(ctx context.Context, set *rules.Set, owner customer, find string) ([]rateLimit, error) {
	active, err := s.activeKeys(ctx, find)
	if err != nil {
		return nil, err
	}
	return s.explainRates(ctx, set, owner, recentRates(active, owner))
}

// explainRates returns the rate limits of each plan, and the other recent ones. Each plan costs a call to every region.
func (s *Server) explainRates(
	ctx context.Context, set *rules.Set, owner customer, recent []recentRate,
) ([]rateLimit, error) {
	plans := plansOf(set, owner)
	explained, err := askEach(plans, func(plan customer) (*quoratev1.ExplainResponse, error) {
		q := &quoratev1.ExplainRequest{Domain: owner.domain, Entries: plan.entries(), NoDryRun: true}
		return ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, q)
	})
	if err != nil {
		return nil, err
	}

	var all []rateLimit
	for i, plan := range plans {
		for _, l := range explained[i].GetLimits() {
			limit, ok := explainedRate(set, l)
			if !ok {
				continue
			}
			limit.keys = owner.extraKeys(plan.keys)
			limit.activity, recent = takeActivity(recent, plan, limit.keyName)
			all = append(all, limit)
		}
	}
	for _, r := range recent {
		k := r.activity
		terms := formatLimit(float64(k.GetRequestsPerUnit()), periodOf(k.GetUnit(), k.GetMultiplier()))
		all = append(all, rateLimit{keys: owner.extraKeys(r.keys), terms: terms, activity: k})
	}
	slices.SortStableFunc(all, func(a, b rateLimit) int { return cmp.Compare(a.rank(), b.rank()) })
	return all, nil
}

// plansOf returns the rate-limited descriptors that consist of the owner's keys plus fixed values.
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

// descriptorFor fills a rule's path with the owner's values. It returns false if a value is missing or left over.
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
	return out, len(out.extraKeys(owner.keys).keys) == 0
}

// explainedRate converts a limit from Explain. It returns false if it is not a rate limit.
func explainedRate(set *rules.Set, l *quoratev1.ExplainedLimit) (rateLimit, bool) {
	i := slices.IndexFunc(set.Rules(), func(rule *rules.Rule) bool { return rule.ID == l.GetRule() })
	if i < 0 || l.GetBudget() != nil {
		return rateLimit{}, false
	}
	limits := set.Rules()[i].Limits
	i = slices.IndexFunc(limits, func(limit rules.Limit) bool { return limit.Name == l.GetLimitName() })
	if i < 0 {
		return rateLimit{}, false
	}
	limit := limits[i]
	period := periodOf(limit.Unit.String(), limit.Multiplier)
	out := rateLimit{terms: formatLimit(float64(limit.RequestsPerUnit), period), keyName: limit.KeyName()}
	out.key = quota.Key(l.GetAccount().GetKey())
	ruleTerms := out.terms
	for _, t := range l.GetTemporary() {
		if t.GetLimit() == "" || t.GetNoEffect() != "" { // a reset has no limit
			continue
		}
		out.isCustom = true
		amount := formatLimit(float64(t.GetKeyLimit().GetRequests()), period)
		if t.GetUntilS() > 0 {
			out.terms = amount + " until " + clock(t.GetUntilS()) + ", instead of " + ruleTerms
			break
		}
		out.terms = "custom " + amount + ", instead of " + ruleTerms
	}
	return out, true
}

// recentRate is a rate limit with requests in the last two minutes.
type recentRate struct {
	keys     map[string]string
	limit    string
	activity *quoratev1.KeyActivity
}

// activeKeys returns the keys of all domains that have had requests recently, and contain a text.
func (s *Server) activeKeys(ctx context.Context, find string) ([]*quoratev1.KeyActivity, error) {
	q := &quoratev1.ActivityRequest{Find: find, Sort: "asked", Limit: maxKeys}
	a, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Activity, q)
	return a.GetKeys(), err
}

// recentRates returns the rate limits among active whose keys include the owner's, sorted by key.
func recentRates(active []*quoratev1.KeyActivity, owner customer) (all []recentRate) {
	for _, k := range active {
		id, err := rules.DecodeKey(quota.Key(k.GetKey()))
		if err != nil || k.GetBudget() != nil || isBlockedKey(k) || id.Domain != owner.domain {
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
	return all
}

// takeActivity removes one limit of a plan from recent. It returns its activity, or nil, and the remaining elements.
func takeActivity(recent []recentRate, plan customer, limit string) (*quoratev1.KeyActivity, []recentRate) {
	for i, r := range recent {
		if r.limit == limit && len(r.keys) == len(plan.keys) && includes(r.keys, plan.keys) {
			return r.activity, slices.Delete(recent, i, i+1)
		}
	}
	return nil, recent
}

// valueOf returns a part's value in the form used by customer.keys.
func valueOf(p rules.Part) string {
	if p.Digest != "" {
		return p.Value + "=" + p.Digest
	}
	return p.Value
}

// includes reports whether all contains every key of subset, with the same value.
func includes(all, subset map[string]string) bool {
	for key, want := range subset {
		if have, ok := all[key]; !ok || have != want {
			return false
		}
	}
	return true
}
