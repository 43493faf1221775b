package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestALineReportsLostWrites(t *testing.T) {
	t.Parallel()
	for _, isLost := range []bool{false, true} {
		r := newLoggingRegion(t)
		r.charge("ann", 1)
		r.do("save")
		if isLost {
			r.charge("ann", 2)
		}
		if err := r.server.Restart(true); err != nil {
			t.Fatal(err)
		}
		restricted(t, r.server)
		for _, want := range []bool{isLost, false} {
			b := r.sealAnnsLine()
			if b.First != want {
				t.Errorf("with a lost write %t: First is %t, want %t", isLost, b.First, want)
			}
			r.answer([]usage.Batch{b})
		}
	}
}

func TestACallWithoutAReceiptIsUnbilledIfItsLineGoesOn(t *testing.T) {
	t.Parallel()
	for _, want := range []error{nil, allowance.ErrUnknown} {
		r := newLoggingRegion(t)
		earlier := r.sealAnnsLine()
		// It was sent clearly after the line began, to an incarnation that has ended.
		missing := receipt{store: r.store, key: r.store.head(0) + "call", incarnation: "earlier"}
		missing.sentAt = time.Now().Add(time.Minute)
		missing.continuity.pending = usage.Only(earlier.Shard)
		wantOutcome := func(when string, want error) {
			t.Helper()
			time.Sleep(recheckAfter)
			if _, err := missing.admits(t.Context(), 0, []usage.Check{spend("ann", 1)}); !errors.Is(err, want) {
				t.Errorf("%s: have %v, want %v", when, err, want)
			}
		}
		wantOutcome("at first", allowance.ErrPending)
		r.answer([]usage.Batch{earlier})
		wantOutcome("after a batch that was sealed earlier", allowance.ErrPending)

		later := r.sealAnnsLine()
		a := usage.Answer{Shard: later.Shard, To: later.ID, Last: later.ID}
		if want != nil {
			missing.sentAt = time.Now()
			a.Last = 7 // a break
		}
		repeat(t, func() error { return r.store.budgets.Apply(t.Context(), []usage.Answer{a}) })
		wantOutcome("after a later batch", want)
	}
}

// stallAtReceipts is a hook that pauses a server once, when a new connection reads receipts, until that has timed out.
type stallAtReceipts struct {
	t      *testing.T
	server *redistest.Server
	isDone atomic.Bool
}

func (*stallAtReceipts) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (*stallAtReceipts) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (h *stallAtReceipts) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		readsReceipts := cmds[0].Name() == "get" && strings.Contains(fmt.Sprint(cmds[0].Args()), "call:")
		if !readsReceipts || h.isDone.Swap(true) {
			return next(ctx, cmds)
		}
		ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		defer cancel()
		pauseErr := h.server.Pause()
		err := next(ctx, cmds)
		if failed := errors.Join(pauseErr, h.server.Resume()); failed != nil {
			h.t.Error(failed)
		}
		return err
	}
}

// chargeAfterAStall charges ann on a new connection to her server, whose handshake stalls. It checks that she is billed
// what was admitted. client is the store's client of that server.
func chargeAfterAStall(t *testing.T, s *Store, server *redistest.Server, client *redis.Client) {
	t.Helper()
	hook := &stallAtReceipts{t: t, server: server}
	client.AddHook(hook)
	said(t, server, "CLIENT", "KILL", "TYPE", "normal")

	var served quota.Tokens
	eventually(t, "ann is served", func() bool {
		res, err := s.Take(t.Context(), enforce.Take{Budgets: []usage.Check{spend("ann", 3)}})
		if len(res.Strays) > 0 && hook.isDone.Load() {
			t.Fatalf("a call has failed on a connection that should have been closed: %v", err)
		}
		if res.Admitted {
			served += 3
		}
		return err == nil
	})
	if !hook.isDone.Load() {
		t.Fatal("no handshake has stalled")
	}
	if billed := book(t, s.Budgets())["ann"]; billed != served || served == 0 {
		t.Errorf("ann is billed %d for %d", billed, served)
	}
}

// The late reply of the handshake is a MOVED, because the receipt is on another node.
func testAStallInAClusterHandshake(t *testing.T, c *redistest.Cluster) {
	s := openAt(t, c.URL(), nil)
	connected(t, s)
	giveTables(t, s.Budgets(), 100)
	nodeOf := func(k quota.Key) *redis.Client {
		node, err := s.cluster.client.MasterForKey(t.Context(), s.budgets.line(usage.ShardOf(k)).head)
		succeed(t, err)
		return node
	}
	annsNode := nodeOf("ann")
	others := slices.DeleteFunc(apart(partitions), func(k quota.Key) bool { return nodeOf(k) == annsNode })
	mustTake(t, s.Budgets(), spend(others[0], 1))

	hasAnn := func(server *redistest.Server) bool { return server.Addr() == annsNode.Options().Addr }
	chargeAfterAStall(t, s, c.Nodes[slices.IndexFunc(c.Nodes, hasAnn)], annsNode)
}

func TestAConnectionWhoseHandshakeStallsIsNotUsed(t *testing.T) {
	t.Parallel()
	server := redistest.Run(t)
	s := openAt(t, server.URL(), nil)
	giveTables(t, s.Budgets(), 100)
	mustTake(t, s.Budgets(), spend("bob", 1))
	chargeAfterAStall(t, s, server, s.client.Load())
}
