package fsm

import (
	"github.com/quorate/quorate/coordinator/quota"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

// fromGenerations returns nil if there are none, which keeps the stored form of entries and snapshots without them.
func fromGenerations(all quota.Generations) *ledgerv1.Generations {
	if all.IsZero() {
		return nil
	}
	m := &ledgerv1.Generations{Unused: all.Unused}
	for _, g := range all.Rates {
		m.Rates = append(m.Rates, &ledgerv1.Generation{Rule: g.Rule, Limit: g.Limit, Keys: g.Keys, Number: g.Number})
	}
	return m
}

func toGenerations(m *ledgerv1.Generations) quota.Generations {
	all := quota.Generations{Unused: m.GetUnused()}
	for _, g := range m.GetRates() {
		all.Rates = append(all.Rates,
			quota.Generation{Rule: g.GetRule(), Limit: g.GetLimit(), Keys: g.GetKeys(), Number: g.GetNumber()})
	}
	return all
}
