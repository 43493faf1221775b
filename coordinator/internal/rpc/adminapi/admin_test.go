package adminapi_test

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAdminMapsWhatTheStateSays(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	client := quoratev1.NewAdminClient(conn)
	source := []*quoratev1.Source{{Name: "a.yaml", Text: "domain: a\ndescriptors: []\n"}}
	resp, err := client.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: source})
	if err != nil || resp.GetRulesVersion() != 1 {
		t.Errorf("apply: have %v, %v", resp, err)
	}
	for err, code := range map[error]codes.Code{
		rpc.ErrNotLeader: codes.FailedPrecondition, rpc.ErrNotReady: codes.Unavailable,
		rpc.ErrUnknown: codes.Unavailable,
	} {
		n.Err = err
		calls := map[string]func() error{
			"GetRules": func() error { _, err := client.GetRules(t.Context(), &quoratev1.GetRulesRequest{}); return err },
			"ListRegions": func() error {
				_, err := client.ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
				return err
			},
			"ListLeases": func() error { _, err := client.ListLeases(t.Context(), &quoratev1.ListLeasesRequest{}); return err },
			"Explain":    func() error { _, err := client.Explain(t.Context(), &quoratev1.ExplainRequest{}); return err },
			"AddRegion": func() error {
				_, err := client.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "x"})
				return err
			},
			"DrainRegion": func() error {
				_, err := client.DrainRegion(t.Context(), &quoratev1.DrainRegionRequest{})
				return err
			},
			"RemoveRegion": func() error {
				_, err := client.RemoveRegion(t.Context(), &quoratev1.RemoveRegionRequest{})
				return err
			},
			"ApplyRules": func() error {
				_, err := client.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: source})
				return err
			},
		}
		for name, call := range calls {
			if have := status.Code(call()); have != code {
				t.Errorf("%s with %v: have %v, want %v", name, err, have, code)
			}
		}
		if resp, err := client.NodeStatus(t.Context(), &quoratev1.NodeStatusRequest{}); err != nil || resp.GetNode() != "n1" {
			t.Errorf("status is every node's own: have %v, %v", resp, err)
		}
	}
}

func TestRulesComeWithoutTheirRolloutOnRequest(t *testing.T) {
	_, _, conn := rpctest.Serve(t)
	client := quoratev1.NewAdminClient(conn)
	source := []*quoratev1.Source{{Name: "a.yaml", Text: "domain: a\ndescriptors: []\n"}}
	if _, err := client.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: source}); err != nil {
		t.Fatal(err)
	}
	for _, only := range []bool{false, true} {
		have, err := client.GetRules(t.Context(), &quoratev1.GetRulesRequest{OnlyDocuments: only})
		if err != nil || len(have.GetSources()) != 1 || (have.GetOutstanding() == nil) != only {
			t.Errorf("only_documents %t: have %v, %v", only, have, err)
		}
	}
}
