package decider

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// A meter counts usage for billing, and never denies. It is stored like a budget, but is kept out of the groups of
// enforced and shadow rules, so it plays no part in denials, waits or a descriptor's remaining amount. A
// budget with `overage: true` takes the same path, so "meter" includes it in this package.
//
// A served request is metered once: with the store call for the enforced rules, which costs nothing extra
// (carryMeters), or else by the stage record.

// addMeters adds a claim for each meter of a descriptor's rule.
func (m *matcher) addMeters(d *planned, index int) {
	if !m.snap.Budgets || m.e.cfg.Reporter == nil {
		return
	}
	for i := range d.rule.Limits {
		if !d.meters(i) {
			continue
		}
		d.metered = true
		first := len(m.questions)
		key := m.addQuestion(d, &d.rule.Limits[i], i)
		cost := meterCost(m.req, index, &d.rule.Limits[i])
		if m.req.Mode == enforce.CheckOnly {
			cost = 0
		}
		m.noteMeterGroup(key, d)
		if m.isMeteredByAlternative(d, key) {
			m.questions = m.questions[:first]
			d.sharedMeters = append(d.sharedMeters, i)
			continue
		}
		if cost != 0 || m.req.Reserves {
			m.noteMetered(d, key)
		}
		at, isNew := m.claimOf(d, claimKey{key: key}, first, cost)
		if isNew {
			m.claims[at].meter = true
		}
	}
}

// meters reports whether limit i of a descriptor's rule only records usage, and no override replaces it.
func (d *planned) meters(i int) bool {
	return d.rule.Limits[i].NeverDenies() && (d.limit == nil || slices.Contains(d.kept, i))
}

// servesOverage reports whether a descriptor has a budget with `overage: true`.
func (d *planned) servesOverage() bool {
	for i := range d.rule.Limits {
		if d.meters(i) && d.rule.Limits[i].ServesOverage() {
			return true
		}
	}
	return false
}

// isMeteredByAlternative reports whether d is an alternative, and one of another rule or quota group already counts the
// request in a meter. Alternatives describe the same work, so a meter that they share counts it once.
func (m *matcher) isMeteredByAlternative(d *planned, meter quota.Key) bool {
	other := m.meteredBy[meter]
	return other != nil && d.isAlternative && (other.rule != d.rule || other.group != d.group)
}

func (m *matcher) noteMetered(d *planned, meter quota.Key) {
	if !d.isAlternative {
		return
	}
	if m.meteredBy == nil {
		m.meteredBy = map[quota.Key]*planned{}
	}
	m.meteredBy[meter] = d
}

// isMetered reports whether the meters of a descriptor have counted a request that is served.
func (t *task) isMetered(d *planned) bool {
	if t.isCheckOnly() {
		return false
	}
	return !t.groupAt(d.group).isUsedUp() || len(maps.Collect(t.metersOf(d))) > 0
}

// carryMeters adds the meters to the store call for the enforced rules. A retry (g.again) carries none, because it may
// be an overdraft, which can be charged and then reversed.
func (t *task) carryMeters(g *group) {
	if g.shadow || g.again || len(t.last.items) == 0 {
		return
	}
	for _, it := range t.meters {
		if it.ask.Cost != 0 && !t.isSkipped(it) {
			t.last.add(it, it.question)
		}
	}
}

// reportPlan names the plan of a request that adds nothing to a meter. Its cost may follow, and will choose no plan.
func (t *task) reportPlan(it *item) {
	if bs := it.budgetState; bs.plan != 0 {
		t.e.cfg.Reporter.ReportPlan(quota.MicrosOf(t.now), bs.check(it.question, 0))
	}
}
