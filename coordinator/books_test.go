package coordinator

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const monthly = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
`

// budgetCluster starts a cluster with the rules monthly.
func budgetCluster(t *testing.T, size int) *cluster {
	t.Helper()
	c := newCluster(t, size)
	c.rules(monthly)
	return c
}

func dial(t *testing.T, m *member) *grpc.ClientConn {
	t.Helper()
	conn, err := newClient(m.cfg.GRPCAddr, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func fromEU() *quoratev1.Sender {
	return &quoratev1.Sender{Region: "eu", Agent: "a1", Incarnation: "store-eu"}
}

// book sends a request to whoever leads, until it is answered.
func (c *cluster) book(req *quoratev1.BookRequest) (resp *quoratev1.BookResponse) {
	c.t.Helper()
	eventually(c.t, "a round", func() bool {
		var err error
		resp, err = quoratev1.NewBudgetClient(dial(c.t, c.leader())).Book(c.t.Context(), req)
		return err == nil
	})
	return resp
}

// spending returns the next batch of eu, in which ada has spent some tokens.
func (c *cluster) spending(tokens uint64) *quoratev1.BookRequest {
	c.t.Helper()
	shard := usage.ShardOf(ada)
	last := c.book(&quoratev1.BookRequest{Sender: fromEU(), Read: uint64(usage.Only(shard))}).GetTables()[0].GetLast()
	return &quoratev1.BookRequest{Sender: fromEU(), WallUs: time.Now().UnixMicro(), Batches: []*quoratev1.Batch{{
		Shard: uint32(shard), Id: last + 1, Prev: last, Entries: []*quoratev1.Spent{{Key: []byte(ada), NetMicrotokens: int64(quota.Whole(tokens))}},
	}}}
}

// used returns the whole tokens that the leader has booked of a key.
func (c *cluster) used(k quota.Key) (used int) {
	c.leader().node.fsm.View(func(l *ledger.Ledger) { used = int(l.Books().Usage(k).Used / quota.Token) })
	return used
}

func TestABatchIsBookedOnceAcrossLeaders(t *testing.T) {
	bubbletest.Run(t, testABatchIsBookedOnceAcrossLeaders)
}

func testABatchIsBookedOnceAcrossLeaders(t *testing.T) {
	c := budgetCluster(t, 3)
	req := c.spending(7)
	for range 2 {
		a := c.book(req).GetAnswers()[0]
		if hints := a.GetHints(); a.GetLast() != req.GetBatches()[0].GetId() || len(hints) != 1 || hints[0].GetUsedMicrotokens() != 7e6 || c.used(ada) != 7 {
			t.Fatalf("have %v and %d booked, want 7", a, c.used(ada))
		}
		old := c.leader()
		c.kill(old)
		c.leader()
		c.start(old)
	}
	c.agree()
	_, err := quoratev1.NewBudgetClient(dial(t, c.followers(c.leader())[0])).Book(t.Context(), req)
	if _, follower := quoratev1.Leader(err); !follower {
		t.Errorf("a follower answers %v", err)
	}
}

func TestALeaderThatIsCutOffAnswersNoRound(t *testing.T) {
	bubbletest.Run(t, testALeaderThatIsCutOffAnswersNoRound)
}

func testALeaderThatIsCutOffAnswersNoRound(t *testing.T) {
	for _, reads := range []bool{true, false} { // each needs a leader that has not noticed yet
		c := budgetCluster(t, 3)
		req, old := c.spending(7), c.leader()
		if reads {
			req = &quoratev1.BookRequest{Sender: fromEU(), Read: 1}
		}
		c.network.set(old.cfg.RaftAddr, true)
		if resp, err := quoratev1.NewBudgetClient(dial(t, old)).Book(t.Context(), req); err == nil {
			t.Errorf("have the answer %v", resp)
		}
	}
}

func TestWhoMayBook(t *testing.T) {
	t.Parallel()
	c := budgetCluster(t, 1)
	client, batches := quoratev1.NewBudgetClient(dial(t, c.leader())), c.spending(1).GetBatches()
	if errs, err := c.leader().node.Propose(t.Context(), ledger.OpenSession{Region: "eu", Incarnation: "store-eu"}); err != nil || errs[0] != nil {
		t.Fatal(errs, err)
	}
	for _, tt := range []struct {
		reason, cluster, region, store, next string
		books, reads                         codes.Code
	}{
		{"the store of the session", "", "eu", "store-eu", "", codes.OK, codes.OK},
		{"a failover before the session has moved", "", "eu", "store-eu", "newer", codes.OK, codes.OK},
		{"a failover after the session has moved", "", "eu", "older", "store-eu", codes.OK, codes.OK},
		{"a second store", "", "eu", "other", "", codes.FailedPrecondition, codes.OK},
		{"a second store after its failover", "", "eu", "other", "newer", codes.FailedPrecondition, codes.OK},
		{"a region without a session", "", "us", "other", "", codes.OK, codes.OK},
		{"an unknown region", "", "mars", "other", "", codes.NotFound, codes.NotFound},
		{"another cluster", "other", "eu", "store-eu", "", codes.FailedPrecondition, codes.FailedPrecondition},
	} {
		from := &quoratev1.Sender{Cluster: tt.cluster, Region: tt.region, Agent: "a1", Incarnation: tt.store}
		from.NextIncarnation = tt.next
		if _, err := client.Book(t.Context(), &quoratev1.BookRequest{Sender: from, Batches: batches}); status.Code(err) != tt.books {
			t.Errorf("%s books: have %v, want %v", tt.reason, err, tt.books)
		}
		if _, err := client.Book(t.Context(), &quoratev1.BookRequest{Sender: from, Read: 1}); status.Code(err) != tt.reads {
			t.Errorf("%s reads: have %v, want %v", tt.reason, err, tt.reads)
		}
		if _, err := client.Due(t.Context(), &quoratev1.DueRequest{Sender: from}); status.Code(err) != tt.books {
			t.Errorf("%s polls: have %v, want %v", tt.reason, err, tt.books)
		}
	}
}

func TestCollectWaitsForTheBatchThatItAsksFor(t *testing.T) {
	t.Parallel()
	c := budgetCluster(t, 1)
	c.book(c.spending(1))
	n, line := c.leader().node, usage.Only(usage.ShardOf(ada))
	ctx, cancel := context.WithCancel(t.Context())
	collected := make(chan error, 1)
	go func() { collected <- books{n}.Collect(ctx, line) }()
	defer cancel()
	client := quoratev1.NewBudgetClient(dial(t, c.leader()))
	eventually(t, "the line is due", func() bool {
		due, _ := client.Due(ctx, &quoratev1.DueRequest{Sender: fromEU()})
		return usage.Set(due.GetLines())&line != 0
	})
	select {
	case err := <-collected:
		t.Fatalf("it has returned %v before the batch", err)
	default:
	}
	eventually(t, "the batch is collected", func() bool {
		c.book(c.spending(1))
		return len(collected) > 0
	})
	if err := <-collected; err != nil {
		t.Error(err)
	}
}
