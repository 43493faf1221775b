package main

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeResets accepts the reset of any rule in the domain typo.
type fakeResets struct {
	quoratev1.UnimplementedResetsServer
}

func (fakeResets) ResetRule(_ context.Context, q *quoratev1.ResetRuleRequest) (*quoratev1.ResetRuleResponse, error) {
	if q.GetDomain() != "typo" {
		return nil, status.Errorf(codes.InvalidArgument, "the rule is not in %q", q.GetDomain())
	}
	return &quoratev1.ResetRuleResponse{
		ResetLimits: []string{"rate: 10000 per hour"}, KeptBudgets: []string{"plan: 90000 per month"}, ConfigVersion: 10,
	}, nil
}
