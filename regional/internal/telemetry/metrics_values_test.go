package telemetry

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
)

const valuedDoc = `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000, quota: {standing_share: 1}}}
- {key: path, value_to_metric: true, rate_limit: {unit: second, requests_per_unit: 1000, quota: {standing_share: 1}}}
`

// labels returns the values of the label value of a rule's decisions, sorted; an
// empty one is a series without the label.
func labels(t *testing.T, registry *prometheus.Registry, rule string) (all []string) {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "quorate_decisions_total" {
			continue
		}
		for _, m := range f.GetMetric() {
			has := map[string]string{}
			for _, l := range m.GetLabel() {
				has[l.GetName()] = l.GetValue()
			}
			if has["rule"] == rule {
				all = append(all, has["value"])
			}
		}
	}
	slices.Sort(all)
	return all
}

func parsed(t *testing.T, doc string) *rules.Set {
	t.Helper()
	set, err := rules.Parse([]quota.Source{{Name: "rules.yaml", Text: doc}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestValuesAreSharedByConcurrentDecisions(t *testing.T) {
	r := parsed(t, valuedDoc).Rules()[1]
	var v values
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for i := range 2 * maxValues {
				text := strconv.Itoa(i)
				if have := v.of(r, []rules.Entry{{Key: "path", Value: text}}); have != "path="+text && have != otherValues {
					t.Errorf("have %q", have)
				}
			}
		})
	}
	wg.Wait()
	if have := len(v.byRule[r.ID].seen); have != maxValues {
		t.Errorf("want %d values, have %d", maxValues, have)
	}
}

func TestValuesOfChangedRulesAreForgotten(t *testing.T) {
	edit := func(from, to string) string { return strings.Replace(valuedDoc, from, to, 1) }
	for _, c := range []struct {
		why, doc string
		kept     bool
	}{
		{"nothing changed", valuedDoc, true},
		{"another limit", edit("true, rate_limit: {unit: second", "true, rate_limit: {unit: hour"), true},
		{"values are not asked for any more", edit("value_to_metric: true, ", ""), false},
		{"the rule is gone", edit("key: path", "key: way"), false},
	} {
		registry := prometheus.NewRegistry()
		m := newMetrics(registry)
		before := parsed(t, valuedDoc)
		m.adopted(&lease.Adoption{Set: before})
		r := before.Rules()[1]
		label := m.values.of(r, []rules.Entry{{Key: "path", Value: "1"}})
		m.decision(r.ID, label, "ok", "within_lease").Inc()

		m.adopted(&lease.Adoption{Set: parsed(t, c.doc)})
		want := []string(nil)
		if c.kept {
			want = []string{"path=1"}
		}
		if have := labels(t, registry, r.ID); !slices.Equal(have, want) || (m.values.byRule[r.ID] != nil) != c.kept {
			t.Errorf("%s: have %q, want %q", c.why, have, want)
		}
	}
}

// A decision of a rule without values does not pay for those with them, and one
// with a value that is known allocates nothing for it.
func TestKnownValuesCostNoAllocation(t *testing.T) {
	set := parsed(t, valuedDoc)
	var v values
	for i, r := range set.Rules() {
		entries := []rules.Entry{{Key: fmt.Sprint("k", i), Value: "1"}}
		v.of(r, entries)
		if n := testing.AllocsPerRun(100, func() { v.of(r, entries) }); n != 0 {
			t.Errorf("%s: %v allocations", r.ID, n)
		}
	}
}

func TestValuesInMetricsAreBoundedOverAllRules(t *testing.T) {
	var doc strings.Builder
	doc.WriteString("domain: shop\ndescriptors:\n")
	for i := range maxAllValues/maxValues + 5 {
		fmt.Fprintf(&doc, "- {key: k%d, detailed_metric: true, rate_limit: {unlimited: true}}\n", i)
	}
	var v values
	for round := range 2 { // an edit that removes the rules makes room again
		own := 0
		for _, r := range parsed(t, doc.String()).Rules() {
			for i := range maxValues {
				if v.of(r, []rules.Entry{{Key: "k", Value: fmt.Sprint(i)}}) != otherValues {
					own++
				}
			}
		}
		if own != maxAllValues {
			t.Errorf("round %d: have %d labels, want %d", round, own, maxAllValues)
		}
		v.adopted(nil)
	}
}
