package agentapi_test

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func validRound() *quoratev1.BookRequest {
	return &quoratev1.BookRequest{
		Sender:  &quoratev1.Sender{Cluster: "c", Region: "eu", Agent: "a1", Incarnation: "i"},
		Batches: []*quoratev1.Batch{{Shard: 3, Id: 2, Prev: 1}},
	}
}

func TestMalformedRoundsAreRefused(t *testing.T) {
	_, _, conn := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.Books = new(rpctest.StubBooks) })
	type round = *quoratev1.BookRequest
	for want, change := range map[string]func(round){
		"no region":          func(m round) { m.Sender = nil },
		"no incarnation":     func(m round) { m.Sender.Incarnation = "" },
		"shard: 64 is above": func(m round) { m.Batches[0].Shard = 64 },
	} {
		m := validRound()
		change(m)
		_, err := quoratev1.NewBudgetClient(conn).Book(t.Context(), m)
		if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
}

func TestAnAgentBooksForItsOwnRegionOnly(t *testing.T) {
	ca := identitytest.New(t)
	_, _, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) {
		cfg.TLS = ca.Server("coordinator/n1")
		cfg.Books = new(rpctest.StubBooks)
	})
	for who, want := range map[string]codes.Code{
		"agent/eu/a1": codes.OK, "agent/us/a1": codes.PermissionDenied, "operator/ann": codes.PermissionDenied,
	} {
		client := quoratev1.NewBudgetClient(rpctest.As(t, plain.Target(), ca, who))
		_, bookErr := client.Book(t.Context(), validRound())
		_, dueErr := client.Due(t.Context(), &quoratev1.DueRequest{Sender: validRound().GetSender()})
		if status.Code(bookErr) != want || status.Code(dueErr) != want {
			t.Errorf("%s: have %v and %v, want %v", who, bookErr, dueErr, want)
		}
	}
}
