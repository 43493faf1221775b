package rules

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Times returns the override for a period that is n times as long, like `unit_multiplier`. 0 counts as 1. The error is
// ErrOverride if the period is longer than MaxPeriod.
func (o Override) Times(n uint32) (Override, error) {
	if o.IsZero() || n <= 1 {
		return o, nil
	}
	if most := quota.MicrosOf(MaxPeriod) / o.per; quota.Micros(n) > most {
		return Override{},
			fmt.Errorf("%w: unit_multiplier %d: use at most %d, because a period cannot exceed 10 years", ErrOverride, n, most)
	}
	return Override{o.requests, o.per * quota.Micros(n)}, nil
}

// Check returns an ErrOverride if a cluster of this version cannot count the override.
func (o Override) Check(cluster quota.ClusterVersion) error {
	if overridesHaveMultipliers(cluster) || o.IsZero() || o.unit() != UnitUnknown {
		return nil
	}
	return fmt.Errorf("%w: %s: a period of several units needs cluster version %d; use a single unit, "+
		"or run `quoratectl cluster upgrade`", ErrOverride, o, quota.CustomerVersion)
}

// units returns the period in the longest unit that divides it. Keys have only its length, so it must not depend on how it was
// written. It is UnitUnknown if no override has such a period.
func (o Override) units() (unit Unit, multiplier uint32) {
	if o.per <= 0 || o.per > quota.MicrosOf(MaxPeriod) {
		return UnitUnknown, 0
	}
	longest := time.Duration(0)
	for u, length := range unitLengths {
		if length > longest && o.per.Duration()%length == 0 {
			unit, multiplier, longest = Unit(u), uint32(o.per.Duration()/length), length
		}
	}
	return unit, multiplier
}
