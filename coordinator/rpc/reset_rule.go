package rpc

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type resetsService struct {
	quoratev1.UnimplementedResetsServer
	*Server
}

// ResetRule implements quoratev1.ResetsServer.
func (s resetsService) ResetRule(
	ctx context.Context, req *quoratev1.ResetRuleRequest,
) (*quoratev1.ResetRuleResponse, error) {
	change := fmt.Sprintf("reset all keys of %.200s", req.GetRule())
	if name := req.GetLimitName(); name != "" {
		change += fmt.Sprintf(" (%.100s)", name)
	}
	resp, err := s.resetRule(ctx, req, oneLine(change))
	err = s.toStatus(err)
	s.logChange(ctx, oneLine(billing.Because(change, req.GetReason())),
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
	err = s.node.Edit(ctx, op, func(v View, res ledger.Result) {
		resp.ConfigVersion = res.Config
		resp.Outstanding = outstanding(v)
	})
	if err != nil {
		return nil, err
	}
	return resp, nil
}

// find returns the limits that a request selects. It checks the cluster version here, because a node of an older
// release could not read the log entry.
func (s resetsService) find(ctx context.Context, req *quoratev1.ResetRuleRequest) (rules.RuleReset, error) {
	var set *rules.Set
	var versionErr error
	err := s.node.Read(ctx, func(v View) {
		set = v.Ledger.Current().Rules()
		versionErr = v.Ledger.Allows(quota.StrictVersion)
	})
	if err != nil {
		return rules.RuleReset{}, err
	}
	if versionErr != nil {
		return rules.RuleReset{}, versionErr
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
