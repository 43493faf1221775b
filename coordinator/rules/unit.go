package rules

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// unitOf returns the unit of the given length, or UnitUnknown.
func unitOf(length time.Duration) Unit { return Unit(max(0, slices.Index(unitLengths, length))) }

// unit parses a limit's unit. Aliases like minutes, min and 1d require a newer cluster version.
func (b *builder) unit(f field) (Unit, bool) {
	equalsValue := func(name string) bool { return strings.EqualFold(name, f.Value.Value) }
	if f.Exists() && f.Value.Kind == yaml.ScalarNode && !slices.ContainsFunc(unitsByLength, equalsValue) {
		switch length, err := typed.Period(f.Value.Value); {
		case err != nil || length < time.Second:
		case unitOf(length) == UnitUnknown:
			f.Problem("`unit` is %s, which is not a single unit; use a multiplier, like `unit: "+
				"minute` and `unit_multiplier: 5`", quoted(f.Value.Value))
			return UnitSecond, false
		default:
			b.since(quota.CustomerVersion, f)
			return unitOf(length), true
		}
	}
	i, ok := f.Word(unitsByLength, true)
	return Unit(slices.Index(unitNames, unitsByLength[i])), ok
}
