package rules

import (
	"hash/fnv"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Plan is one of the budgets that share a counter. It is for quorate's own use.
type Plan struct {
	// Rule is the id of its rule, which identifies the plan across edits.
	Rule  string
	Limit *Limit
	// Wildcard says that the plan has several names, like pro-*. A new rule can take some of its customers.
	Wildcard bool
	// Name is the fixed values of its rule, like pro.
	Name string
	// Size is the rule's own limit, which a temporary one does not change.
	Size quota.Tokens
	// ServesOverage says that it denies nothing, by `overage` or `shadow_mode`.
	ServesOverage bool
}

// PlanID is the digest of a plan's name, by which requests and accounts refer to it. 0 stands for no plan. Stored data
// depends on it. It is for quorate's own use.
type PlanID uint64

// MaxPlanID is the largest id. Redis's scripts hold it exactly.
const MaxPlanID = PlanID(quota.MaxTokens)

// PlanID returns the id of the plan that a budget with a counter is. It is 0 for other limits, and for meters.
func (l *Limit) PlanID() PlanID { return l.plan }

// planName returns the fixed values on the path of a rule.
func (r *Rule) planName() string {
	var values []string
	for _, n := range r.node.path() {
		if !n.identifiesCustomer() {
			values = append(values, n.value)
		}
	}
	return strings.ToValidUTF8(strings.Join(values, " "), "\uFFFD") // it is stored and exported as text
}

// newPlanID returns the id of a rule's plan of a counter. If one of the earlier plans has the same digest, as plan=pro
// and tier=pro do, the id of the rule takes the place of its name.
func (r *Rule) newPlanID(counter string, taken map[planOfCounter]bool) PlanID {
	id := planIDOf(r.planName())
	if taken[planOfCounter{counter, id}] {
		id = planIDOf(r.ID)
	}
	taken[planOfCounter{counter, id}] = true
	return id
}

type planOfCounter struct {
	class string
	id    PlanID
}

func planIDOf(name string) PlanID {
	h := fnv.New64a()
	_, _ = h.Write([]byte(name)) // it never fails
	return PlanID(h.Sum64())%MaxPlanID + 1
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
			l := &r.Limits[i]
			byClass[class] = append(byClass[class], Plan{
				Rule: r.ID, Limit: l, Wildcard: wildcard, Name: r.planName(), Size: l.Burst, ServesOverage: l.overage || r.Shadow,
			})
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
