package telemetry

import (
	"sync"

	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// maxValues is how many values of one rule get their own label. They come from requests, so there
	// may be any number of them.
	maxValues = 100
	// maxAllValues is the same for all rules together.
	maxAllValues = 10_000
	// otherValues is the label of all further ones. It differs from every value, because each value
	// has its key and a "=".
	otherValues = "other"
)

// values holds the values that have their own label: for each rule that asks for it, the first
// maxValues that were seen.
type values struct {
	mu     sync.RWMutex
	byRule map[string]*valuesOf // by ID of the rule
	all    int                  // values in byRule
}

type valuesOf struct {
	rule *rules.Rule
	seen map[string]string // maps each value to itself, for a lookup without an allocation
}

// of returns the label for entries that matched r, empty if r does not ask for one.
func (v *values) of(r *rules.Rule, entries []rules.Entry) string {
	if !r.MetricValues() {
		return ""
	}
	var buf [256]byte
	return v.capped(r, r.AppendMetricValue(buf[:0], entries))
}

// capped returns text as a label of r, or otherValues if there are too many.
func (v *values) capped(r *rules.Rule, text []byte) string {
	v.mu.RLock()
	label, full := v.known(r, text)
	v.mu.RUnlock()
	switch {
	case label != "":
		return label
	case full:
		return otherValues
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	label, full = v.known(r, text)
	switch {
	case label != "":
		return label
	case full:
		return otherValues
	}
	if v.byRule == nil {
		v.byRule = make(map[string]*valuesOf)
	}
	if v.byRule[r.ID] == nil {
		v.byRule[r.ID] = &valuesOf{rule: r, seen: make(map[string]string)}
	}
	label = string(text)
	v.byRule[r.ID].seen[label] = label
	v.all++
	return label
}

// known returns the label that text already has, and whether r can have no more. The caller holds mu.
func (v *values) known(r *rules.Rule, text []byte) (label string, full bool) {
	of := v.byRule[r.ID]
	if of == nil {
		return "", v.all >= maxAllValues
	}
	return of.seen[string(text)], len(of.seen) >= maxValues || v.all >= maxAllValues
}

// adopted forgets the values of rules that are gone or that now build the label from other entries.
// It returns the IDs of these rules.
func (v *values) adopted(all []*rules.Rule) (gone []string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := make(map[string]*rules.Rule, len(v.byRule))
	for _, r := range all {
		if v.byRule[r.ID] != nil {
			now[r.ID] = r
		}
	}
	for id, of := range v.byRule {
		if r := now[id]; r != nil && r.SameMetric(of.rule) {
			of.rule = r // the old one would keep its whole document in memory
			continue
		}
		delete(v.byRule, id)
		v.all -= len(of.seen)
		gone = append(gone, id)
	}
	return gone
}
