package edits

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

// ruleHistory is the present rules, and those that a rollback restores.
type ruleHistory struct{ current, previous ratemodel.Rules }

// after returns the history after a step.
func (h ruleHistory) after(s step) ruleHistory {
	next := h.current
	switch {
	case s.verb == start:
		return ruleHistory{next, next}
	case s.verb == setRule:
		next = next.With(ratemodel.Rule{Selector: s.key, Limit: s.limit})
	case s.verb == removeRule:
		next = next.Without(s.key)
	case s.verb == rollBack:
		next = h.previous
	}
	if slices.Equal(next, h.current) {
		return h
	}
	return ruleHistory{next, h.current}
}

// documents returns the rules as an operator writes them. One more domain keeps the cluster from having no rules.
func documents(all ratemodel.Rules) []quota.Source {
	const constant = "{domain: health, descriptors: [{key: path, rate_limit: {unlimited: true}}]}"
	sources := []quota.Source{{Name: "health.yaml", Text: constant}}
	for _, domain := range groupBy(all, func(k ratemodel.Key) string { return k.Domain }) {
		name := domain[0].Selector.Domain
		var text strings.Builder
		fmt.Fprintf(&text, "domain: %s\ndescriptors:\n", name)
		for _, tenant := range groupBy(domain, func(k ratemodel.Key) string { return k.Tenant }) {
			var users []string
			for _, r := range tenant {
				users = append(users, descriptor("user", r.Selector.User, rateLimit(r.Limit)))
			}
			nested := "descriptors: [" + strings.Join(users, ", ") + "]"
			fmt.Fprintln(&text, "-", descriptor("tenant", tenant[0].Selector.Tenant, nested))
		}
		sources = append(sources, quota.Source{Name: name + ".yaml", Text: text.String()})
	}
	return sources
}

// groupBy groups rules by a part of their selectors, in the order of first appearance.
func groupBy(all ratemodel.Rules, part func(ratemodel.Key) string) (groups []ratemodel.Rules) {
	index := map[string]int{}
	for _, r := range all {
		name := part(r.Selector)
		if _, seen := index[name]; !seen {
			index[name] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[name]] = append(groups[index[name]], r)
	}
	return groups
}

func descriptor(key, selector, body string) string {
	switch {
	case selector == ratemodel.Any:
		return fmt.Sprintf("{key: %s, %s}", key, body)
	case ratemodel.IsNetwork(selector):
		return fmt.Sprintf("{key: %s, range: %s, %s}", key, selector, body)
	}
	return fmt.Sprintf("{key: %s, value: %q, %s}", key, selector, body)
}

func rateLimit(l ratemodel.Limit) string {
	if l.IsUnlimited() {
		return "rate_limit: {unlimited: true}"
	}
	return fmt.Sprintf("rate_limit: {unit: %s, requests_per_unit: %d, quota: {%s}}",
		unitNames[l.Unit], l.Requests, strings.Join(options(l, ": "), ", "))
}
