package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A period's statement divides its final costs into three parts:
//
//	Included  the smaller of Charged and the entitlement
//	Paid      the smaller of the rest and the credit, which is the balance plus what it has paid in this period
//	Overage   what remains, and is invoiced
//
// It is computed again after each change, from sums and maxima, so the order of the reports does not matter. A top-up
// pays for earlier excess of its period, and an upgrade returns what the balance has paid.
//
// The entitlement is the limit of the period's plan, or the custom limit. A higher limit that has ended adds at
// most what was used under it. Otherwise a mistyped billion would make the whole month free.

// Statement is what the statement of a running period is computed from, beside the period's sums.
type Statement struct {
	// Newest is the account's plan, or nil. It outlasts the period.
	Newest *Plan
	// Change is the last change of that plan, or nil. It also outlasts the period.
	Change *PlanChange
	// Outlasting has the costs of calls that have outlasted their plans, sorted by plan id (account_outlasting.go).
	Outlasting []Outlasting
	// Plans are those that the customer has had in the period, sorted by id.
	Plans []PlanUse
	// Largest takes the place of Plans before cluster version 16. It is the largest plan after the first hour, or nil.
	Largest *Plan
	// Replaced is the custom limit that was last lowered or removed, at ReplacedAt. It is 0 if a first one was set then.
	// Usage from before that time counts under it or the plan, however late it is reported. Both outlast the period.
	Replaced   quota.Tokens
	ReplacedAt quota.Micros
	// Tiers are sorted by limit.
	Tiers []Tier
	// Forgiven is what had been included when the limit last started again, and what merged usage has displaced since.
	Forgiven quota.Tokens
	// Taken is what has used up the limit since that start without being in the tiers, such as imported usage.
	Taken quota.Tokens
}

// Tier is the final costs that were made under one limit.
type Tier struct{ Limit, Used quota.Tokens }

const (
	// keptTiers bounds them. Beyond it, the smallest limit joins the next one, which favours the customer.
	keptTiers = 4
	// keepReplaced is how long a replaced limit survives further changes, for the reports of a partitioned region.
	keepReplaced = 24 * 3600 * quota.Second
)

// keepsStatements reports whether a period that begins now gets a statement.
func (newestVersion) keepsStatements() bool { return true }

// endPeriod drops what belongs to the running period.
func (s *Statement) endPeriod() {
	*s = Statement{Newest: s.Newest, Change: s.Change, Replaced: s.Replaced, ReplacedAt: s.ReplacedAt}
}

// noteUsage adds a part of an entry to the tier of the limit under which it was served.
func (a *account) noteUsage(t *accountContext, e usage.Entry, used quota.Tokens) {
	if a.period.HasStatement && used > 0 {
		a.statement.addToTier(a.sums, Tier{Limit: a.limitOfEntry(t, e), Used: used})
	}
}

// noteHeldLimit opens a tier for the limit of a hold whose cost will name none. It may end before the call does.
func (a *account) noteHeldLimit(t *accountContext, e usage.Entry) {
	if a.period.HasStatement && e.Net > 0 && a.inFixedWindows() && !a.limit.Chosen() {
		a.statement.addToTier(a.sums, Tier{Limit: a.limitOfEntry(t, e)})
	}
}

// limitOfEntry returns the limit under which an entry was served. In doubt, it is the higher one.
func (a *account) limitOfEntry(t *accountContext, e usage.Entry) quota.Tokens {
	s := &a.statement
	ofRule := e.Chosen
	if !e.NamesPlan() {
		ofRule = a.ruleLimit()
		if last := len(s.Tiers) - 1; last >= 0 && e.Made <= t.edited { // the edit may have lowered the rule
			ofRule = max(ofRule, s.Tiers[last].Limit)
		}
	}
	custom := a.customLimit()
	switch {
	case a.isPrepaid():
		return 0
	case s.ReplacedAt != 0 && e.Made <= s.ReplacedAt:
		return max(ofRule, custom, s.Replaced)
	case custom != usage.None:
		return custom
	}
	return ofRule
}

// customLimit is ownLimit, also for an account whose rule is gone.
func (a *account) customLimit() quota.Tokens {
	if r := a.customerOrZero().Record; r != nil {
		return r.Limit
	}
	return usage.None
}

