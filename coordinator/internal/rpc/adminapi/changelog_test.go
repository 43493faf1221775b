package adminapi_test

import (
	"bytes"
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func logTo(b *bytes.Buffer) func(*grpcserver.Config) {
	return func(cfg *grpcserver.Config) { cfg.Logger = slog.New(slog.NewTextHandler(b, nil)) }
}

// lines returns the log without times.
func lines(b *bytes.Buffer) string {
	return regexp.MustCompile(`(?m)^time=\S+ `).ReplaceAllString(b.String(), "")
}

func TestEveryChangeIsOneLineInTheLog(t *testing.T) {
	var log bytes.Buffer
	n, _, conn := rpctest.Serve(t, logTo(&log))
	c := quoratev1.NewAdminClient(conn)
	ctx := metadata.AppendToOutgoingContext(t.Context(), quoratev1.UserHeader, "ann@laptop")
	sources := []*quoratev1.Source{{Name: "a.yaml", Text: rpctest.RulesOf("a")}}
	all := func() {
		_, _ = c.PreviewRules(ctx, &quoratev1.PreviewRulesRequest{Sources: sources})
		_, _ = c.ApplyRules(ctx, &quoratev1.ApplyRulesRequest{Sources: sources})
		_, _ = c.AddRegion(ctx, &quoratev1.AddRegionRequest{Name: "eu", Weight: 1})
		_, _ = c.AddRegion(ctx, &quoratev1.AddRegionRequest{Name: "eu", Weight: 1})
		_, _ = c.RemoveRegion(ctx, &quoratev1.RemoveRegionRequest{Name: "eu"})
		_, _ = c.DrainRegion(ctx, &quoratev1.DrainRegionRequest{Name: "eu"})
		_, _ = c.AddNode(ctx, &quoratev1.AddNodeRequest{Node: "n4"})
		_, _ = c.RemoveNode(ctx, &quoratev1.RemoveNodeRequest{Member: "n1"})
		_, _ = c.StepDown(ctx, &quoratev1.StepDownRequest{})
		_, _ = c.ListRegions(ctx, &quoratev1.ListRegionsRequest{})
	}
	all()
	const want = `level=INFO msg="administrative change" who="ann@laptop (not proven)" what="rules: + a/user" result="rules version 1"
level=INFO msg="administrative change" who="ann@laptop (not proven)" what="region eu: weight 1"` +
		` result="configuration version 3"
level=INFO msg="administrative change" who="ann@laptop (not proven)" what="region eu: weight 1" result="no change"
level=WARN msg="administrative change failed" who="ann@laptop (not proven)" what="region eu: removed"` +
		` result="not drained: region eu still holds its share of every limit"
level=INFO msg="administrative change" who="ann@laptop (not proven)" what="region eu: drained"` +
		` result="configuration version 4"
level=INFO msg="administrative change" who="ann@laptop (not proven)" what="add node n4" result=done
level=WARN msg="administrative change failed" who="ann@laptop (not proven)" what="remove node n1" result="the members were not changed"
level=INFO msg="administrative change" who="ann@laptop (not proven)" what="let another node lead" result=done
`
	if have := lines(&log); have != want {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}

	// A follower logs nothing: the client goes on to the leader.
	log.Reset()
	n.Err = rpc.ErrNotLeader
	all()
	if have := lines(&log); strings.Count(have, "\n") != 1 || !strings.Contains(have, "remove node") { // the test's node refuses that always
		t.Errorf("a follower has logged\n%s", have)
	}
}

func TestRefusedCallersAreInTheLog(t *testing.T) {
	var log bytes.Buffer
	ca := identitytest.New(t)
	_, _, plain := rpctest.Serve(t, logTo(&log), func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	c := quoratev1.NewAdminClient(rpctest.As(t, plain.Target(), ca, "agent/us/us-1"))
	_, _ = c.ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
	_, _ = c.DrainRegion(t.Context(), &quoratev1.DrainRegionRequest{Name: "eu"})
	const want = `level=WARN msg="administrative change failed" who=agent/us/us-1 what=DrainRegion result="agent us-1 of region us may not call`
	if have := lines(&log); !strings.HasPrefix(have, want) || strings.Count(have, "\n") != 1 {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
}
