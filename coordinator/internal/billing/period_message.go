package billing

import (
	"cmp"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Every period that leaves the coordinator takes the same path, so that all readers get the same values:
//
//	budget.Period ── setPeriod ──> BudgetUsage ── periodMessage ──> CustomerPeriod
//	                               exact, for quoratectl            in hits, for /v1/usage, customers and events

// setPeriod sets the fields of m that describe one of a customer's periods.
func setPeriod(m *quoratev1.BudgetUsage, p budget.Period, c *budget.Customer, absences budget.Absences) {
	setStatement(m, p)
	m.WindowStartUs = int64(p.Start)
	m.WindowEndUs = int64(p.End)
	m.LimitMicrotokens = int64(p.Limit)
	m.AwayAtStart = absences.At(p.Start)
	m.AwayAtEnd = absences.At(p.End)
	m.Shortened = p.Shortened
	m.UnplacedMicrotokens = int64(p.Unplaced)
	m.OverdrawnMicrotokens = int64(p.Overdrawn)
	m.ImportedMicrotokens = int64(p.Imported)
	if p.HasBalance {
		m.ClosingBalanceMicrotokens = new(int64(p.Balance))
	}
	for _, x := range c.CorrectionsIn(p) {
		m.Corrections = append(m.Corrections, &quoratev1.BudgetCorrection{
			WindowStartUs: int64(x.Of.Start), WindowEndUs: int64(x.Of.End),
			RefundedMicrotokens: int64(x.Refunded), ToBalanceMicrotokens: int64(x.ToBalance),
		})
	}
}

// setStatement sets the sums and the statement of a period.
func setStatement(m *quoratev1.BudgetUsage, p budget.Period) {
	m.ChargedMicrotokens = int64(p.Charged)
	m.ChargedCarry = p.ChargedCarry
	m.FromBalanceMicrotokens = int64(p.Paid)
	m.FromBalanceCarry = p.PaidCarry
	m.Plan = p.Plan
	m.OveragePlan = cmp.Or(p.OveragePlan, p.Plan)
	m.IncludedMicrotokens = nil
	if p.HasStatement {
		m.IncludedMicrotokens = new(int64(p.Included))
	}
}

// periodMessage returns the period of m in the units of the billing API.
func periodMessage(m *quoratev1.BudgetUsage) *quoratev1.CustomerPeriod {
	p := &quoratev1.CustomerPeriod{
		Start: periodBoundary(m.GetWindowStartUs()), End: periodBoundary(m.GetWindowEndUs()),
		Limit: hits(m.GetLimitMicrotokens()), Plan: m.GetPlan(), OveragePlan: m.GetOveragePlan(),
		Charged: protoconv.TotalCharged(m).Float(), FromBalance: protoconv.TotalFromBalance(m).Float(),
		AwayAtStart: m.GetAwayAtStart(), AwayAtEnd: m.GetAwayAtEnd(), Shortened: m.GetShortened(),
		Unplaced: hits(m.GetUnplacedMicrotokens()), Overdrawn: hits(m.GetOverdrawnMicrotokens()),
		Imported: hits(m.GetImportedMicrotokens()),
	}
	if overage, hasStatement := protoconv.TotalOverage(m); hasStatement {
		p.Included = new(hits(m.GetIncludedMicrotokens()))
		p.Overage = new(overage.Float())
	}
	if m.ClosingBalanceMicrotokens != nil {
		p.ClosingBalance = new(hits(m.GetClosingBalanceMicrotokens()))
	}
	for _, x := range m.GetCorrections() {
		p.Corrections = append(p.Corrections, &quoratev1.Correction{
			PeriodStart: periodBoundary(x.GetWindowStartUs()), PeriodEnd: periodBoundary(x.GetWindowEndUs()),
			Refunded: hits(x.GetRefundedMicrotokens()), ToBalance: hits(x.GetToBalanceMicrotokens()),
		})
	}
	return p
}

// customerPeriod converts a billing period to its API message.
func customerPeriod(p budget.Period, c *budget.Customer, absences budget.Absences) *quoratev1.CustomerPeriod {
	var exact quoratev1.BudgetUsage
	setPeriod(&exact, p, c, absences)
	return periodMessage(&exact)
}

// periodBoundary converts a Unix time to whole seconds, as quoratectl prints it. Billing systems identify a period by
// its start, so that must be the same wherever they read it.
func periodBoundary(unixMicros int64) *timestamppb.Timestamp {
	at := quota.Micros(unixMicros)
	return Timestamp(at - at%quota.Second)
}

// hits is requests for an amount in a message.
func hits(microtokens int64) float64 { return requests(quota.Tokens(microtokens)) }
