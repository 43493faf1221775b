package allowance

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// OtherPlans says how much of a store's entry was used under other plans than the entry's own, or under a higher limit.
// Say a customer uses 3,000 under a plan of 50,000, and then 1 under a plan of 1,000. Their entry has 3,001 and the
// small plan, so their balance would pay 2,001. With the 3,000 in here it is reported as two entries, and the larger
// plan includes them. Usage under a lower limit of the same plan needs no such record.
//
// It is sorted by limit and plan, its amounts are positive, and it is never modified. budget_plans.lua mirrors it. It
// is for quorate's own use.
type OtherPlans []PlanUsage

// PlanUsage is the part of an entry that was used under one plan and limit. Its fields are as in Entry.
type PlanUsage struct {
	Chosen quota.Tokens
	Plan   rules.PlanID
	Net    quota.Tokens
	// Latest is kept only with a Plan.
	Latest quota.Micros
}

func (u PlanUsage) compare(other PlanUsage) int {
	return cmp.Or(cmp.Compare(u.Chosen, other.Chosen), cmp.Compare(u.Plan, other.Plan))
}

// maxOtherPlans bounds OtherPlans. Beyond it, the smallest limit joins the next one, which favours the customer.
const maxOtherPlans = 3

// After returns the other plans after an amount is added to the entry before. after has the entry's plan from then on.
func (p OtherPlans) After(before, added, after usage.Entry) OtherPlans {
	if added.HasPlanOf(before) || !before.NamesPlan() && len(p) == 0 {
		return p
	}
	before.Net = max(0, before.Net)
	for _, u := range p {
		before.Net = max(0, before.Net-u.Net)
	}
	next := slices.Clone(p).with(before).with(added)
	next = slices.DeleteFunc(next, func(u PlanUsage) bool {
		isOwnPlan := u.Plan == after.Plan || u.Plan == 0
		return u.Net <= 0 || isOwnPlan && u.Chosen <= after.Chosen
	})
	if len(next) > maxOtherPlans {
		next[1].Net = usage.Add(next[1].Net, next[0].Net)
		next = next[1:]
	}
	return next
}

// with adds an entry to the usage under its plan, in place.
func (p OtherPlans) with(e usage.Entry) OtherPlans {
	u := PlanUsage{Chosen: e.Chosen, Plan: e.Plan}
	i, has := slices.BinarySearchFunc(p, u, PlanUsage.compare)
	if !has {
		p = slices.Insert(p, i, u)
	}
	p[i].Net = usage.Add(p[i].Net, e.Net)
	if e.Plan != 0 {
		p[i].Latest = max(p[i].Latest, e.Latest)
	}
	return p
}

// AppendSplit appends an entry to a batch as one entry for each plan. Its own comes last, and so chooses the account's.
func (p OtherPlans) AppendSplit(batch []usage.Entry, e usage.Entry) []usage.Entry {
	if !e.IsDated() {
		return append(batch, e)
	}
	for _, u := range slices.Backward(p) {
		part := e
		part.Chosen = u.Chosen
		part.Plan = u.Plan
		if u.Plan != 0 {
			part.Latest = u.Latest
		}
		part.Net = min(u.Net, e.Net) // a refund may have named another plan than its charge
		if part.Net > 0 {
			batch = append(batch, part)
			e.Net -= part.Net
		}
	}
	return append(batch, e)
}

// trackPlans returns the other plans of a line's entry after an amount is added. Each becomes an entry of the batch, so
// it takes slots like one, and a full line tracks no further ones.
func (es *Entries) trackPlans(old entry, added usage.Entry, next entry) OtherPlans {
	if !added.IsDated() || old.Made == 0 {
		return old.others
	}
	others := old.others.After(old.named(added.Key), added, next.named(added.Key))
	growth := len(others) - len(old.others)
	if growth > 0 && es.Slots >= usage.MaxOpenKnown {
		return old.others
	}
	es.Slots += growth * slotsOf(added.Key)
	return others
}
