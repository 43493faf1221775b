package draw

import "github.com/quorate/quorate/coordinator/quota"

var (
	// FinalMeter adds a meter with `counts: final` to a company's plans.
	FinalMeter = add(Feature{
		Name: "a meter of final costs", Needs: all(Company), Since: quota.EnforcementVersion,
		When: func(w *World) bool { return w.source("final meter").IntN(3) > 0 },
	})
	// MeterEdits removes and adds `counts` while reservations are open. An older cluster always has it, because its
	// meter can get that key only after the upgrade.
	MeterEdits = add(Feature{
		Name: "edits of what a meter counts", Needs: all(FinalMeter),
		When: func(w *World) bool { return w.Has(OlderVersion) || w.source("meter edits").IntN(4) == 0 },
	})
	// FailingClients crash with open reservations, give up on settlements, and repeat others much later.
	FailingClients = add(Feature{Name: "clients that give up or crash", OneIn: 2, Needs: all(Company), Not: all(Calm)})
)

// These are always enabled for a company. They are features so that older saved scenarios replay unchanged.
var (
	// VolatileMarks lets a store that loses data lose the marks of settlements too.
	VolatileMarks = add(Feature{Name: "settlement marks that can be lost", Needs: all(Company)})
	// EarlySettlements lets a deferred settlement refund in memory, and be copied to the coordinators.
	EarlySettlements = add(Feature{Name: "early refunds and copies of settlements", Needs: all(Company)})
)
