package main

import (
	"context"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeHeldRules always holds an edit that removes all rules.
type fakeHeldRules struct {
	quoratev1.UnimplementedHeldRulesServer
}

func (fakeHeldRules) AcceptRules(
	_ context.Context, req *quoratev1.AcceptRulesRequest,
) (*quoratev1.AcceptRulesResponse, error) {
	return &quoratev1.AcceptRulesResponse{Effect: &quoratev1.ApplyRulesResponse{
		RulesVersion: req.GetIfVersion() + 1, Changed: true, Stranded: &quoratev1.Stranded{Accounts: 1},
	}}, nil
}