// noteReplacedLimit is called before the custom limit becomes next, which may be None.
func (a *account) noteReplacedLimit(t *accountContext, next quota.Tokens) {
	s := &a.statement
	custom := a.customLimit()
	isRaised := custom != usage.None && next > custom
	if !a.period.HasStatement || next == custom || isRaised {
		return
	}
	if t.now-s.ReplacedAt > keepReplaced {
		s.Replaced = 0
	}
	s.Replaced = max(s.Replaced, custom)
	s.ReplacedAt = t.now
}

func (s *Statement) addToTier(sums sumRange, added Tier) {
	byLimit := func(x, y Tier) int { return cmp.Compare(x.Limit, y.Limit) }
	if i, has := slices.BinarySearchFunc(s.Tiers, added, byLimit); has {
		s.Tiers[i].Used = sums.add(s.Tiers[i].Used, added.Used)
	} else {
		s.Tiers = slices.Insert(s.Tiers, i, added)
	}
	if len(s.Tiers) > keptTiers {
		s.Tiers[1].Used = sums.add(s.Tiers[1].Used, s.Tiers[0].Used)
		s.Tiers = s.Tiers[1:]
	}
}

// ruleLimit returns the account's limit, as if it had no custom one.
func (a *account) ruleLimit() quota.Tokens {
	switch {
	case a.limit == nil:
		return a.period.Limit
	case a.hasPlan() && a.limit.Chosen():
		return a.chosen
	}
	return a.limit.Burst
}

// periodLimit returns the limit that covers the whole running period.
func (a *account) periodLimit() quota.Tokens {
	plan := a.periodPlan()
	switch {
	case a.isPrepaid():
		return 0
	case a.customLimit() != usage.None:
		return a.customLimit()
	case plan == nil, a.limit != nil && !a.limit.Chosen():
		return a.ruleLimit()
	case a.planID == 0: // the newest request has named only its limit
		return max(plan.Limit, a.chosen)
	}
	return plan.Limit
}

// entitlement returns how much of the running period's costs its own limits include.
func (a *account) entitlement() quota.Tokens {
	s := &a.statement
	amount := max(0, a.periodLimit()-s.Taken)
	for _, tier := range s.Tiers {
		amount = max(amount, min(tier.Limit-s.Taken, a.sums.add(amount, tier.Used)))
	}
	return a.sums.add(amount, s.Forgiven)
}

// highestEntitlement is entitlement, if each limit of the period had been used up. Late usage may have done that.
func (a *account) highestEntitlement() quota.Tokens {
	s := &a.statement
	highest := a.periodLimit()
	for _, tier := range s.Tiers {
		highest = max(highest, tier.Limit)
	}
	return a.sums.add(max(0, highest-s.Taken), s.Forgiven)
}

// includable is entitlement, with the late usage that earlier periods cover. What has outlasted its plan cannot use it.
func (a *account) includable() quota.Tokens {
	amount := a.sums.add(a.entitlement(), a.customerOrZero().coveredIn(a.sums, a.period.Start))
	if excess, _ := a.outlastingExcess(); excess > 0 {
		return max(0, min(amount, a.runningCharges()-excess))
	}
	return amount
}

// restate has the balance pay as much of the running period's excess as it can, and no more than there is. A prepaid
// budget needs none of that, because its balance pays everything.
func (a *account) restate() {
	if more := a.unpaid(); more != 0 {
		c := a.ensureCustomer()
		c.Balance = a.sums.add(c.Balance, -more)
		c.Paid = max(0, a.sums.add(c.Paid, more))
		a.used = max(0, a.sums.add(a.used, -more))
		newestVersion{}.addToPeriod(&a.period.Period, 0, more)
	}
}

// unpaid returns what restate takes from the balance. It is negative if the balance gets something back.
func (a *account) unpaid() quota.Tokens {
	p := &a.period
	balance := max(0, a.customerOrZero().Balance)
	if !p.HasStatement || a.isPrepaid() || balance == 0 && p.Paid == 0 {
		return 0
	}
	excess := p.TotalCharged().Sub(p.TotalPaid()).Add(-a.includable())
	return max(-p.Paid, min(a.sums.of(excess), balance))
}

