package main

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func perMinute(rate, burst int64) *quoratev1.Capacity {
	return &quoratev1.Capacity{Rate: &quoratev1.Rate{Microtokens: rate * 1e6, PerUs: 60_000_000}, BurstMicrotokens: burst * 1e6}
}

var alice = &quoratev1.Account{
	Key: "api|user=alice", Domain: "api", Descriptor_: "user=alice", Limit: perMinute(1000, 1000), Pool: perMinute(366, 366),
	PoolLevelMicrotokens: 120_500_000,
	Holders: []*quoratev1.LeaseHolder{
		{Region: "ap", StandingShare: perMinute(33, 33), Lease: perMinute(0, 0), Session: 11, Epoch: 7, HoldsLease: true, Asleep: true},
		{Region: "eu", StandingShare: perMinute(33, 33), Lease: perMinute(400, 400), Session: 12, Epoch: 4, HoldsLease: true,
			InFlight: &quoratev1.Assignment{Key: []byte("api|user=alice"), Session: 12, Epoch: 5, Lease: perMinute(600, 600), CreditMicrotokens: 50_000_000}},
		{Region: "us", StandingShare: perMinute(33, 33), Lease: perMinute(34, 34), Session: 13, Epoch: 6, HoldsLease: true},
	},
}

func (n *fakeNode) ListLeases(ctx context.Context, q *quoratev1.ListLeasesRequest) (*quoratev1.ListLeasesResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	a := &quoratev1.ListLeasesResponse{TotalAccounts: 1}
	if d := q.GetDomain(); d == "" || d == "api" {
		a.Accounts = append(a.Accounts, alice)
	}
	return a, nil
}

func (n *fakeNode) Explain(ctx context.Context, q *quoratev1.ExplainRequest) (*quoratev1.ExplainResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	var words []string
	for _, e := range q.GetEntries() {
		words = append(words, e.GetKey()+"="+e.GetValue())
	}
	a := &quoratev1.ExplainResponse{
		RulesVersion: n.cluster.version, DenialsSinceUs: 1_796_720_100e6,
		Considered: []string{"user: " + strings.Join(words, " ")},
	}
	for _, e := range q.GetEntries() {
		a.Keys = append(a.Keys, e.GetKey())
	}
	slices.Sort(a.Keys)
	if o := q.GetOverride(); o != "" {
		a.Considered = append(a.Considered, "override: "+o)
	}
	if q.GetEntries()[0].GetKey() == "user" {
		a.Limits = []*quoratev1.ExplainedLimit{{Rule: "api/user", Account: alice, AccountOpen: true, Algorithm: "token_bucket", LeftMicrotokens: proto.Int64(150_900_000), Demand: []*quoratev1.RegionDemand{
			{Region: "ap", ReportedUs: -1},
			{Region: "eu", ArrivalsPerS: 25.04, AdmittedPerS: 6.6, DeniedPerS: 18.4, LevelMicrotokens: 400_000, ReportedUs: 120_000, Reason: "lease_empty"},
			{Region: "us", ArrivalsPerS: 1, AdmittedPerS: 1, LevelMicrotokens: 30_000_000, LevelBeforeLease: true, ReportedUs: 2_000_000},
		}}}
		a.Verdicts = []*quoratev1.Verdict{
			{Region: "ap", Unknown: "no agent is connected"},
			{Region: "eu", Outcome: quoratev1.Verdict_OUTCOME_WOULD_ASK, Reason: "lease_empty", Rule: "api/user"},
			{Region: "us", Outcome: quoratev1.Verdict_OUTCOME_ADMITS, Reason: "within_lease", Rule: "api/user"},
		}
		for i, d := range a.Limits[0].GetDemand() {
			d.Verdict = a.Verdicts[i]
			if further := len(q.GetFurther()); further > 0 {
				whole := &quoratev1.RequestVerdict{Verdict: d.GetVerdict(), LiftedBy: make([]string, 1+further)}
				a.RequestVerdicts = append(a.RequestVerdicts, whole)
			}
		}
	}
	if q.GetEntries()[0].GetKey() == "customer" {
		ann := &quoratev1.Account{Key: "api|user=ann#monthly", Descriptor_: "user=ann"}
		a.Limits = []*quoratev1.ExplainedLimit{{
			Rule: "api/user", LimitName: "monthly", Algorithm: "fixed_window", Account: ann,
			Budget: fakeBudgets()[1], Away: fakeAway(),
			Demand: []*quoratev1.RegionDemand{
				{Region: "ap", ReportedUs: -1},
				{Region: "eu", AllowanceMicrotokens: 333e6, ReportedUs: 300e6, Reason: "coordinator_unreachable"},
				{Region: "us", AllowanceMicrotokens: 500e6, AdmittedPerS: 2.5, ReportedUs: 120_000},
			},
		}}
	}
	if q.GetEntries()[0].GetKey() == "partner" {
		away := &quoratev1.LeaseHolder{Region: "ap", StandingShare: perMinute(45, 45), OldShare: perMinute(450, 450)}
		account := &quoratev1.Account{Key: "api|partner=acme", Limit: alice.GetLimit(), OverflowMicrotokens: 90_000_000, Holders: []*quoratev1.LeaseHolder{away}}
		a.Limits = []*quoratev1.ExplainedLimit{{Rule: "api/partner", Account: account, Algorithm: "leaky_bucket", Shape: true}}
	}
	return a, nil
}
