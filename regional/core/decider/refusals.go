package decider

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Two kinds of request are invalid only under certain rules: a credential that a rule would store in plain text, and an
// untrusted caller's cost for a budget. The rules can change while a request is decided, so each plan is checked. A
// refused plan is empty, and its request ends with an error.

// guardSecrets leaves a descriptor uncounted if its rule would store one of its secrets in plain text. That refuses the
// request, except in shadow mode, which must not disturb the traffic.
func (m *matcher) guardSecrets(d *planned, secrets []string) {
	if d.rule == nil {
		return
	}
	key := m.snap.Set.ExposedKey(m.req.Domain, d.entries, secrets)
	if key == "" {
		return
	}
	if !d.rule.Shadow && !m.e.isInShadow(m.req.Domain) {
		m.refusal = fmt.Errorf("value of %.128q: %w", key, enforce.ErrClearCredential)
	}
	*d = planned{claim: -1, isSkipped: true}
}

// needsProof reports whether a caller without a proof may only charge one hit to the budgets of a rule. Rules in the
// envoyproxy dialect that bill nothing are exempt, because Envoy AI Gateway cannot send a token.
func (m *matcher) needsProof(r *rules.Rule) bool {
	return r.Bills() || m.req.Trust == enforce.Untrusted && !r.AsEnvoyproxy()
}

// changesBills reports whether the plan does more than to charge one hit to a budget that needs a proof.
func (m *matcher) changesBills() bool {
	for i := range m.descriptors {
		if d := &m.descriptors[i]; m.overridesBudget(d) && m.needsProof(d.rule) {
			return true
		}
	}
	isBudget := func(q question) bool { return q.budget }
	for i := range m.claims {
		c := &m.claims[i] // it has the sum of equal descriptors
		isCostly := c.cost > quota.Token || m.req.Mode == enforce.ConsumeOnly
		if isCostly && m.needsProof(c.rule) && slices.ContainsFunc(m.questions[c.first:c.first+c.n], isBudget) {
			return true
		}
	}
	return false
}

// overridesBudget reports whether a descriptor's override is a budget, or replaces one.
func (m *matcher) overridesBudget(d *planned) bool {
	if d.limit == nil {
		return false
	}
	for i := range d.rule.Limits {
		if m.isBudget(&d.rule.Limits[i]) && !slices.Contains(d.kept, i) {
			return true
		}
	}
	return m.isBudget(d.limit)
}

// refuse replaces the plan by one that counts nothing.
func (p *plan) refuse(why error) {
	descriptors := p.descriptors
	for i := range descriptors {
		descriptors[i] = planned{claim: -1}
	}
	*p = plan{descriptors: descriptors, refusal: why}
}

// checkSecrets returns enforce.ErrClearCredential if a plan for the request would be refused for it.
func (e *Enforcer) checkSecrets(s *snapshot, req *enforce.Request) error {
	if !req.HasSecrets() {
		return nil
	}
	m := matcher{plan: &plan{set: s.Set}, e: e, snap: s, req: req}
	m.findRules()
	return m.refusal
}

// digestAll returns entries without their values, and the digests of those. No rule in plain text matches them.
func digestAll(entries []rules.Entry) (concealed []rules.Entry, digests []string) {
	for _, e := range entries {
		concealed = append(concealed, rules.Entry{Key: e.Key})
		digests = append(digests, rules.Digest(e.Value))
	}
	return concealed, digests
}
