package rules

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// counted is the first limit of a domain that names a counter.
type counted struct {
	limit Limit
	node  *node
}

// counter reads the key `counter` of a limit that is complete otherwise. q is its block `quota`.
func (b *builder) counter(rule *Rule, l *Limit, q strictyaml.Fields) {
	f := b.since(quota.BudgetVersion, q.Get("counter"))
	name, ok := f.Text()
	switch {
	case !f.Exists() || !ok || l.Rate.Per == 0:
		return
	case name == "" || len(name) > maxValue:
		f.Problem("`counter` must be a name of 1 to %d bytes, like plan", maxValue)
		return
	case !l.IsBudget():
		f.KeyProblem("`counter` works only for a limit by the day or longer, without `shape` and `on_disconnect: hold`; leave it out")
		return
	case q.Get("burst").Exists():
		f.KeyProblem("`burst` does not work with `counter`, whose limits differ only in `requests_per_unit`; leave it out")
	}
	l.Counter = name
	first, seen := b.counters[Entry{rule.Domain, name}]
	switch {
	case !seen:
		if b.counters == nil {
			b.counters = map[Entry]counted{}
		}
		b.counters[Entry{rule.Domain, name}] = counted{*l, rule.node}
	case first.node == rule.node:
		f.Problem("two limits of this rule have the counter %s, so each request would count twice; give one of them another", quoted(name))
	case first.limit.meter != l.meter:
		f.Problem("the counter %s is a meter in one place and a limit in another, %s; give them different names",
			quoted(name), b.place(first.node))
	case first.limit.Rate.Per != l.Rate.Per || first.limit.ownCalendar() != l.ownCalendar() || first.limit.Window != l.Window:
		f.Problem("the counter %s counts in another period or by another algorithm %s; give both limits the same `unit`, `algorithm`, `align`, `time_zone` and `starts`",
			quoted(name), b.place(first.node))
	case first.limit.Enforcement != l.Enforcement:
		f.Problem("the counter %s is %s here, and %s %s; give both limits the same `enforcement`",
			quoted(name), l.Enforcement, first.limit.Enforcement, b.place(first.node))
	case !slices.Equal(first.limit.notifyAt, l.notifyAt):
		f.Problem("the counter %s has other thresholds %s; give both limits the same `notify_at`", quoted(name), b.place(first.node))
	case customerOf(first.node) != customerOf(rule.node):
		f.Problem("the counter %s counts for each %s here, and for each %s %s; the descriptors without a fixed `value` must have the same keys, order and `hash_value`",
			quoted(name), customerOf(rule.node), customerOf(first.node), b.place(first.node))
	}
}

// customerOf says for what the counter of a descriptor has an account.
func customerOf(n *node) string {
	var keys []string
	for _, step := range slices.DeleteFunc(n.path(), func(n *node) bool { return !n.namesCustomer() }) {
		if keys = append(keys, quoted(step.key)); step.hash {
			keys[len(keys)-1] += " (hashed)"
		}
	}
	if len(keys) == 0 {
		return "domain"
	}
	return strings.Join(keys, " and ")
}
