package rpc

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestRulesOfALaterVersionWaitForTheUpgrade(t *testing.T) {
	n, _, conn := serve(t)
	n.apply(ledger.Found{Cluster: "c"})
	c := quoratev1.NewAdminClient(conn)
	sources := []*quoratev1.Source{{Name: "api.yaml", Text: rulesOf("api") + "dialect: envoyproxy\n"}}
	before := n.ledger.Index()
	_, previewed := c.PreviewRules(t.Context(), &quoratev1.PreviewRulesRequest{Sources: sources})
	_, applied := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: sources})
	for _, err := range []error{previewed, applied} {
		if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "quoratectl cluster upgrade") {
			t.Errorf("have %v, want it to name the upgrade", err)
		}
	}
	if n.ledger.Index() != before {
		t.Error("the rules were proposed")
	}
	n.apply(ledger.Upgrade{Version: quota.DialectVersion})
	if a, err := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: sources}); !a.GetChanged() {
		t.Errorf("after the upgrade: have %v, %v", a, err)
	}
}

func TestADryRunOf271c4cdChangesNothing(t *testing.T) {
	n, _, conn := serve(t)
	req := &quoratev1.ApplyRulesRequest{Sources: []*quoratev1.Source{{Name: "api.yaml", Text: rulesOf("api")}}}
	req.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 3, protowire.VarintType), 1))
	a, err := quoratev1.NewAdminClient(conn).ApplyRules(t.Context(), req)
	if err != nil || !a.GetChanged() || n.ledger.Current().RulesVersion != 0 {
		t.Errorf("have %v, %v and rules version %d", a, err, n.ledger.Current().RulesVersion)
	}
}
