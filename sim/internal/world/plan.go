package world

import "github.com/quorate/quorate/sim/internal/plan"

// The parts of a plan.
type (
	Plan       = plan.Plan
	Region     = plan.Region
	Key        = plan.Key
	Load       = plan.Load
	Event      = plan.Event
	Afterwards = plan.Afterwards
)
