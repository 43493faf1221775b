package adminapi

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type resetsService struct {
	quoratev1.UnimplementedResetsServer
	*Service
}

// ResetRule implements quoratev1.ResetsServer.
func (s resetsService) ResetRule(
	ctx context.Context, req *quoratev1.ResetRuleRequest,
) (*quoratev1.ResetRuleResponse, error) {
	change := fmt.Sprintf("reset all keys of %.200s", req.GetRule())
	if name := req.GetLimitName(); name != "" {
		change += fmt.Sprintf(" (%.100s)", name)
	}
	resp, err := s.resetRule(ctx, req, billing.OneLine(change))
	err = rpc.ToStatus(s.node, err)
	s.LogCall(ctx, billing.OneLine(billing.Because(change, req.GetReason())),
		versionOf(true, "configuration", resp.GetConfigVersion()), err)
	return resp, err
}

func (s resetsService) resetRule(
	ctx context.Context, req *quoratev1.ResetRuleRequest, change string,
) (*quoratev1.ResetRuleResponse, error) {
	origin, err := s.origin(ctx, change, req.GetReason())
	if err != nil {
		return nil, err
	}
	done, err := s.node.Turn(ctx)
	defer done()
	if err != nil {
		return nil, err
	}
	reset, err := s.find(ctx, req)
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.ResetRuleResponse{ResetLimits: limitTexts(reset.Limits), KeptBudgets: limitTexts(reset.Budgets)}
	op := ledger.ResetRule{Rule: req.GetRule(), Limit: req.GetLimitName(), Origin: origin}
	err = s.node.Edit(ctx, op, func(v rpc.View, res ledger.Result) {
		resp.ConfigVersion = res.Config
		resp.Outstanding = outstanding(v)
	})
	if err != nil {
		return nil, err
	}
	return resp, nil
}

// find returns the limits that a request selects.
func (s resetsService) find(ctx context.Context, req *quoratev1.ResetRuleRequest) (rules.RuleReset, error) {
	var set *rules.Set
	err := s.node.Read(ctx, func(v rpc.View) { set = v.Ledger.Current().Rules() })
	if err != nil {
		return rules.RuleReset{}, err
	}
	reset, err := set.ResetOfRule(req.GetRule(), req.GetLimitName())
	if err == nil && reset.Rule.Domain != req.GetDomain() { // the caller's scope was checked against the latter
		err = fmt.Errorf("%w: the rule %s is in the domain %q, not in %.100q",
			rules.ErrKeyLimit, reset.Rule.ID, reset.Rule.Domain, req.GetDomain())
	}
	return reset, err
}

func limitTexts(limits []*rules.Limit) (texts []string) {
	for _, l := range limits {
		text := l.String()
		if l.Name != "" {
			text = l.Name + ": " + text
		}
		texts = append(texts, text)
	}
	return texts
}

// budgetReset is the part of a reset that applies to budgets. It is not stored, so it does not count towards the
// maximum number of temporary limits.
type budgetReset struct {
	keys []quota.Key
	// shown is the key for the response and the audit log.
	shown quota.Key
}

// findBudgetReset returns the budgets that a reset affects: those of the rule, and those created by per-request
// overrides. If a limit is named, it returns only those with that period. It finds none if the reset is of a rate
// limit, if the name is invalid, or if there is neither a rule nor any usage.
func findBudgetReset(l *ledger.Ledger, name *quoratev1.KeyName) (r budgetReset) {
	if l.Books() == nil {
		return r
	}
	k, err := findKey(*l.Current(), name)
	if err != nil {
		return k.overrideReset(l, name.GetLimitName())
	}
	first, last, err := k.named(name.GetLimitName())
	if err != nil {
		return k.overrideReset(l, name.GetLimitName())
	}
	for i := first; i <= last; i++ {
		if !k.rule.Limits[i].IsBudget() {
			return budgetReset{}
		}
		r.keys = append(r.keys, quota.Key(k.rule.AppendBudgetKey(nil, k.domain, k.entries, i)))
	}
	r.shown = k.rule.SingleKey(k.domain, k.entries, last)
	var period quota.Micros
	if name.GetLimitName() != "" {
		period = k.rule.Limits[first].Rate.Per
	}
	r.keys = append(r.keys, k.overrides(period)...)
	return r
}

