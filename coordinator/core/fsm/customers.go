package fsm

import (
	"unique"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

// optional converts a number that may be missing.
func optional[B, A ~int64 | ~uint32](n *A) *B {
	if n == nil {
		return nil
	}
	converted := B(*n)
	return &converted
}

func fromAmendment(a *budget.Amendment) *ledgerv1.Amendment {
	if a == nil {
		return nil
	}
	return &ledgerv1.Amendment{AtUs: int64(a.At), Who: a.Who, Reason: a.Reason, Changes: each(a.Changes, func(c budget.Change) *ledgerv1.RecordChange {
		return &ledgerv1.RecordChange{
			Key: []byte(c.Key), Version: c.Version, Limit: optional[int64](c.Limit), Anchor: optional[uint32](c.Anchor),
			Id: c.ID, TopUp: int64(c.TopUp), Remove: c.Remove,
			AnchorTime: uint32(c.AnchorTime), Renewal: c.Renewal, Chosen: int64(c.Chosen),
			BroughtBalance: int64(c.Brought.Balance), BroughtUsed: int64(c.Brought.Used), Revises: c.Revises,
			ImportsPlan: c.ImportsPlan, Plan: uint64(c.Plan), OwnAnchor: c.OwnAnchor, MovesLonger: c.MovesLonger,
		}
	})}
}

func toAmendment(m *ledgerv1.Amendment) *budget.Amendment {
	if m == nil {
		return nil
	}
	return &budget.Amendment{At: quota.Micros(m.GetAtUs()), Who: m.GetWho(), Reason: m.GetReason(), Changes: each(m.GetChanges(), func(c *ledgerv1.RecordChange) budget.Change {
		return budget.Change{
			Key: quota.Key(c.GetKey()), Version: c.Version, Limit: optional[quota.Tokens](c.Limit), Anchor: optional[rules.Date](c.Anchor),
			ID: c.GetId(), TopUp: quota.Tokens(c.GetTopUp()), Remove: c.GetRemove(),
			AnchorTime: rules.TimeOfDay(c.GetAnchorTime()), Renewal: c.GetRenewal(), Chosen: quota.Tokens(c.GetChosen()),
			Brought: budget.Brought{Balance: quota.Tokens(c.GetBroughtBalance()), Used: quota.Tokens(c.GetBroughtUsed())},
			Revises: c.GetRevises(), ImportsPlan: c.GetImportsPlan(), Plan: rules.PlanID(c.GetPlan()),
			OwnAnchor: c.GetOwnAnchor(), MovesLonger: c.GetMovesLonger(),
		}
	})}
}

func fromCustomer(c *budget.Customer) *ledgerv1.Customer {
	if c == nil {
		return nil
	}
	m := &ledgerv1.Customer{
		Balance: int64(c.Balance), Paid: int64(c.Paid), Waived: int64(c.Waived),
		Told: c.NotifiedPercent, ToldOf: int64(c.NotifiedLimit), Closed: each(c.Closed, fromPeriod),
		Corrections: each(c.Corrections, fromCorrection), FormerTopUps: each(c.Former, fromTopUp),
		Funding: c.Funding, Round: c.Round, Refused: c.Refused,
		Waiting: each(c.Waiting, fromPending), Unplaced: int64(c.Unplaced), Missing: each(c.Missing, fromPending),
		Late: each(c.Late, fromLateUsage), Payments: each(c.Payments, fromPending), PlanImported: c.PlanImported,
		Doubtful: int64(c.Doubtful),
	}
	if r := c.Record; r != nil {
		m.Record = &ledgerv1.CustomerRecord{
			Version: r.Version, Limit: int64(r.Limit), Anchor: uint32(r.Anchor), Funded: int64(r.Funded), Edits: each(r.Edits, fromRecordEdit),
			TopUps: each(r.TopUps, fromTopUp), AnchorTime: uint32(r.AnchorTime), Shared: fromSharedDates(r.Shared),
		}
	}
	return m
}

func toCustomer(m *ledgerv1.Customer) *budget.Customer {
	if m == nil {
		return nil
	}
	c := &budget.Customer{
		Balance: quota.Tokens(m.GetBalance()), Paid: quota.Tokens(m.GetPaid()), Waived: quota.Tokens(m.GetWaived()),
		NotifiedPercent: m.GetTold(), NotifiedLimit: quota.Tokens(m.GetToldOf()), Closed: each(m.GetClosed(), toPeriod),
		Corrections: each(m.GetCorrections(), toCorrection), Former: each(m.GetFormerTopUps(), toTopUp),
		Funding: m.GetFunding(), Round: m.GetRound(), Refused: m.GetRefused(),
		Waiting: each(m.GetWaiting(), toPending), Unplaced: quota.Tokens(m.GetUnplaced()),
		Missing: each(m.GetMissing(), toPending), Late: each(m.GetLate(), toLateUsage),
		Payments: each(m.GetPayments(), toPending), PlanImported: m.GetPlanImported(),
		Doubtful: quota.Tokens(m.GetDoubtful()),
	}
	if r := m.GetRecord(); r != nil {
		c.Record = &budget.Record{
			Version: r.GetVersion(), Limit: quota.Tokens(r.GetLimit()), Anchor: rules.Date(r.GetAnchor()), Funded: quota.Tokens(r.GetFunded()),
			Edits:  each(r.GetEdits(), toRecordEdit),
			TopUps: each(r.GetTopUps(), toTopUp), AnchorTime: rules.TimeOfDay(r.GetAnchorTime()),
			Shared: toSharedDates(r.GetShared()),
		}
	}
	return c
}

func fromLateUsage(u budget.LateUsage) *ledgerv1.LateUsage {
	return &ledgerv1.LateUsage{InUs: int64(u.In), OfUs: int64(u.Of), Tokens: int64(u.Tokens), Limit: int64(u.Limit)}
}

func toLateUsage(m *ledgerv1.LateUsage) budget.LateUsage {
	return budget.LateUsage{
		In: quota.Micros(m.GetInUs()), Of: quota.Micros(m.GetOfUs()), Tokens: quota.Tokens(m.GetTokens()),
		Limit: quota.Tokens(m.GetLimit()),
	}
}

func fromRecordEdit(e budget.Edit) *ledgerv1.RecordEdit {
	return &ledgerv1.RecordEdit{
		AtUs: int64(e.At), Who: e.Who, Reason: e.Reason, Limit: int64(e.Limit), Anchor: uint32(e.Anchor),
		Id: e.ID, TopUp: int64(e.TopUp), AnchorTime: uint32(e.AnchorTime), Renewal: e.Renewal, Plan: e.Plan,
	}
}

// toRecordEdit lets the records of one import share their texts again.
func toRecordEdit(m *ledgerv1.RecordEdit) budget.Edit {
	return budget.Edit{
		At: quota.Micros(m.GetAtUs()), Who: unique.Make(m.GetWho()).Value(), Reason: unique.Make(m.GetReason()).Value(),
		Limit: quota.Tokens(m.GetLimit()), Anchor: rules.Date(m.GetAnchor()), ID: m.GetId(), TopUp: quota.Tokens(m.GetTopUp()),
		AnchorTime: rules.TimeOfDay(m.GetAnchorTime()), Renewal: m.GetRenewal(), Plan: unique.Make(m.GetPlan()).Value(),
	}
}

func fromPeriod(p budget.Period) *ledgerv1.Period {
	m := &ledgerv1.Period{
		StartUs: int64(p.Start), EndUs: int64(p.End),
		Limit: int64(p.Limit), Charged: int64(p.Charged), Paid: int64(p.Paid), Shortened: p.Shortened,
		Unplaced: int64(p.Unplaced), LatestUs: int64(p.Latest), Overdrawn: int64(p.Overdrawn), Imported: int64(p.Imported),
		ChargedCarry: p.ChargedCarry, PaidCarry: p.PaidCarry, ClosedAs: []byte(p.ClosedAs), LimitName: p.LimitName,
		HasStatement: p.HasStatement, Plan: p.Plan, Included: int64(p.Included), Entitlement: int64(p.Entitlement),
		OveragePlan: p.OveragePlan,
	}
	if p.HasBalance {
		m.ClosingBalance = new(int64(p.Balance))
	}
	return m
}

func toPeriod(m *ledgerv1.Period) budget.Period {
	return budget.Period{
		Window: rules.Window{Start: quota.Micros(m.GetStartUs()), End: quota.Micros(m.GetEndUs())},
		Limit:  quota.Tokens(m.GetLimit()), Charged: quota.Tokens(m.GetCharged()), Paid: quota.Tokens(m.GetPaid()),
		Shortened: m.GetShortened(), Unplaced: quota.Tokens(m.GetUnplaced()),
		Latest: quota.Micros(m.GetLatestUs()), Overdrawn: quota.Tokens(m.GetOverdrawn()),
		Imported: quota.Tokens(m.GetImported()), ChargedCarry: m.GetChargedCarry(), PaidCarry: m.GetPaidCarry(),
		Balance: quota.Tokens(m.GetClosingBalance()), HasBalance: m != nil && m.ClosingBalance != nil,
		ClosedAs: budget.FormerKey(m.GetClosedAs()), HasStatement: m.GetHasStatement(), Plan: m.GetPlan(),
		Included: quota.Tokens(m.GetIncluded()), Entitlement: quota.Tokens(m.GetEntitlement()),
		LimitName: m.GetLimitName(), OveragePlan: m.GetOveragePlan(),
	}
}

func fromAbsence(x budget.Absence) *ledgerv1.Absence {
	return &ledgerv1.Absence{AtUs: int64(x.At), Region: x.Region, UntilUs: int64(x.Until), Dropped: x.Dropped}
}

func toAbsence(m *ledgerv1.Absence) budget.Absence {
	return budget.Absence{
		At: quota.Micros(m.GetAtUs()), Region: m.GetRegion(), Until: quota.Micros(m.GetUntilUs()), Dropped: m.GetDropped(),
	}
}

func fromEvent(e budget.Event) *ledgerv1.Event {
	return &ledgerv1.Event{
		Id: e.ID, Key: []byte(e.Key), Percent: e.Percent, Period: fromPeriod(e.Period), Balance: int64(e.Balance),
		Occasion: e.Occasion, Needed: int64(e.Needed), Meter: e.IsMeter,
		Corrected: int64(e.Corrected), CorrectedToBalance: int64(e.CorrectedToBalance),
	}
}

func toEvent(m *ledgerv1.Event) budget.Event {
	return budget.Event{
		ID: m.GetId(), Key: quota.Key(m.GetKey()), Percent: m.GetPercent(), Period: toPeriod(m.GetPeriod()),
		Balance: quota.Tokens(m.GetBalance()), Occasion: m.GetOccasion(), Needed: quota.Tokens(m.GetNeeded()),
		Corrected: quota.Tokens(m.GetCorrected()), CorrectedToBalance: quota.Tokens(m.GetCorrectedToBalance()),
		IsMeter: m.GetMeter(),
	}
}

func fromTopUp(t budget.TopUp) *ledgerv1.TopUp {
	return &ledgerv1.TopUp{Id: t.ID, Tokens: int64(t.Tokens), Missing: int64(t.Missing), Terms: t.Terms}
}

func toTopUp(m *ledgerv1.TopUp) budget.TopUp {
	return budget.TopUp{
		ID: m.GetId(), Tokens: quota.Tokens(m.GetTokens()), Missing: quota.Tokens(m.GetMissing()), Terms: m.GetTerms(),
	}
}

func fromPending(p budget.Pending) *ledgerv1.Pending {
	return &ledgerv1.Pending{MadeUs: int64(p.Made), Tokens: int64(p.Tokens), UntilUs: int64(p.Until)}
}

func toPending(m *ledgerv1.Pending) budget.Pending {
	return budget.Pending{
		Made: quota.Micros(m.GetMadeUs()), Tokens: quota.Tokens(m.GetTokens()), Until: quota.Micros(m.GetUntilUs()),
	}
}

func fromCorrection(x budget.Correction) *ledgerv1.Correction {
	return &ledgerv1.Correction{
		OfStartUs: int64(x.Of.Start), OfEndUs: int64(x.Of.End), InUs: int64(x.In),
		Refunded: int64(x.Refunded), ToBalance: int64(x.ToBalance),
	}
}

func toCorrection(m *ledgerv1.Correction) budget.Correction {
	return budget.Correction{
		Of:       rules.Window{Start: quota.Micros(m.GetOfStartUs()), End: quota.Micros(m.GetOfEndUs())},
		In:       quota.Micros(m.GetInUs()),
		Refunded: quota.Tokens(m.GetRefunded()), ToBalance: quota.Tokens(m.GetToBalance()),
	}
}

func fromMove(m rules.Move) *ledgerv1.Move {
	return &ledgerv1.Move{From: []byte(m.From), To: []byte(m.To)}
}

func toMove(m *ledgerv1.Move) rules.Move {
	return rules.Move{From: string(m.GetFrom()), To: string(m.GetTo())}
}
