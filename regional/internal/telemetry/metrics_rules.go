package telemetry

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
)

// maxIdleLimits is how many limits have gauges before a request has met their rule. So with many rules the length of
// /metrics follows the traffic.
const maxIdleLimits = 1000

// ruleMetrics are the series that have the label rule. Each goes with its rule.
type ruleMetrics struct {
	decisions, unbounded *prometheus.CounterVec
	limit, standing      *prometheus.GaugeVec

	mu       sync.Mutex
	adoption *lease.Adoption
	byID     map[string]*rules.Rule
	// used has the label values of each series in decisions, by the ID of its rule. Searching the series for each
	// rule that is gone would take quadratic time.
	used map[string][][4]string
}

// decision returns a counter of decisions, and gives its rule gauges.
func (m *ruleMetrics) decision(id, value, decision, reason string) prometheus.Counter {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.byID[id]; r != nil && m.used[id] == nil {
		m.publish(r)
	}
	labels := [4]string{EscapeControls(id), value, decision, reason}
	if !slices.Contains(m.used[id], labels) {
		m.used[id] = append(m.used[id], labels)
	}
	return m.decisions.WithLabelValues(labels[:]...)
}

// publish sets the gauges of a rule. The caller holds mu.
func (m *ruleMetrics) publish(r *rules.Rule) {
	for i := range r.Limits {
		l := &r.Limits[i]
		id, name := EscapeControls(r.ID), EscapeControls(l.Name)
		m.limit.WithLabelValues(id, name).Set(l.Steady(l.Capacity).PerSecond())
		m.standing.WithLabelValues(id, name).Set(l.Steady(l.StandingShare(m.adoption.Region, m.adoption.Shares)).PerSecond())
	}
}

// adopt publishes the limits in force. It removes the series of rules that are gone, and the decisions of those in
// relabelled.
func (m *ruleMetrics) adopt(a *lease.Adoption, relabelled []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.adoption, m.byID = a, map[string]*rules.Rule{}
	m.limit.Reset()
	m.standing.Reset()
	limits := 0
	for _, r := range slices.Concat(a.Set.Rules(), a.Set.Unmatched()) {
		m.byID[r.ID] = r
		if limits += len(r.Limits); limits <= maxIdleLimits || m.used[r.ID] != nil {
			m.publish(r)
		}
	}
	for _, id := range relabelled {
		m.forgetDecisions(id)
	}
	for id := range m.used {
		if m.byID[id] != nil || id == noRule {
			continue
		}
		m.forgetDecisions(id)
		delete(m.used, id)
		for _, p := range policies {
			m.unbounded.DeleteLabelValues(EscapeControls(id), p)
		}
	}
}

func (m *ruleMetrics) forgetDecisions(id string) {
	for _, labels := range m.used[id] {
		m.decisions.DeleteLabelValues(labels[:]...)
	}
	m.used[id] = m.used[id][:0]
}

// EscapeControls returns a name from the rules with %XX for the characters that control a terminal, end a line or
// turn text around.
func EscapeControls(name string) string {
	unsafe := func(r rune) bool {
		return r < ' ' || r >= 0x7f && unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
	}
	if !strings.ContainsFunc(name, unsafe) {
		return name
	}
	var b strings.Builder
	for _, r := range name {
		if !unsafe(r) {
			b.WriteRune(r)
			continue
		}
		for _, c := range []byte(string(r)) {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}
