package verdict

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// limitOf returns the limit that decides a region's dry run, or nil if no rule matches. v may be nil.
func (x explanation) limitOf(v *quoratev1.Verdict) *quoratev1.ExplainedLimit {
	limits := x.limitsOf(v)
	if len(limits) == 0 {
		return nil
	}
	// rank lists what makes a limit decisive, the strongest first.
	rank := func(l *quoratev1.ExplainedLimit) []int64 {
		d := demandIn(l, v.GetRegion())
		return []int64{
			oneIf(v != nil && l.GetRule() == v.GetRule()),
			int64(d.GetVerdict().GetOutcome()),
			oneIf(d.GetReason() != ""),
			oneIf(!l.GetUnlimited() && !l.GetBudget().GetMeter()),
			oneIf(l.GetLimitName() == v.GetLimitName()),
			-d.GetLevelMicrotokens(),
		}
	}
	byRank := func(a, b *quoratev1.ExplainedLimit) int { return slices.Compare(rank(a), rank(b)) }
	return slices.MaxFunc(limits, byRank)
}

// limitsOf returns the limits of the descriptor that decides a region's dry run.
func (x explanation) limitsOf(v *quoratev1.Verdict) []*quoratev1.ExplainedLimit {
	if at := int(v.GetPosition()); at < len(x.descriptors) {
		return x.descriptors[at].Response.GetLimits()
	}
	return x.GetLimits()
}

// hasBudget reports whether the descriptor that decides a dry run has a budget that is not a meter.
func (x explanation) hasBudget(v *quoratev1.Verdict) bool {
	return slices.ContainsFunc(x.limitsOf(v), func(l *quoratev1.ExplainedLimit) bool {
		return l.GetBudget() != nil && !l.GetBudget().GetMeter()
	})
}

// isShadowOverage reports whether a rule in shadow mode admits a dry run beyond its budget. If the whole region is in
// shadow mode, that is the more likely cause.
func (x explanation) isShadowOverage(l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) bool {
	return v.GetReason() == reasonShadow && !x.isShadowByOperator(v) && l.GetBudget() != nil && isUsedUp(l)
}

// isInOverage reports whether a budget that denies nothing is used up.
func isInOverage(l *quoratev1.ExplainedLimit) bool {
	return l.GetBudget().GetServesOverage() && isUsedUp(l)
}

func oneIf(condition bool) int64 {
	if condition {
		return 1
	}
	return 0
}

// demandIn returns a region's figures of a limit, or nil.
func demandIn(l *quoratev1.ExplainedLimit, region string) *quoratev1.RegionDemand {
	for _, d := range l.GetDemand() {
		if d.GetRegion() == region {
			return d
		}
	}
	return nil
}

// temporaryOf returns the temporary limit or else the custom rate limit that replaces the rule's limit, or nil.
func temporaryOf(l *quoratev1.ExplainedLimit) (custom *quoratev1.TemporaryLimit) {
	for _, t := range l.GetTemporary() {
		switch {
		case t.GetLimit() == "" || t.GetNoEffect() != "": // a reset has no limit
		case t.GetOwnRate():
			custom = t
		default:
			return t
		}
	}
	return custom
}

// describeLimit names the limit of a dry run, like "the limit of 5 per minute (rule shop/user)". l may be nil.
func describeLimit(l *quoratev1.ExplainedLimit, v *quoratev1.Verdict) string {
	if strings.HasSuffix(v.GetRule(), "#block") {
		return "a block"
	}
	suffix := ruleSuffix(cmp.Or(v.GetRule(), l.GetRule()), l.GetLimitName())
	temporary := temporaryOf(l)
	switch b := l.GetBudget(); {
	case l.GetAccount() == nil:
		return "the limit" + suffix
	case b.GetMeter():
		return "the meter" + suffix
	case b.GetPrepaid():
		return "the prepaid balance" + suffix
	case v.GetOverride():
		return "the request's override of " + AmountOf(l) + suffix
	case temporary.GetOwnRate():
		return "the custom rate limit of " + temporary.GetLimit() + suffix
	case temporary != nil:
		return "the temporary limit of " + temporary.GetLimit() + suffix
	case b.GetOwnLimit():
		return "the customer's custom quota of " + AmountOf(l) + strings.Replace(suffix, "(", "(instead of that of ", 1)
	case b != nil:
		return "the quota of " + AmountOf(l) + suffix
	}
	return "the limit of " + AmountOf(l) + suffix
}

// AmountOf returns a limit like "5 per minute".
func AmountOf(l *quoratev1.ExplainedLimit) string {
	if b := l.GetBudget(); b != nil {
		return quota.Tokens(b.GetLimitMicrotokens()).String() + " per " + b.GetPeriod()
	}
	capacity := l.GetAccount().GetLimit()
	amount := cmp.Or(capacity.GetRate().GetMicrotokens(), capacity.GetBurstMicrotokens()) // a window has no rate
	text := quota.Tokens(amount).String()
	if per := quota.Micros(capacity.GetRate().GetPerUs()); per > 0 && amount > 0 {
		text += " per " + period(per.Duration())
	}
	return text
}

// ruleSuffix returns " (rule shop/user, limit hourly)", or "" without a rule.
func ruleSuffix(rule, limitName string) string {
	switch {
	case rule == "":
		return ""
	case limitName == "":
		return " (rule " + rule + ")"
	}
	return " (rule " + rule + ", limit " + limitName + ")"
}
