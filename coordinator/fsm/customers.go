package fsm

import (
	"unique"

	"github.com/quorate/quorate/coordinator/budget"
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
		}
	})}
}

func fromCustomer(c *budget.Customer) *ledgerv1.Customer {
	if c == nil {
		return nil
	}
	m := &ledgerv1.Customer{
		Balance: int64(c.Balance), Paid: int64(c.Paid), Waived: int64(c.Waived), Told: c.Told, ToldOf: int64(c.ToldOf), Closed: each(c.Closed, fromPeriod),
	}
	if r := c.Record; r != nil {
		m.Record = &ledgerv1.CustomerRecord{
			Version: r.Version, Limit: int64(r.Limit), Anchor: uint32(r.Anchor), Funded: int64(r.Funded), Edits: each(r.Edits, fromRecordEdit),
			TopUps: each(r.TopUps, func(t budget.TopUp) *ledgerv1.TopUp { return &ledgerv1.TopUp{Id: t.ID, Tokens: int64(t.Tokens)} }),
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
		Told: m.GetTold(), ToldOf: quota.Tokens(m.GetToldOf()), Closed: each(m.GetClosed(), toPeriod),
	}
	if r := m.GetRecord(); r != nil {
		c.Record = &budget.Record{
			Version: r.GetVersion(), Limit: quota.Tokens(r.GetLimit()), Anchor: rules.Date(r.GetAnchor()), Funded: quota.Tokens(r.GetFunded()),
			Edits: each(r.GetEdits(), toRecordEdit),
			TopUps: each(r.GetTopUps(), func(t *ledgerv1.TopUp) budget.TopUp {
				return budget.TopUp{ID: t.GetId(), Tokens: quota.Tokens(t.GetTokens())}
			}),
		}
	}
	return c
}

func fromRecordEdit(e budget.Edit) *ledgerv1.RecordEdit {
	return &ledgerv1.RecordEdit{AtUs: int64(e.At), Who: e.Who, Reason: e.Reason, Limit: int64(e.Limit), Anchor: uint32(e.Anchor), Id: e.ID, TopUp: int64(e.TopUp)}
}

// toRecordEdit lets the records of one import share their texts again.
func toRecordEdit(m *ledgerv1.RecordEdit) budget.Edit {
	return budget.Edit{
		At: quota.Micros(m.GetAtUs()), Who: unique.Make(m.GetWho()).Value(), Reason: unique.Make(m.GetReason()).Value(),
		Limit: quota.Tokens(m.GetLimit()), Anchor: rules.Date(m.GetAnchor()), ID: m.GetId(), TopUp: quota.Tokens(m.GetTopUp()),
	}
}

func fromPeriod(p budget.Period) *ledgerv1.Period {
	return &ledgerv1.Period{StartUs: int64(p.Start), EndUs: int64(p.End), Limit: int64(p.Limit), Charged: int64(p.Charged), Paid: int64(p.Paid)}
}

func toPeriod(m *ledgerv1.Period) budget.Period {
	return budget.Period{
		Window: rules.Window{Start: quota.Micros(m.GetStartUs()), End: quota.Micros(m.GetEndUs())},
		Limit:  quota.Tokens(m.GetLimit()), Charged: quota.Tokens(m.GetCharged()), Paid: quota.Tokens(m.GetPaid()),
	}
}

func fromAbsence(x budget.Absence) *ledgerv1.Absence {
	return &ledgerv1.Absence{AtUs: int64(x.At), Region: x.Region}
}

func toAbsence(m *ledgerv1.Absence) budget.Absence {
	return budget.Absence{At: quota.Micros(m.GetAtUs()), Region: m.GetRegion()}
}

func fromEvent(e budget.Event) *ledgerv1.Event {
	return &ledgerv1.Event{Id: e.ID, Key: []byte(e.Key), Percent: e.Percent, Period: fromPeriod(e.Period), Balance: int64(e.Balance)}
}

func toEvent(m *ledgerv1.Event) budget.Event {
	return budget.Event{ID: m.GetId(), Key: quota.Key(m.GetKey()), Percent: m.GetPercent(), Period: toPeriod(m.GetPeriod()), Balance: quota.Tokens(m.GetBalance())}
}
