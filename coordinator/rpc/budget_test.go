package rpc

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// stubBooks accepts all reports and changes. Collect takes collectDelay.
type stubBooks struct {
	collectDelay time.Duration
	collected    atomic.Int32
}

func (*stubBooks) Book(context.Context, Sender, *budget.Request) (budget.Response, error) {
	return budget.Response{}, nil
}

func (*stubBooks) Due(context.Context, Sender) (budget.Set, error) { return 0, nil }

func (*stubBooks) Peek(func(View)) error { return ErrNotLeader }

func (*stubBooks) Amend(context.Context, *budget.Amendment) error { return nil }

func (b *stubBooks) Collect(ctx context.Context, _ budget.Set) error {
	select {
	case <-time.After(b.collectDelay):
		b.collected.Add(1)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

const testKey = "api|user=ann"

func fullRound() *quoratev1.BookRequest {
	return &quoratev1.BookRequest{
		Sender: &quoratev1.Sender{Cluster: "c", Region: "eu", Agent: "a1", Incarnation: "i"}, Read: 6, WallUs: 7, Leaving: true,
		Batches: []*quoratev1.Batch{{
			Shard: uint32(budget.ShardOf(testKey)), Id: 2, Prev: 1, First: true,
			Entries: []*quoratev1.Spent{{Key: []byte(testKey), NetMicrotokens: -3, ChosenMicrotokens: 4}},
		}},
		Wants: []*quoratev1.Want{{Key: []byte(testKey), LeastMicrotokens: 5, TotalMicrotokens: 8, ChosenMicrotokens: 9}},

		Lookups: [][]byte{[]byte(testKey)},
		Doubts:  []*quoratev1.Spent{{Key: []byte(testKey), NetMicrotokens: 10, MadeUs: 11}},
	}
}

func TestEveryFieldOfARoundArrives(t *testing.T) {
	want := budget.Request{
		Batches: []budget.Batch{
			{
				Shard: budget.ShardOf(testKey), ID: 2, Prev: 1, First: true,
				Entries: []budget.Entry{{Key: testKey, Net: -3, Chosen: 4}},
			},
		},
		Wants: []budget.Want{{Key: testKey, Least: 5, Total: 8, Chosen: 9}}, Read: 6, Wall: 7, Leaving: true,
		Lookups: []quota.Key{testKey}, Doubts: []budget.Entry{{Key: testKey, Net: 10, Made: 11}},
	}
	if have, err := toRound(fullRound()); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
}

func TestMalformedRoundsAreRefused(t *testing.T) {
	_, _, conn := serve(t, func(cfg *Config) { cfg.Books = new(stubBooks) })
	type round = *quoratev1.BookRequest
	long := func(m round) {
		for i := range maxBatchBytes/60_000 + 1 { // the suffix after # does not affect the shard
			m.Batches[0].Entries = append(m.Batches[0].Entries,
				&quoratev1.Spent{Key: fmt.Appendf(nil, "%s#%060000d", testKey, i)})
		}
	}
	for want, change := range map[string]func(round){
		"no region":                func(m round) { m.Sender = nil },
		"no incarnation":           func(m round) { m.Sender.Incarnation = "" },
		"wall_us":                  func(m round) { m.WallUs = -1 },
		"shard: 64 is above":       func(m round) { m.Batches[0].Shard = 64 },
		"field id":                 func(m round) { m.Batches[0].Id = 0 },
		"has two batches":          func(m round) { m.Batches = append(m.Batches, &quoratev1.Batch{Shard: m.Batches[0].Shard, Id: 3}) },
		"key: empty":               func(m round) { m.Batches[0].Entries[0].Key = nil },
		"entries[0]: malformed":    func(m round) { m.Batches[0].Shard ^= 1 },
		"key: repeated":            func(m round) { m.Batches[0].Entries = append(m.Batches[0].Entries, m.Batches[0].Entries[0]) },
		"net_microtokens":          func(m round) { m.Batches[0].Entries[0].NetMicrotokens = int64(-quota.MaxTokens - 1) },
		"chosen_microtokens":       func(m round) { m.Batches[0].Entries[0].ChosenMicrotokens = -1 },
		"their keys exceed":        long,
		"entries: has 131073":      func(m round) { m.Batches[0].Entries = make([]*quoratev1.Spent, maxBatchEntries+1) },
		"field lookups":            func(m round) { m.Lookups = make([][]byte, maxWants) },
		"lookups[0]":               func(m round) { m.Lookups[0] = nil },
		"doubts[0]":                func(m round) { m.Doubts[0].MadeUs = 0 },
		"field wants":              func(m round) { m.Wants = make([]*quoratev1.Want, maxWants+1) },
		"wants[0]: malformed":      func(m round) { m.Batches = nil },
		"field least_microtokens":  func(m round) { m.Wants[0].LeastMicrotokens = -1 },
		"field total_microtokens:": func(m round) { m.Wants[0].TotalMicrotokens = int64(quota.MaxTokens + 1) },
	} {
		m := fullRound()
		change(m)
		if _, err := quoratev1.NewBudgetClient(conn).Book(t.Context(), m); status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
}

func TestAnAgentBooksForItsOwnRegionOnly(t *testing.T) {
	ca := identitytest.New(t)
	_, _, plain := serve(t, func(cfg *Config) { cfg.TLS, cfg.Books = ca.Server("coordinator/n1"), new(stubBooks) })
	for who, want := range map[string]codes.Code{"agent/eu/a1": codes.OK, "agent/us/a1": codes.PermissionDenied, "operator/ann": codes.PermissionDenied} {
		client := quoratev1.NewBudgetClient(as(t, plain.Target(), ca, who))
		_, bookErr := client.Book(t.Context(), fullRound())
		_, dueErr := client.Due(t.Context(), &quoratev1.DueRequest{Sender: fullRound().GetSender()})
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
			err := (&Server{cfg: Config{Books: books}}).flush(t.Context(), budget.All)
			if have := books.collected.Load(); err != nil || have != want || time.Since(start) > billing.FlushWithin {
				t.Errorf("have %v and %d batches after %v, want %d", err, have, time.Since(start), want)
			}
		})
	}
}

// Every batch that passes validation must be accepted by the books, and no request may make the planner panic.
func FuzzRound(f *testing.F) {
	seed, err := proto.Marshal(fullRound())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Fuzz(func(t *testing.T, data []byte) {
		var m quoratev1.BookRequest
		if proto.Unmarshal(data, &m) != nil {
			return
		}
		req, err := toRound(&m)
		if err != nil {
			return
		}
		books := budget.NewBooks()
		planner := budget.NewPlanner()
		books.Follow(budget.Config{Cluster: quota.NewestVersion, Version: 1, Regions: []string{"eu"}})
		lines := books.Snapshot().Lines
		for i := range req.Batches {
			req.Batches[i].Prev = lines[req.Batches[i].Shard].Last
		}
		if err := books.Post(planner.Receive(1, 1, books, "eu", &req)); err != nil {
			t.Fatal(err)
		}
		fromRound(planner.Answer(2, books, "eu", &req))
	})
}
