package budgetview

import (
	"cmp"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Statement says what to invoice for a period. With the part that the balance has paid, its amounts add up to the
// period's charges. Scripts depend on the JSON names.
type Statement struct {
	// Plan is the period's plan. It is empty without a counter.
	Plan string `json:"plan"`
	// Included and Overage are nil if the period has no statement.
	Included *show.Tokens `json:"included,omitempty"`
	Overage  *quota.Total `json:"overage,omitempty"`
	// OveragePlan is the plan whose price applies to Overage.
	OveragePlan string `json:"overage_plan"`
}

func statementOfUsage(m *quoratev1.BudgetUsage) Statement {
	overage, hasStatement := protoconv.TotalOverage(m)
	if !hasStatement {
		return Statement{}
	}
	overagePlan := cmp.Or(m.GetOveragePlan(), m.GetPlan()) // a leader of 0.14.0 sends none
	return Statement{m.GetPlan(), new(show.Tokens(m.GetIncludedMicrotokens())), &overage, overagePlan}
}

// statementOf converts the fields of a period or an event.
func statementOf(plan, overagePlan string, included, overage *float64) Statement {
	if included == nil || overage == nil {
		return Statement{}
	}
	return Statement{plan, new(fromRequests(*included)), new(quota.TotalOfFloat(*overage)), cmp.Or(overagePlan, plan)}
}

func (s Statement) hasOverage() bool { return s.Overage != nil && !s.Overage.IsZero() }

// underOtherPlan returns a text like " under scale" if the overage has the price of another plan than the period's.
func (s Statement) underOtherPlan() string {
	if s.OveragePlan == s.Plan {
		return ""
	}
	return " under " + s.OveragePlan
}

// summary returns a text like "plan pro, 100000 included, 7000 overage". It has the amounts only if there is overage.
func (s Statement) summary() string {
	var parts []string
	if s.Plan != "" {
		parts = append(parts, "plan "+s.Plan)
	}
	if s.hasOverage() {
		parts = append(parts, s.Included.String()+" included", s.Overage.String()+" overage"+s.underOtherPlan())
	}
	return strings.Join(parts, ", ")
}

// heldText describes the estimates of unsettled reservations, or returns "" if there are none.
func heldText(held show.Tokens) string {
	if held == 0 {
		return ""
	}
	return held.String() + " held for running calls or late usage"
}
