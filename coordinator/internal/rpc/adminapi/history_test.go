package adminapi_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func history(t *testing.T, c quoratev1.AdminClient) []*quoratev1.Edit {
	t.Helper()
	resp, err := c.ListEdits(t.Context(), &quoratev1.ListEditsRequest{})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range resp.GetEdits() {
		if _, err := time.Parse(time.RFC3339, e.GetTime()); err != nil {
			t.Errorf("the time of an edit: %v", err)
		}
	}
	return resp.GetEdits()
}

func origins(n *rpctest.Node) (all []ledger.Origin) {
	for _, e := range n.Ledger.History() {
		all = append(all, e.Origin)
	}
	return all
}

func TestEditsNameTheCertificate(t *testing.T) {
	ca := identitytest.New(t)
	_, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	c := quoratev1.NewAdminClient(rpctest.As(t, plain.Target(), ca, "operator/ann"))
	lie := metadata.AppendToOutgoingContext(t.Context(), quoratev1.UserHeader, "eve@laptop")
	_, err := c.ApplyRules(lie, &quoratev1.ApplyRulesRequest{
		Sources: []*quoratev1.Source{{Name: "a.yaml", Text: rpctest.RulesOf("a")}}, Message: "first\nrules",
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.AddRegion(lie, &quoratev1.AddRegionRequest{Name: "eu", Weight: 2}); err != nil {
		t.Fatal(err)
	}
	edits := history(t, c)
	if len(edits) != 2 {
		t.Fatalf("have %v", edits)
	}
	for i, want := range []string{"+ a/user", "region eu: weight 2"} {
		if e := edits[i]; e.GetWho() != "operator/ann" || !e.GetProven() || e.GetChange() != want {
			t.Errorf("have %v, want %q by operator/ann", e, want)
		}
	}
	if m := edits[0].GetMessage(); m != "first rules" {
		t.Errorf("have the message %q, want one line", m)
	}
}

func TestEditsWithoutTLSNameWhatTheClientSays(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	c := quoratev1.NewAdminClient(conn)
	for _, tt := range []struct{ says, want string }{
		{"", "unknown"},
		{"zoë@laptop", "zoë@laptop"},
		{"a\x1b[31m\nb", "a [31m b"},
		{strings.Repeat("x", 1000), strings.Repeat("x", adminapi.MaxWho)},
	} {
		ctx := t.Context()
		if tt.says != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, quoratev1.UserHeader, tt.says)
		}
		n.Apply(setRules("before"))
		if _, err := c.ApplyRules(ctx, &quoratev1.ApplyRulesRequest{
			Sources: []*quoratev1.Source{{Name: "a.yaml", Text: rpctest.RulesOf("a")}},
		}); err != nil {
			t.Fatal(err)
		}
		all := origins(n)
		if have := all[len(all)-1]; have.Who != tt.want || have.Proven {
			t.Errorf("%q: have %+v, want %q", tt.says, have, tt.want)
		}
	}
	_, err := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Message: strings.Repeat("ä", adminapi.MaxMessage+1)})
	if status.Code(err) != codes.InvalidArgument ||
		!strings.Contains(err.Error(), "the message has 501 characters; the maximum is 500") {
		t.Errorf("a long message: have %v", err)
	}
}

// The history must say what an edit has changed, also if another one came in between.
func TestChangeIsThatOfTheRulesBefore(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(setRules("a"))
	other := true
	n.Before = func() {
		if other {
			other = false
			n.Apply(setRules("b"))
		}
	}
	if _, err := applyRules(t, quoratev1.NewAdminClient(conn), "c", nil); err != nil {
		t.Fatal(err)
	}
	all := origins(n)
	if have := all[len(all)-1].Change; have != "- b/user, + c/user" {
		t.Errorf("have %q", have)
	}
}

func TestEarlierRules(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	c := quoratev1.NewAdminClient(conn)
	n.Apply(setRules("a"))
	n.Apply(setRules("b"))
	resp, err := c.GetRules(t.Context(), &quoratev1.GetRulesRequest{RulesVersion: 1})
	if err != nil || resp.GetRulesVersion() != 1 || resp.GetSources()[0].GetText() != rpctest.RulesOf("a") {
		t.Errorf("have %v, %v", resp, err)
	}
	_, err = c.GetRules(t.Context(), &quoratev1.GetRulesRequest{RulesVersion: 3})
	if status.Code(err) != codes.NotFound || !strings.Contains(err.Error(), "rules history") {
		t.Errorf("a version that does not exist: have %v", err)
	}
}

func TestPreviewCountsTheKeysThatLoseTheirLimit(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(setRules("a"))
	n.Apply(ledger.AddRegion{Region: "eu", Weight: 1})
	n.Apply(ledger.OpenSession{Region: "eu", Incarnation: "i"})
	version := n.Ledger.Current().Version
	n.Apply(ledger.Offer{Region: "eu", Version: version})
	n.Apply(ledger.Adopted{Region: "eu", Version: version})
	for _, key := range []quota.Key{"a|user=ann", "a|user=bob"} {
		lease := quota.Capacity{Rate: quota.Rate{Tokens: 50 * quota.Token, Per: quota.Second}, Burst: 50 * quota.Token}
		if err := n.Apply(ledger.Assign{Region: "eu", Session: 1, Key: key, Lease: lease}).Err(0); err != nil {
			t.Fatal(err)
		}
	}
	for _, tt := range []struct {
		domain string
		want   int64
	}{{"a", 0}, {"b", 2}} {
		resp, err := quoratev1.NewAdminClient(conn).PreviewRules(t.Context(),
			&quoratev1.PreviewRulesRequest{Sources: []*quoratev1.Source{{Name: "new.yaml", Text: rpctest.RulesOf(tt.domain)}}})
		if err != nil || !resp.GetChanged() || resp.GetLostKeys() != tt.want || resp.GetRulesVersion() != 1 {
			t.Errorf("rules of domain %s: have %v, %v, want %d keys", tt.domain, resp, err, tt.want)
		}
	}
	if v := n.Ledger.Current().RulesVersion; v != 1 {
		t.Errorf("a preview has made version %d", v)
	}
}
