package manual

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/client"
	"github.com/quorate/quorate/regional/grpclimit"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/httplimit"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket"
)

// The functions of this file use each Go name that the user docs and their linked examples show. They only have to
// compile. Add the names that a page begins to show. A change to an existing line breaks users' programs, and needs an
// upgrade step in the changelog.
func TestDocumentedGoNamesCompile(*testing.T) {
	_ = []any{useThinClient, useEmbeddedAgent, useMiddleware, useTools}
}

func useThinClient(ctx context.Context, handler http.Handler) {
	c, _ := client.New(client.Config{URL: "", Domain: "shop", OnFailure: client.Allow, Token: ""})
	describe := func(r *http.Request) client.Request {
		return client.Request{Descriptors: []client.Descriptor{
			{"ip": client.NormalAddress(r.RemoteAddr), "path": client.NormalPath(r.URL.Path)},
		}}
	}
	_ = c.Middleware(client.Exclude(describe, "/healthz"))(handler)
	request := client.Request{HitsEach: []uint64{1, 2}}
	d, err := c.Wait(ctx, request, time.Minute)
	_ = []any{d.Allowed, d.Never, d.Reason, d.RetryAfter, errors.Is(err, client.ErrNoAgent), client.Deny}
	_ = []any{request.OverrideEach, c.Check, c.Reserve, c.ReserveEach, c.Settle, c.SettleEach}
}

func useEmbeddedAgent(ctx context.Context) {
	store, _ := memory.WithRules("here", "")
	_ = regional.Config{Region: "here", Alone: true, Store: store, Tracing: &regional.Tracing{}}
	_ = regional.Config{Store: memory.New()}
	agent, _ := regional.Open(ctx, regional.Config{Region: "eu", Coordinators: []string{""}, Redis: ""})
	defer agent.Close()
	_ = agent.NotReady()
	l, _ := agent.Limiter("shop", regional.Entry{Key: "api_key", Value: "k1"})
	d, _ := l.Allow(ctx)
	_ = []any{d.Over, d.Delay.Round(time.Minute), d.Statuses[0].Rule.ID, d.Statuses[0].Remaining}
	_ = headers.Render(d, headers.Full(), time.Now())
	_ = l.AllowInto
	_, _ = l.AllowN(ctx, 0)
	_, _ = l.Settle(ctx, 0, 1)
	_ = []any{l.Wait(ctx), l.Reserve, errors.Is(l.WaitN(ctx, 2), regional.ErrDeadline), regional.ErrNever}
	r, _ := l.ReserveN(ctx, 2)
	_ = []any{r.OK(), r.Delay() == regional.InfDuration, r.Cancel(), r.Settle}
	k, _ := regional.NewKeyed(agent, "shop", func(to []regional.Entry, user string) []regional.Entry { return to })
	_, _ = k.Allow(ctx, "ann")
	_ = []*regional.Keyed[string]{k}
	_ = []*regional.Limiter{l}
}

func useMiddleware(agent *regional.Agent) {
	clients, _ := caller.NewAddresses(caller.AddressConfig{Trusted: []string{"10.0.0.0/8"}})
	_ = []*caller.Addresses{clients}
	_, _ = httplimit.New(httplimit.Config{
		Decide: agent.Decide, Domain: "api", OnFailure: caller.Admit, MaxDelay: time.Second,
		Descriptors: [][]httplimit.Key{{
			httplimit.Header("user", "X-User", caller.Else), httplimit.ClientIP("remote_address", clients, caller.Refuse),
		}},
	})
	g, _ := grpclimit.New(grpclimit.Config{
		Decide: agent.Decide, Domain: "api", OnFailure: caller.Deny,
		Descriptors: [][]grpclimit.Key{{grpclimit.Bearer("token", caller.Refuse)}},
	})
	grpc.NewServer(grpc.ChainUnaryInterceptor(g.Unary), grpc.ChainStreamInterceptor(g.Stream))
}

var (
	_ regional.Store = struct{ regional.Store }{}
	_ regional.Store = struct{ *memory.Store }{}
	_ regional.Store = struct{ *redisbucket.Store }{}
)

func useTools(ctx context.Context, conn *grpc.ClientConn) {
	cluster, _ := quoratetest.Start(ctx, quoratetest.Config{Rules: ""})
	defer cluster.Close()
	_ = []any{cluster.Region("us").URL, cluster.Region("eu").Agent.Limiter}

	_, _ = rules.Parse([]quota.Source{{Name: "shop.yaml", Text: ""}})
	node, _ := coordinator.New(coordinator.Config{
		Node: "n1", DataDir: "", RaftAddr: "", GRPCAddr: "", InitialCluster: "", Rules: rulefiles.Dir{Path: "rules"},
	})
	_ = node.Run(ctx)
	_, _ = quoratev1.NewAdminClient(conn).GetRules(ctx, &quoratev1.GetRulesRequest{})
}
