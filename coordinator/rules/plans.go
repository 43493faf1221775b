package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Plan is one of the budgets that share a counter. It is for quorate's own use.
type Plan struct {
	// Rule is the id of its rule, which identifies the plan across edits.
	Rule  string
	Limit *Limit
	// Wildcard says that the plan has several names, like pro-*. A new rule can take some of its customers.
	Wildcard bool
}

// Plans returns the plans of each counter, by its class. byKey has those of the accounts for which a temporary limit
// changes a plan. It is for quorate's own use.
func (s *Set) Plans() (byClass map[string][]Plan, byKey map[quota.Key][]Plan) {
	if s == nil || len(s.budgets.plans) == 0 {
		return nil, nil
	}
	byClass = map[string][]Plan{}
	for class, sharing := range s.budgets.plans {
		for _, r := range sharing {
			i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.class == class })
			wildcard := slices.ContainsFunc(r.node.path(), func(n *node) bool { return n.open() && n.share })
			byClass[class] = append(byClass[class], Plan{Rule: r.ID, Limit: &r.Limits[i], Wildcard: wildcard})
		}
	}
	byKey = map[quota.Key][]Plan{}
	for _, r := range s.Single() {
		for _, l := range r.budgetLimits() {
			if l.Counter == "" || !l.temporary {
				continue
			}
			_, customer := s.formerClass(quota.Key(appendLimit([]byte(r.Only), l.Name)))
			k := Budget{Rule: r, Limit: l}.keyFor(customer)
			if byKey[k] == nil {
				byKey[k] = slices.Clone(byClass[l.class])
			}
			i := slices.IndexFunc(byKey[k], func(p Plan) bool { return p.Rule == r.ID })
			byKey[k][i].Limit = l
		}
	}
	return byClass, byKey
}
