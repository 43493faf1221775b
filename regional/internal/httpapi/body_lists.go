package httpapi

import (
	"fmt"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// The fields hits, estimate, actual and override have one value for all descriptors, or a list with one for each.

// costs is such a field of numbers. The zero value is one that is absent.
type costs struct {
	values []uint64 // exactly one, unless it is a list
	isList bool
}

func oneCost(n uint64) costs { return costs{values: []uint64{n}} }

func (c costs) given() bool { return c.isList || len(c.values) > 0 }

// of returns the cost of descriptor i.
func (c costs) of(i int) uint64 {
	if c.isList {
		return c.values[i]
	}
	return c.values[0]
}

// differ reports whether two descriptors have different costs.
func (c costs) differ() bool { return slices.Min(c.values) != slices.Max(c.values) }

// isPriced reports whether some cost is not the one that every caller may ask for.
func (c costs) isPriced() bool {
	return slices.ContainsFunc(c.values, func(n uint64) bool { return n != 1 })
}

// check returns an error unless the field suits so many descriptors.
func (c costs) check(name string, descriptors int) error {
	if c.isList && len(c.values) != descriptors {
		return wrongLength(name, len(c.values), descriptors)
	}
	return nil
}

func wrongLength(name string, length, descriptors int) error {
	return fmt.Errorf("%w: %s is a list of %d, but descriptors is a list of %d: provide one per descriptor",
		ErrBadRequest, name, length, descriptors)
}

// elements returns those of a field, if it is a list.
func (o *object) elements(name string) (list []gjson.Result, isList bool) {
	if v := o.fields[name]; v.IsArray() {
		return v.Array(), true
	}
	return nil, false
}

// costs reads a field with a whole number, or with a list of those.
func (o *object) costs(name string) costs {
	list, isList := o.elements(name)
	if !isList {
		if n := o.number(name, enforce.MaxCost); n != nil {
			return oneCost(*n)
		}
		return costs{}
	}
	c := costs{isList: true}
	for i, v := range list {
		c.values = append(c.values, o.whole(fmt.Sprintf("%s[%d]", name, i), v, enforce.MaxCost))
	}
	return c
}

// overrides returns the override of each of so many descriptors. In a list, null stands for none.
func (o *object) overrides(descriptors int) []rules.Override {
	list, isList := o.elements("override")
	if !isList {
		return slices.Repeat([]rules.Override{o.override("override", o.fields["override"])}, descriptors)
	}
	all := make([]rules.Override, descriptors)
	if len(list) != descriptors {
		o.failWith(wrongLength("override", len(list), descriptors))
		return all
	}
	for i, v := range list {
		if v.Type != gjson.Null {
			all[i] = o.override(fmt.Sprintf("override[%d]", i), v)
		}
	}
	return all
}

// override reads one override, which is zero if it is absent.
func (o *object) override(where string, v gjson.Result) rules.Override {
	if !v.Exists() {
		return rules.Override{}
	}
	limit, err := rules.ParseOverride(o.text(where, v))
	if err != nil {
		o.fail("%s: %w", where, err)
	}
	return limit
}
