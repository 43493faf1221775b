package console

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// searchedLeader has no accounts or blocks. The user ann has requests in team1, and a custom rate limit in team2.
type searchedLeader struct {
	quoratev1.UnimplementedAdminServer
	quoratev1.UnimplementedAccountsServer
	quoratev1.UnimplementedBlocksServer
	isOld           bool // it does not know no_key_limits
	searches, plans atomic.Int32
}

func (l *searchedLeader) ListUsage(context.Context, *quoratev1.ListUsageRequest) (*quoratev1.ListUsageResponse, error) {
	return &quoratev1.ListUsageResponse{}, nil
}

func (l *searchedLeader) ListBlocks(
	context.Context, *quoratev1.ListBlocksRequest,
) (*quoratev1.ListBlocksResponse, error) {
	return &quoratev1.ListBlocksResponse{}, nil
}

func (l *searchedLeader) Activity(context.Context, *quoratev1.ActivityRequest) (*quoratev1.ActivityResponse, error) {
	l.searches.Add(1)
	return &quoratev1.ActivityResponse{Keys: []*quoratev1.KeyActivity{{Key: []byte("team1|user=ann")}}}, nil
}

func (l *searchedLeader) Explain(_ context.Context, q *quoratev1.ExplainRequest) (*quoratev1.ExplainResponse, error) {
	hasCustom := q.GetDomain() == "team2"
	if q.GetOnlyDenials() {
		return &quoratev1.ExplainResponse{NoKeyLimits: !hasCustom && !l.isOld}, nil
	}
	l.plans.Add(1)
	limit := &quoratev1.ExplainedLimit{
		Rule: q.GetDomain() + "/user", Account: &quoratev1.Account{Key: q.GetDomain() + "|user=ann"},
	}
	if hasCustom {
		limit.Temporary = []*quoratev1.TemporaryLimit{{Limit: "9 per minute"}}
	}
	return &quoratev1.ExplainResponse{Limits: []*quoratev1.ExplainedLimit{limit}}, nil
}

func (l *searchedLeader) start(t *testing.T) *Cluster {
	return startLeader(t, func(server *grpc.Server) {
		quoratev1.RegisterAdminServer(server, l)
		quoratev1.RegisterAccountsServer(server, l)
		quoratev1.RegisterBlocksServer(server, l)
	})
}

// startLeader serves some services until the test ends.
func startLeader(t *testing.T, register func(*grpc.Server)) *Cluster {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	register(server)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // until Stop
	cluster := NewCluster(nil, listener.Addr().String())
	t.Cleanup(func() {
		cluster.Close()
		server.Stop()
		serving.Wait()
	})
	return cluster
}

func TestASearchForAValueExplainsOnlyDomainsWithCustomLimits(t *testing.T) {
	const document = "domain: team%d\ndescriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 5}}]"
	var sources []quota.Source
	for i := range 5 {
		sources = append(sources, quota.Source{Name: fmt.Sprint(i), Text: fmt.Sprintf(document, i)})
	}
	set, err := rules.Accepted(sources)
	if err != nil {
		t.Fatal(err)
	}
	for isOld, wantPlans := range map[bool]int32{false: 1, true: 4} {
		leader := &searchedLeader{isOld: isOld}
		holders, err := New(Config{Cluster: leader.start(t)}).holdersOf(t.Context(), set, set.Domains(), "ann")
		var domains []string
		for _, h := range holders {
			domains = append(domains, h.domain)
		}
		if err != nil || !slices.Equal(domains, []string{"team1", "team2"}) {
			t.Errorf("old leader %t: have ann in %v, %v", isOld, domains, err)
		}
		if searches, plans := leader.searches.Load(), leader.plans.Load(); searches != 1 || plans != wantPlans {
			t.Errorf("old leader %t: have %d searches and %d plans, want 1 and %d", isOld, searches, plans, wantPlans)
		}
	}
}
