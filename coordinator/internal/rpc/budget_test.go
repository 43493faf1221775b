package rpc

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// stubBooks accepts all reports and changes. Collect takes collectDelay.
type stubBooks struct {
	collectDelay time.Duration
	collected    atomic.Int32
}

func (*stubBooks) Book(context.Context, Sender, *usage.Request) (usage.Response, error) {
	return usage.Response{}, nil
}

func (*stubBooks) Due(context.Context, Sender) (usage.Set, error) { return 0, nil }

func (*stubBooks) Peek(func(View)) error { return ErrNotLeader }

func (*stubBooks) Amend(context.Context, *budget.Amendment) error { return nil }

func (b *stubBooks) Collect(ctx context.Context, _ usage.Set) error {
	select {
	case <-time.After(b.collectDelay):
		b.collected.Add(1)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func validRound() *quoratev1.BookRequest {
	return &quoratev1.BookRequest{
		Sender:  &quoratev1.Sender{Cluster: "c", Region: "eu", Agent: "a1", Incarnation: "i"},
		Batches: []*quoratev1.Batch{{Shard: 3, Id: 2, Prev: 1}},
	}
}

func TestMalformedRoundsAreRefused(t *testing.T) {
	_, _, conn := serve(t, func(cfg *Config) { cfg.Books = new(stubBooks) })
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
	_, _, plain := serve(t, func(cfg *Config) { cfg.TLS, cfg.Books = ca.Server("coordinator/n1"), new(stubBooks) })
	for who, want := range map[string]codes.Code{
		"agent/eu/a1": codes.OK, "agent/us/a1": codes.PermissionDenied, "operator/ann": codes.PermissionDenied,
	} {
		client := quoratev1.NewBudgetClient(as(t, plain.Target(), ca, who))
		_, bookErr := client.Book(t.Context(), validRound())
		_, dueErr := client.Due(t.Context(), &quoratev1.DueRequest{Sender: validRound().GetSender()})
		if status.Code(bookErr) != want || status.Code(dueErr) != want {
			t.Errorf("%s: have %v and %v, want %v", who, bookErr, dueErr, want)
		}
	}
}

func TestFlushCollectsTwiceAndGivesUpOnSlowRegions(t *testing.T) {
	for collectDelay, want := range map[time.Duration]int32{100 * time.Millisecond: 2, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			books := &stubBooks{collectDelay: collectDelay}
			start := time.Now()
			err := (&Server{cfg: Config{Books: books}}).flush(t.Context(), usage.All)
			if have := books.collected.Load(); err != nil || have != want || time.Since(start) > billing.FlushWithin {
				t.Errorf("have %v and %d batches after %v, want %d", err, have, time.Since(start), want)
			}
		})
	}
}
