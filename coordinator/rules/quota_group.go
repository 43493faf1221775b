package rules

import "cmp"

// The keys of the entries by which Envoy AI Gateway names where it can send a request. Source: envoyproxy/ratelimit.
const (
	BackendKey = "backend_name"
	ModelKey   = "model_name_override"
)

// QuotaGroup is a backend and a model. A request's descriptors that name the same pair, and whose rules are in
// quota_mode, must all have room. The zero value is no group. Like all of this file, it is for quorate's own use.
type QuotaGroup struct{ Backend, Model string }

// IsZero reports whether neither a backend nor a model is named.
func (g QuotaGroup) IsZero() bool { return g == QuotaGroup{} }

// JoinsQuotaGroups is false if the rule's document has `quota_groups: false`. The rule is then an alternative of its
// own, whichever backend its descriptor names.
func (r *Rule) JoinsQuotaGroups() bool { return !r.isUngrouped }

// QuotaGroupOf returns the group that some entries name. digests is nil, or has an element for each entry, as in the
// results of Conceal. The group then consists of digests, so that it does not depend on which values are concealed.
func QuotaGroupOf(entries []Entry, digests []string) (g QuotaGroup) {
	for i, e := range entries {
		if e.Key != BackendKey && e.Key != ModelKey {
			continue
		}
		value := e.Value
		if digests != nil && (value != "" || digests[i] != "") {
			value = cmp.Or(digests[i], Digest(value))
		}
		if e.Key == BackendKey {
			g.Backend = value
		} else {
			g.Model = value
		}
	}
	return g
}

// FixedQuotaGroup returns the group of all descriptors that match the rule. ok is false if that depends on their
// values.
func (r *Rule) FixedQuotaGroup() (g QuotaGroup, ok bool) {
	var entries []Entry
	for _, n := range r.node.path() {
		if n.open() && (n.key == BackendKey || n.key == ModelKey) {
			return g, false
		}
		entries = append(entries, Entry{n.key, n.value})
	}
	return QuotaGroupOf(entries, nil), true
}
