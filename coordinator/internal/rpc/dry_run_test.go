package rpc

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestASilentAgentIsUnknownAndGetsNoSecret(t *testing.T) {
	t.Parallel()
	n, _, conn := serve(t)
	n.apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: `{domain: shop, descriptors: [
  {key: token, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}}})
	wantAnswered := func(stream client, m *v1.SyncRequest) {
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
	silent := open(t, conn)
	wantAnswered(silent, request(1, "new"))
	wantUnknown(unknownTooLong, &v1.Entry{Key: strings.Repeat("k", maxDryRunBytes)})
	wantUnknown(unknownLate, token, &v1.Entry{Key: "misspelt", Value: "secret"})
	m, err := silent.Recv()
	if err != nil || strings.Contains(m.String(), "secret") || !strings.Contains(m.String(), rules.Digest("secret")) {
		t.Errorf("have %v, %v; want only digests", m, err)
	}
	silent.Send(&v1.SyncRequest{DryRunAnswer: &v1.DryRunAnswer{Id: m.GetDryRun().GetId()}}) // too late
	wantAnswered(silent, request(2, "new"))
}

func TestTheReasonIsAVerdictOrARecordedDenial(t *testing.T) {
	for name, tt := range map[string]struct {
		outcome      v1.Verdict_Outcome
		deniedAgo    quota.Micros
		outage, want string
	}{
		"denied":              {v1.Verdict_OUTCOME_DENIES, 0, "outage", "verdict"},
		"refilled just now":   {v1.Verdict_OUTCOME_ADMITS, quota.Second, "", "recorded"},
		"admitted by policy":  {v1.Verdict_OUTCOME_ADMITS, 8 * quota.Second, "outage", ""},
		"an empty share":      {v1.Verdict_OUTCOME_WOULD_ASK, 8 * quota.Second, "", "recorded"},
		"an old agent":        {v1.Verdict_OUTCOME_UNSPECIFIED, 8 * quota.Second, "", "recorded"},
		"an hour later":       {v1.Verdict_OUTCOME_UNSPECIFIED, 3600 * quota.Second, "", ""},
		"a region is missing": {v1.Verdict_OUTCOME_UNSPECIFIED, 8 * quota.Second, "outage", "outage"},
	} {
		d := &v1.RegionDemand{Reason: tt.outage, Verdict: &v1.Verdict{Outcome: tt.outcome, Reason: "verdict"}}
		if have := reasonOf(d, &v1.Denial{Reason: "recorded", AgeUs: new(int64(tt.deniedAgo))}); have != tt.want {
			t.Errorf("%s: have %q, want %q", name, have, tt.want)
		}
	}
}

func TestTheAgentThatEnforcesIsAsked(t *testing.T) {
	t.Parallel()
	n, _, conn := serve(t)
	n.apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: `{domain: shop, descriptors: [
  {key: user, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}}})
	for _, name := range []string{"enforcing", "shadow"} {
		stream := open(t, conn)
		first := request(1, name)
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
		if alone.GetUnknown() == unknownLate || whole.GetVerdict().GetUnknown() == unknownLate {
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