// restated is restate for readers, who may come after an edit that has raised a limit without visiting its accounts.
// The result is read-only.
func (a *account) restated() *account {
	if a.unpaid() == 0 {
		return a
	}
	copied := *a
	copied.customer = a.customer.clone()
	copied.restate()
	return &copied
}

// withStatement completes a copy of the running period.
func (a *account) withStatement(t *accountContext, p Period) Period {
	if !p.HasStatement {
		return p
	}
	if plan := a.periodPlan(); plan != nil && !t.version.hasLargerUnnamedPlan(a, plan) {
		p.Plan = plan.Name
	}
	p.Entitlement = a.highestEntitlement()
	p.Included = max(0, min(a.sums.of(p.TotalCharged().Sub(p.TotalPaid())), a.includable()))
	p.OveragePlan = a.overagePlan(p)
	return p
}

// keepIncluded makes what the running period has included so far final, whatever becomes of its limit. That limit
// counts as used up by as much.
func (a *account) keepIncluded(t *accountContext) {
	if !a.period.HasStatement {
		return
	}
	a.restate()
	s := &a.statement
	own := a.includedByOwnLimits(t)
	s.Taken = a.sums.add(s.Taken, max(0, own-s.Forgiven))
	s.Forgiven = own
	s.Tiers = nil
}

// includedByOwnLimits returns what the running period includes, without the late usage that earlier periods cover.
func (a *account) includedByOwnLimits(t *accountContext) quota.Tokens {
	return max(0, a.runningPeriod(t).Included-a.customerOrZero().coveredIn(a.sums, a.period.Start))
}

// take notes usage that counts against the limit, but is billed elsewhere.
func (a *account) take(used quota.Tokens) {
	if a.period.HasStatement {
		a.statement.Taken = max(0, a.sums.add(a.statement.Taken, used))
	}
}

func (s *Statement) digest(h uint64) uint64 {
	h = s.Newest.digest(h, 0)
	h = s.Largest.digest(h, 1)
	h = s.Change.digest(h)
	for _, o := range s.Outlasting {
		h = digest("outlasting", int64(o.Plan.digest(h, 3)), int64(o.Tokens))
	}
	for _, use := range s.Plans {
		h = digest("plan", int64(use.Plan.digest(h, 2)), int64(use.Used), int64(use.Early), int64(use.Last))
	}
	for _, tier := range s.Tiers {
		h = mix(mix(h, int64(tier.Limit)), int64(tier.Used))
	}
	if s.Forgiven != 0 || s.Taken != 0 {
		h = digest("forgiven", int64(h), int64(s.Forgiven), int64(s.Taken))
	}
	if s.ReplacedAt != 0 {
		h = digest("replaced", int64(h), int64(s.Replaced), int64(s.ReplacedAt))
	}
	return h
}

// IsZero reports whether the statement has nothing to store.
func (s Statement) IsZero() bool {
	hasPlans := s.Newest != nil || s.Largest != nil || len(s.Plans) > 0 || s.Change != nil || len(s.Outlasting) > 0
	return !hasPlans && len(s.Tiers) == 0 && s.Forgiven == 0 && s.Taken == 0 && s.ReplacedAt == 0
}

func (s Statement) invalid() bool {
	isInvalid := func(tier Tier) bool { return isNoSum(0, tier.Limit, tier.Used) }
	if len(s.Tiers) > keptTiers || slices.ContainsFunc(s.Tiers, isInvalid) {
		return true
	}
	if slices.ContainsFunc(s.Plans, PlanUse.invalid) || slices.ContainsFunc(s.Outlasting, Outlasting.invalid) {
		return true
	}
	if s.Change.invalid() {
		return true
	}
	return s.Newest.invalid() || s.Largest.invalid() || isNoSum(0, s.Forgiven, s.Taken) || usage.IsOutside(0, s.Replaced)
}

func (s Statement) clone() Statement {
	s.Plans = slices.Clone(s.Plans)
	s.Outlasting = slices.Clone(s.Outlasting)
	s.Tiers = slices.Clone(s.Tiers)
	return s
}
