package fsm

import (
	"unique"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromStatement(s budget.Statement) *ledgerv1.Statement {
	if s.IsZero() {
		return nil
	}
	return &ledgerv1.Statement{
		Newest: fromPlan(s.Newest), Largest: fromPlan(s.Largest), Tiers: each(s.Tiers, fromTier),
		Plans: each(s.Plans, fromPlanUse), Forgiven: int64(s.Forgiven), Taken: int64(s.Taken),
		Replaced: int64(s.Replaced), ReplacedAtUs: int64(s.ReplacedAt),
		Change: fromPlanChange(s.Change), Outlasting: each(s.Outlasting, fromOutlasting),
	}
}

func toStatement(m *ledgerv1.Statement) budget.Statement {
	return budget.Statement{
		Newest: toPlan(m.GetNewest()), Largest: toPlan(m.GetLargest()), Tiers: each(m.GetTiers(), toTier),
		Plans:    each(m.GetPlans(), toPlanUse),
		Forgiven: quota.Tokens(m.GetForgiven()), Taken: quota.Tokens(m.GetTaken()),
		Replaced: quota.Tokens(m.GetReplaced()), ReplacedAt: quota.Micros(m.GetReplacedAtUs()),
		Change: toPlanChange(m.GetChange()), Outlasting: each(m.GetOutlasting(), toOutlasting),
	}
}

func fromPlan(p *budget.Plan) *ledgerv1.Plan {
	if p == nil {
		return nil
	}
	return &ledgerv1.Plan{
		Id: uint64(p.ID), Name: p.Name, Size: int64(p.Size), Limit: int64(p.Limit), ServesOverage: p.ServesOverage,
	}
}

// toPlan lets the accounts of one plan share its name again.
func toPlan(m *ledgerv1.Plan) *budget.Plan {
	if m == nil {
		return nil
	}
	return &budget.Plan{
		ID: rules.PlanID(m.GetId()), Name: unique.Make(m.GetName()).Value(),
		Size: quota.Tokens(m.GetSize()), Limit: quota.Tokens(m.GetLimit()), ServesOverage: m.GetServesOverage(),
	}
}

func fromPlanUse(u budget.PlanUse) *ledgerv1.PlanUse {
	return &ledgerv1.PlanUse{Plan: fromPlan(u.Plan), Used: int64(u.Used), Early: int64(u.Early), LastUs: int64(u.Last)}
}

func toPlanUse(m *ledgerv1.PlanUse) budget.PlanUse {
	return budget.PlanUse{
		Plan: toPlan(m.GetPlan()), Used: quota.Tokens(m.GetUsed()), Early: quota.Tokens(m.GetEarly()),
		Last: quota.Micros(m.GetLastUs()),
	}
}

func fromPlanChange(c *budget.PlanChange) *ledgerv1.PlanChange {
	if c == nil {
		return nil
	}
	return &ledgerv1.PlanChange{Previous: uint64(c.Previous), AtUs: int64(c.At), CommandedAtUs: int64(c.CommandedAt)}
}

func toPlanChange(m *ledgerv1.PlanChange) *budget.PlanChange {
	if m == nil {
		return nil
	}
	return &budget.PlanChange{
		Previous: rules.PlanID(m.GetPrevious()), At: quota.Micros(m.GetAtUs()),
		CommandedAt: quota.Micros(m.GetCommandedAtUs()),
	}
}

func fromOutlasting(o budget.Outlasting) *ledgerv1.Outlasting {
	return &ledgerv1.Outlasting{Plan: fromPlan(o.Plan), Tokens: int64(o.Tokens)}
}

func toOutlasting(m *ledgerv1.Outlasting) budget.Outlasting {
	return budget.Outlasting{Plan: toPlan(m.GetPlan()), Tokens: quota.Tokens(m.GetTokens())}
}

func fromTier(t budget.Tier) *ledgerv1.Tier {
	return &ledgerv1.Tier{Limit: int64(t.Limit), Used: int64(t.Used)}
}

func toTier(m *ledgerv1.Tier) budget.Tier {
	return budget.Tier{Limit: quota.Tokens(m.GetLimit()), Used: quota.Tokens(m.GetUsed())}
}

func fromHold(h budget.Hold) *ledgerv1.Hold {
	return &ledgerv1.Hold{FromUs: int64(h.From), UntilUs: int64(h.Until), Tokens: int64(h.Tokens), Region: h.Region}
}

func toHold(m *ledgerv1.Hold) budget.Hold {
	return budget.Hold{
		From: quota.Micros(m.GetFromUs()), Until: quota.Micros(m.GetUntilUs()), Tokens: quota.Tokens(m.GetTokens()),
		Region: m.GetRegion(),
	}
}
