package console

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// service says what happens to the requests of a customer whose budget is spent. It is empty if they are denied.
type service string

const (
	servedInOverage service = "overage" // their plan or shadow mode admits them
	servedPerhaps   service = "perhaps" // it depends on what their requests say
)

// addPlan completes the page of a budget with what depends on its rule: the name of the plan, and whether the customer
// is still served once it is spent. set may be nil.
func (s *Server) addPlan(ctx context.Context, out *account, set *rules.Set, domain string, b *quoratev1.BudgetUsage) {
	owner := customer{domain: domain, keys: b.GetKeys()}
	var plans []customer
	for _, rule := range plansOfBudget(set, domain, b) {
		if plan, ok := descriptorFor(rule, owner); ok && len(plans) < maxPlans {
			plans = append(plans, plan)
		}
	}
	name := func(plan customer) string { return owner.extraKeys(plan.keys).String() }
	if len(plans) == 1 && name(plans[0]) != "" && !b.GetOwnLimit() && !b.GetPrepaid() {
		out.Says += " It is the limit of " + name(plans[0]) + "."
	}
	if b.GetServesOverage() {
		out.Says += " Requests beyond it are served, and counted as overage."
	}
	if !out.Spent {
		return
	}
	if b.GetServesOverage() {
		out.Served = servedInOverage
		return
	}
	explained, err := askEach(plans, func(plan customer) (*quoratev1.ExplainResponse, error) {
		q := &quoratev1.ExplainRequest{Domain: domain, Entries: plan.entries()}
		return ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, q)
	})
	if err != nil {
		out.Doubts = append(out.Doubts, "It is unknown whether requests are denied. "+sayCause(err))
		return
	}
	var shadowed []string
	for i, x := range explained {
		if isShadowed(x) {
			shadowed = append(shadowed, name(plans[i]))
		}
	}
	lifted := slices.IndexFunc(explained, func(x *quoratev1.ExplainResponse) bool { return x.GetLifting() != nil })
	switch {
	case len(shadowed) > 0 && len(shadowed) == len(plans):
		out.Served = servedInOverage
		out.Says += " Shadow mode admits requests beyond it, and they are counted."
	case len(shadowed) > 0:
		out.Served = servedPerhaps
		out.Says += " Shadow mode admits requests beyond it only with " + strings.Join(shadowed, " or ") + "."
	case lifted >= 0:
		out.Served = servedPerhaps
		out.Says += " Another rule, such as " + explained[lifted].GetLifting().GetFirst() + ", can admit requests beyond it."
	}
}

// temporaryLimits returns the temporary limits and resets of a domain.
func (s *Server) temporaryLimits(ctx context.Context, domain string) ([]*quoratev1.TemporaryLimit, error) {
	all, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.ListLimits, &quoratev1.ListLimitsRequest{Domain: domain})
	return all.GetLimits(), err
}

// isZeroLimit reports whether a temporary limit admits nothing. A reset has no limit.
func isZeroLimit(t *quoratev1.TemporaryLimit) bool { return strings.HasPrefix(t.GetLimit(), "0 ") }

// zeroLimitsAsBlocks returns the temporary limits of 0 on the customer or one of their keys, which deny like blocks.
func (c customer) zeroLimitsAsBlocks(limits []*quoratev1.TemporaryLimit) (all []*quoratev1.Block) {
	for _, t := range limits {
		_, entries := descriptorOf(quota.Key(t.GetKeyLimit().GetKey()))
		if !isZeroLimit(t) || t.GetNoEffect() != "" || !includes(keysIn(entries), c.keys) {
			continue
		}
		reason := "a temporary limit of 0"
		if t.GetReason() != "" {
			reason += ": " + t.GetReason()
		}
		all = append(all, &quoratev1.Block{
			Entries: entries, Descriptor_: t.GetDescriptor_(), Reason: reason, Who: t.GetWho(), Proven: t.GetProven(),
			Time: setAt(t), Until: &timestamppb.Timestamp{Seconds: t.GetUntilS()},
		})
	}
	return all
}

// describeTemporaryLimit words the end of a budget's temporary limit, like "until 6 Jan 2027, 15:04 UTC, instead of 20
// a month". It returns "" if there is none. set may be nil.
func describeTemporaryLimit(set *rules.Set, limits []*quoratev1.TemporaryLimit, c *quoratev1.Customer) string {
	if set == nil {
		return ""
	}
	for _, t := range limits {
		isInEffect := t.GetLimit() != "" && t.GetNoEffect() == "" // a reset has no limit
		if !isInEffect || float64(t.GetKeyLimit().GetRequests()) != c.GetLimit() {
			continue
		}
		key := quota.Key(t.GetKeyLimit().GetKey())
		per := quota.Micros(t.GetKeyLimit().GetPerUs())
		_, l, _ := set.Replaced(quota.KeyLimit{Key: key, Per: per}) // nil after an edit
		if l == nil || !l.IsBudget() || cmp.Or(l.Counter, l.Name) != c.GetBudget() {
			continue
		}
		isOfCustomer := func(account quota.Key) bool {
			return maps.Equal(customerWith(descriptorOf(account)).keys, c.GetKeys())
		}
		if slices.ContainsFunc(set.AccountsOf(rules.EntriesOf(key)), isOfCustomer) {
			usual := formatLimit(float64(l.RequestsPerUnit), c.GetPer())
			return "until " + clock(t.GetUntilS()) + ", instead of " + usual
		}
	}
	return ""
}

// isShadowed reports whether shadow mode admits a request in some region, and none denies it.
func isShadowed(x *quoratev1.ExplainResponse) bool {
	isShadow := func(v *quoratev1.Verdict) bool { return v.GetReason() == "shadow" }
	isDenied := func(v *quoratev1.Verdict) bool { return v.GetOutcome() == quoratev1.Verdict_OUTCOME_DENIES }
	return slices.ContainsFunc(x.GetVerdicts(), isShadow) && !slices.ContainsFunc(x.GetVerdicts(), isDenied)
}

// plansOfBudget returns the rules by which a customer's requests may be charged to an account. The account of a counter
// does not name its rule, so all count that have its limit. With a custom limit, that can be any of them.
func plansOfBudget(set *rules.Set, domain string, b *quoratev1.BudgetUsage) (all []*rules.Rule) {
	if set == nil {
		return nil
	}
	isCounted := func(l rules.Limit) bool {
		return l.Counter == b.GetCounter() && (b.GetOwnLimit() || int64(l.Burst) == b.GetLimitMicrotokens())
	}
	for _, rule := range set.Rules() {
		isPlan := b.GetCounter() != "" && rule.Domain == domain && slices.ContainsFunc(rule.Limits, isCounted)
		if isPlan || b.GetCounter() == "" && rule.ID == b.GetRule() {
			all = append(all, rule)
		}
	}
	return all
}
