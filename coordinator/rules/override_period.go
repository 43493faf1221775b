package rules

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Times multiplies the override's period by n, like `unit_multiplier`. 0 is treated as 1. It returns an ErrOverride if
// the result exceeds MaxPeriod.
func (o Override) Times(n uint32) (Override, error) {
	if o.IsZero() || n <= 1 {
		return o, nil
	}
	if maxMultiplier := quota.MicrosOf(MaxPeriod) / o.per; quota.Micros(n) > maxMultiplier {
		return Override{}, fmt.Errorf(
			"%w: unit_multiplier %d: use at most %d, because a period cannot exceed 10 years", ErrOverride, n, maxMultiplier)
	}
	return Override{o.requests, o.per * quota.Micros(n)}, nil
}

// Check returns an ErrOverride if the cluster version does not support the override.
func (o Override) Check(cluster quota.ClusterVersion) error {
	if overridesHaveMultipliers(cluster) || o.IsZero() || o.unit() != UnitUnknown {
		return nil
	}
	return fmt.Errorf("%w: %s: a period of several units needs cluster version %d; use a single unit, "+
		"or run `quoratectl cluster upgrade`", ErrOverride, o, quota.CustomerVersion)
}

// units expresses the period in the longest unit that divides it. Keys store only the length, so the result must not
// depend on how the period was written. It returns UnitUnknown for an invalid period.
func (o Override) units() (unit Unit, multiplier uint32) {
	if o.per <= 0 || o.per > quota.MicrosOf(MaxPeriod) {
		return UnitUnknown, 0
	}
	longest := time.Duration(0)
	for u, length := range unitLengths {
		if length > longest && o.per.Duration()%length == 0 {
			unit = Unit(u)
			multiplier = uint32(o.per.Duration() / length)
			longest = length
		}
	}
	return unit, multiplier
}
