package agentapi_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestASilentAgentIsUnknownAndGetsNoSecret(t *testing.T) {
	t.Parallel()
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: `{domain: shop, descriptors: [
  {key: token, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}}})
	wantAnswered := func(stream rpctest.Client, m *v1.SyncRequest) {
		t.Helper()
		stream.Send(m)
		if have, err := stream.Recv(); have.GetSeq() != m.GetSeq() {
			t.Fatalf("have %v, %v; want the answer to sync %d", have, err, m.GetSeq())
		}
	}
	wantUnknown := func(why string, entries ...*v1.Entry) {
		t.Helper()
		x, err := v1.NewAdminClient(conn).Explain(t.Context(), &v1.ExplainRequest{Domain: "shop", Entries: entries})
		if v := x.GetVerdicts(); len(v) != 1 || v[0].GetRegion() != "eu" || v[0].GetUnknown() != why {
			t.Fatalf("have %v, %v; want %q", v, err, why)
		}
	}
	token := &v1.Entry{Key: "token", Value: "secret"}
	silent := rpctest.Open(t, conn)
	wantAnswered(silent, rpctest.Request(1, "new"))
	wantUnknown(agentapi.UnknownTooLong, &v1.Entry{Key: strings.Repeat("k", agentapi.MaxDryRunBytes)})
	wantUnknown(agentapi.UnknownLate, token, &v1.Entry{Key: "misspelt", Value: "secret"})
	m, err := silent.Recv()
	if err != nil || strings.Contains(m.String(), "secret") || !strings.Contains(m.String(), rules.Digest("secret")) {
		t.Errorf("have %v, %v; want only digests", m, err)
	}
	silent.Send(&v1.SyncRequest{DryRunAnswer: &v1.DryRunAnswer{Id: m.GetDryRun().GetId()}}) // too late
	wantAnswered(silent, rpctest.Request(2, "new"))
}

func TestTheAgentThatEnforcesIsAsked(t *testing.T) {
	t.Parallel()
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: `{domain: shop, descriptors: [
  {key: user, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}}})
	for _, name := range []string{"enforcing", "shadow"} {
		stream := rpctest.Open(t, conn)
		first := rpctest.Request(1, name)
		first.ShadowMode = name == "shadow"
		stream.Send(first)
		if _, err := stream.Recv(); err != nil {
			t.Fatal(err)
		}
		go func() {
			for m, err := stream.Recv(); err == nil; m, err = stream.Recv() {
				verdict := &v1.Verdict{Outcome: v1.Verdict_OUTCOME_ADMITS, Reason: name}
				stream.Send(&v1.SyncRequest{DryRunAnswer: &v1.DryRunAnswer{Id: m.GetDryRun().GetId(), Verdict: verdict}})
			}
		}()
	}
	ann := []*v1.Entry{{Key: "user", Value: "ann"}}
	q := &v1.ExplainRequest{Domain: "shop", Entries: ann, Further: []*v1.FurtherDescriptor{{Entries: ann}}}
	for {
		x, err := v1.NewAdminClient(conn).Explain(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		alone, whole := x.GetVerdicts()[0], x.GetRequestVerdicts()[0]
		if alone.GetUnknown() == agentapi.UnknownLate || whole.GetVerdict().GetUnknown() == agentapi.UnknownLate {
			continue // the machine is busy
		}
		if alone.GetReason() != "enforcing" || alone.GetAgents() != 2 || alone.GetShadowAgents() != 1 {
			t.Errorf("the descriptor: have %v", alone)
		}
		if whole.GetVerdict().GetReason() != "enforcing" {
			t.Errorf("the request: have %v", whole)
		}
		return
	}
}