// overrideReset returns the budgets of per-request overrides that have usage. They have no name, so their unit names
// them, like month. An empty unit means all.
func (k foundKey) overrideReset(l *ledger.Ledger, unit string) (r budgetReset) {
	for _, key := range k.overrides(0) {
		u := l.Books().Usage(key)
		if u.Used != 0 && (unit == "" || u.Counted != nil && u.Counted.Unit.String() == unit) {
			r.keys = append(r.keys, key)
			r.shown = quota.Key(rules.EntriesOf(key))
		}
	}
	return r
}

// keptBudgetNotes names the budgets that a reset of all rate limits of a key leaves alone.
func keptBudgetNotes(l *ledger.Ledger, name *quoratev1.KeyName, r budgetReset) (notes []string) {
	k, err := findKey(*l.Current(), name)
	if err != nil || l.Books() == nil || name.GetLimitName() != "" || len(r.keys) > 0 {
		return nil
	}
	const format = "the budget of %s keeps its usage; to forgive that for good, add --limit %s"
	for _, limit := range k.rule.Limits {
		if limit.IsBudget() && !limit.IsMeter() {
			notes = append(notes, fmt.Sprintf(format, &limit, shell.Quote(limit.Name)))
		}
	}
	for _, key := range k.overrideReset(l, "").keys {
		if counted := l.Books().Usage(key).Counted; counted != nil {
			notes = append(notes, fmt.Sprintf(format, "the override per "+counted.Unit.String(), counted.Unit))
		}
	}
	return notes
}

// overrides calls billing.Descriptor.Overrides for k.
func (k foundKey) overrides(period quota.Micros) []quota.Key {
	return billing.Descriptor{Config: k.config, Domain: k.domain, Entries: k.entries, Rule: k.rule}.Overrides(period)
}

// forgive resets budgets, and logs that. It first commits the regions' outstanding usage, which would otherwise be
// charged after the reset.
func (a adminService) forgive(ctx context.Context, r budgetReset, reason string) (*quoratev1.LimitChange, error) {
	var lines usage.Set
	for _, k := range r.keys {
		lines |= usage.Only(usage.ShardOf(k))
	}
	resp := &quoratev1.LimitChange{}
	origin, err := a.origin(ctx, "", reason)
	if err == nil {
		err = a.flush(ctx, lines)
	}
	if err == nil {
		err = a.node.Edit(ctx, ledger.Post{Command: budget.Command{Forgive: r.keys}}, func(v rpc.View, res ledger.Result) {
			resp.ConfigVersion = res.Config
			resp.Outstanding = outstanding(v)
			reset := ledger.KeyLimit{KeyLimit: quota.KeyLimit{Key: r.shown, Reset: res.Config}, Origin: origin}
			resp.Limit = temporaryLimit(v.Ledger, reset)
			resp.Limit.NoEffect = ""
			if _, l := v.Ledger.Current().Rules().BudgetOf(r.shown); l != nil {
				resp.Limit.RuleLimit = l.String()
			}
		})
	}
	err = rpc.ToStatus(a.node, err)
	action := billing.Because("forgive what was spent of budgets", reason)
	a.LogCall(ctx, billing.OneLine(rules.EntriesOf(r.shown)+": "+action), "done", err)
	if err != nil {
		return nil, err
	}
	_ = a.flush(ctx, lines) // restores the regions' allowances; the reset stands even if this fails
	return resp, nil
}

// resetNames returns the display names of the limits that a reset affects.
func resetNames(l *ledger.Ledger, name *quoratev1.KeyName, r budgetReset) (all []string) {
	if k, err := findKey(*l.Current(), name); err == nil {
		for _, limit := range k.rule.Limits {
			isKept := l.Books() != nil && limit.IsBudget() && len(r.keys) == 0
			if wanted := name.GetLimitName(); !isKept && (wanted == "" || wanted == limit.Name) {
				all = append(all, resetName(&limit, l.Books() != nil))
			}
		}
	}
	for _, key := range r.keys {
		if u := l.Books().Usage(key); u.Counted != nil && u.Counted.Override && u.Used > 0 {
			all = append(all, "the override per "+u.Counted.Unit.String())
		}
	}
	return all
}

func resetName(l *rules.Limit, hasBooks bool) string {
	text := l.String()
	if l.Name != "" {
		text = l.Name + ", " + text
	}
	if hasBooks && l.IsBudget() && l.InFixedWindows() {
		text += " (permanent; exports still include its charges)"
	}
	return text
}
