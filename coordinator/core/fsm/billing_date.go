package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromAnchor(a rules.Anchor) *ledgerv1.Anchor {
	return &ledgerv1.Anchor{Date: uint32(a.Date), Time: uint32(a.Time), Zone: a.Zone}
}

func toAnchor(m *ledgerv1.Anchor) rules.Anchor {
	return rules.Anchor{Date: rules.Date(m.GetDate()), Time: rules.TimeOfDay(m.GetTime()), Zone: m.GetZone()}
}

func fromSharedDates(d *budget.SharedDates) *ledgerv1.SharedDates {
	if d == nil {
		return nil
	}
	return &ledgerv1.SharedDates{Monthly: fromAnchor(d.Monthly), Longer: fromAnchor(d.Longer)}
}

func toSharedDates(m *ledgerv1.SharedDates) *budget.SharedDates {
	if m == nil {
		return nil
	}
	return &budget.SharedDates{Monthly: toAnchor(m.GetMonthly()), Longer: toAnchor(m.GetLonger())}
}
