package main

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func firstLimits() []*quoratev1.TemporaryLimit {
	return []*quoratev1.TemporaryLimit{
		{
			KeyLimit: &quoratev1.KeyLimit{Key: []byte("api|user=eve"), Requests: 2000, PerUs: 60_000_000}, Domain: "api", Descriptor_: "user=eve",
			Limit: "2000 per minute", RuleLimit: "1000 per minute", UntilS: 1_796_720_400, Time: "2026-12-04T09:00:00Z", Who: "support/sue", Proven: true, Reason: "big sale",
		},
		{
			KeyLimit: &quoratev1.KeyLimit{Key: []byte("api|user=mia"), ResetNumber: 9}, Domain: "api", Descriptor_: "user=mia",
			RuleLimit: "1000 per minute", Time: "2026-12-04T10:00:00Z", Who: "bob@laptop",
		},
		{
			KeyLimit: &quoratev1.KeyLimit{Key: []byte("api|group=x#hour"), Requests: 5, PerUs: 3_600_000_000}, Domain: "api", Descriptor_: "group=x", LimitName: "hour",
			UntilS: 1_796_720_400, Time: "2026-12-04T09:00:00Z", Who: "support/sue", Proven: true,
			NoEffect: "no rule matches this key",
		},
	}
}

func (n *fakeNode) ListLimits(ctx context.Context, q *quoratev1.ListLimitsRequest) (*quoratev1.ListLimitsResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	a := &quoratev1.ListLimitsResponse{}
	for _, l := range n.cluster.limits {
		if q.GetDomain() == "" || q.GetDomain() == l.GetDomain() {
			a.Limits = append(a.Limits, l)
		}
	}
	return a, nil
}

// changeLimit puts l in the place of what the key has, or takes that away.
func (n *fakeNode) changeLimit(ctx context.Context, k *quoratev1.KeyName, l *quoratev1.TemporaryLimit) (*quoratev1.LimitChange, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	c := n.cluster
	defer c.mu.Unlock()
	var texts []string
	for _, e := range k.GetEntries() {
		texts = append(texts, e.GetKey()+"="+e.GetValue())
	}
	shown := strings.Join(texts, ", ")
	i := slices.IndexFunc(c.limits, func(old *quoratev1.TemporaryLimit) bool { return old.GetDescriptor_() == shown })
	if i < 0 && l == nil {
		return nil, status.Error(codes.NotFound, "this key has no temporary limit and was not reset")
	}
	a := &quoratev1.LimitChange{ConfigVersion: 10, Outstanding: &quoratev1.Outstanding{Regions: []string{"eu"}}}
	if i >= 0 {
		a.Limit = c.limits[i]
		c.limits = slices.Delete(slices.Clone(c.limits), i, i+1)
	}
	if l != nil {
		if strings.HasPrefix(shown, "login=") { // a sliding window
			l.MoreFromS = 1_796_720_460
		}
		l.Domain, l.Descriptor_, l.LimitName, l.RuleLimit, l.Who = k.GetDomain(), shown, k.GetLimitName(), "1000 per minute", "bob@laptop"
		a.Limit, c.limits = l, append(c.limits, l)
	}
	return a, nil
}

func (n *fakeNode) SetLimit(ctx context.Context, q *quoratev1.SetLimitRequest) (*quoratev1.LimitChange, error) {
	return n.changeLimit(ctx, q.GetKey(), &quoratev1.TemporaryLimit{Limit: strings.ReplaceAll(q.GetLimit(), "/", " per "), UntilS: 1_796_720_400 + q.GetForS(), Reason: q.GetReason()})
}

func (n *fakeNode) ResetLimit(ctx context.Context, q *quoratev1.ResetLimitRequest) (*quoratev1.LimitChange, error) {
	return n.changeLimit(ctx, q.GetKey(), &quoratev1.TemporaryLimit{KeyLimit: &quoratev1.KeyLimit{ResetNumber: 10}, Reason: q.GetReason()})
}

func (n *fakeNode) RemoveLimit(ctx context.Context, q *quoratev1.RemoveLimitRequest) (*quoratev1.LimitChange, error) {
	return n.changeLimit(ctx, q.GetKey(), nil)
}
