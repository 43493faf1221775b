package main

import (
	"context"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type fakeUsage struct {
	quoratev1.UnimplementedAccountsServer
	node *fakeNode
}

func fakeBudgets() []*quoratev1.BudgetUsage {
	return []*quoratev1.BudgetUsage{
		{
			Key: "api|user=zoe##counter+plan", Descriptor_: "user=zoe", Counter: "plan", Algorithm: "token_bucket", Period: "2 weeks",
			LimitMicrotokens: 100e6, UsedMicrotokens: 120.5e6, ChargedMicrotokens: 120.5e6,
		},
		{
			Key: "api|user=ann#monthly", Descriptor_: "user=ann", Rule: "api/user", LimitName: "monthly", Algorithm: "fixed_window", Period: "month",
			LimitMicrotokens: 10_000e6, UsedMicrotokens: 7400e6, ChargedMicrotokens: 7400e6,
			LeftMicrotokens: 2600e6, WindowStartUs: 1_796_083_200e6, WindowEndUs: 1_798_761_600e6,
		},
	}
}

func fakeAway() []*quoratev1.AwayRegion {
	return []*quoratev1.AwayRegion{{Region: "eu", SinceUs: 1_796_720_100e6}}
}

// ListUsage returns one page per budget, followed by an empty page.
func (f fakeUsage) ListUsage(ctx context.Context, q *quoratev1.ListUsageRequest) (*quoratev1.ListUsageResponse, error) {
	if err := f.node.lead(ctx); err != nil {
		return nil, err
	}
	defer f.node.cluster.mu.Unlock()
	all := fakeBudgets()
	a := &quoratev1.ListUsageResponse{}
	if len(q.GetPage()) == 0 {
		a.AsOfUs = 1_796_720_400_300_000
		a.Away = fakeAway()
	}
	switch n := len(q.GetPage()); {
	case q.GetDomain() != "api":
	case len(q.GetEntries()) > 0:
		a.Budgets = all[1:]
	case n < len(all):
		a.Budgets = all[n : n+1]
		a.NextPage = make([]byte, n+1)
	}
	return a, nil
}
