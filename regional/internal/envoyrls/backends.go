package envoyrls

import (
	"slices"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// passedBackends lists the backends and models to which a gateway may send a request: those that its descriptors name,
// unless their quota group is used up. As in envoyproxy/ratelimit, a descriptor needs no rule for that, but one that is
// unlimited names nothing.
//
// It returns nil if no rule in quota_mode counts the request. Envoy then allows every backend, whereas an empty list
// allows none. The values are as the gateway has sent them, because it could not route by a digest.
func passedBackends(d *enforce.Decision, of *enforce.Request) *structpb.ListValue {
	groups := make([]rules.QuotaGroup, min(len(d.Statuses), len(of.Descriptors)))
	skipped := map[rules.QuotaGroup]bool{{}: true}
	for i := range groups {
		groups[i] = rules.QuotaGroupOf(of.Descriptors[i].Entries, nil)
		if d.Statuses[i].Role == enforce.UsedUp {
			skipped[groups[i]] = true
		}
	}
	for i, g := range groups {
		if s := &d.Statuses[i]; s.Role == enforce.HasRoom && !g.IsZero() { // as under `quota_groups: false`
			delete(skipped, g)
		}
	}
	list := &structpb.ListValue{}
	namesBackend := slices.ContainsFunc(groups, func(g rules.QuotaGroup) bool { return !g.IsZero() })
	if namesBackend && d.Over && slices.ContainsFunc(d.Statuses, deniesBeforeRules) {
		return list
	}
	if !slices.ContainsFunc(d.Statuses, hasQuota) {
		return nil
	}
	for i, g := range groups {
		if s := &d.Statuses[i]; skipped[g] || !hasPassed(s) || isUnlimited(s) {
			continue
		}
		skipped[g] = true
		list.Values = append(list.Values, structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{
			rules.BackendKey: structpb.NewStringValue(g.Backend),
			rules.ModelKey:   structpb.NewStringValue(g.Model),
		}}))
	}
	return list
}

// hasPassed reports whether neither a descriptor nor its quota group is over its limit.
func hasPassed(s *enforce.Status) bool { return !s.Over && s.Role != enforce.UsedUp }

// isUnlimited is false for a meter, which has the same reason.
func isUnlimited(s *enforce.Status) bool {
	return s.Reason == enforce.Unlimited && s.Rule != nil && s.Rule.Unlimited
}

func hasQuota(s enforce.Status) bool { return s.Role != enforce.NoAlternative && !isUnlimited(&s) }

// deniesBeforeRules reports whether a status has denied its request before any alternative was looked at.
func deniesBeforeRules(s enforce.Status) bool {
	return s.Reason == enforce.Blocked || s.Reason == enforce.Unmatched
}
