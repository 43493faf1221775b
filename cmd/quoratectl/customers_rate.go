package main

import (
	"io"
	"maps"

	"github.com/quorate/quorate/cmd/internal/output"
)

// hasNoBudget reports whether an own rate is all that the customer can have.
func (c customer) hasNoBudget() bool { return c.Per == "" && c.Version == 0 }

// rate returns the own rate, and the plan that it is for if the customer's keys do not name that.
func (c customer) rate() string {
	plan := maps.Clone(c.RateKeys)
	maps.DeleteFunc(plan, func(key, value string) bool { return c.Keys[key] == value })
	if len(plan) == 0 {
		return c.Rate
	}
	return c.Rate + " with " + keysText(plan)
}

// allKeys returns the keys that name both the record and the own rate.
func (c customer) allKeys() map[string]string {
	if len(c.RateKeys) > 0 {
		return c.RateKeys
	}
	return c.Keys
}

// left is empty for a customer whom no budget limits.
func (c customer) left() string {
	if c.Meter || c.hasNoBudget() {
		return ""
	}
	return c.Left.String()
}

// drawRate is draw for a customer without a budget.
func (d customerDetails) drawRate(w io.Writer) error {
	lines := [][]string{{"customer", d.name()}, {"rate", d.rate()}}
	if d.NoEffect != "" {
		lines = append(lines, []string{"no effect", d.NoEffect})
	}
	return output.Columns(w, nil, lines)
}
