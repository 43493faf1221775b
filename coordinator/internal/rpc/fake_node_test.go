package rpc

import (
	"context"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
)

// node is the node of a Server, with answers set by the test.
type node struct {
	Node // for methods that no test here calls

	mu     sync.Mutex
	sync   func(context.Context, quota.SyncRequest, bool) (quota.SyncResponse, error)
	gone   []string
	told   []quota.SyncRequest // reports
	err    error               // of Read and Edit
	ledger *ledger.Ledger
	hint   Hint
	// before and after are what happens just before and after an edit is applied.
	before, after func()
}

func (n *node) Sync(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error) {
	n.mu.Lock()
	f := n.sync
	n.mu.Unlock()
	return f(ctx, req, fresh)
}

func (n *node) Report(req quota.SyncRequest) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.told = append(n.told, req)
	return nil
}

func (n *node) Gone(region, agent string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.gone = append(n.gone, region+"/"+agent)
}

func (n *node) Read(_ context.Context, read func(View)) error {
	if n.err != nil {
		return n.err
	}
	read(n.view())
	return nil
}

func (n *node) Turn(context.Context) (func(), error) { return func() {}, nil }

func (n *node) Edit(_ context.Context, op ledger.Op, read func(View, ledger.Result)) error {
	if n.err != nil {
		return n.err
	}
	n.before()
	res := n.apply(op)
	n.after()
	if err := res.Err(0); err != nil {
		return err
	}
	read(n.view(), res)
	return nil
}

func (n *node) apply(op ledger.Op) ledger.Result {
	return n.ledger.Apply(n.ledger.Index()+1, ledger.Batch{Term: 1, Ops: []ledger.Op{op}})
}

func (n *node) view() View {
	timing := quota.DefaultTiming()
	return View{Ledger: n.ledger, Term: planner.NewTerm(n.ledger.Term(), n.ledger, timing), Activity: activity.New(), Timing: timing}
}

func (n *node) Activity(activity.Question) (activity.View, error) {
	return activity.View{Effect: activity.Effect{Keys: 2, Denied: 30}}, n.err
}

func (n *node) AddNode(string) error { return n.err }

func (n *node) RemoveNode(string) error { return ErrMember }

func (n *node) StepDownTo(string) error { return n.err }

func (n *node) StepDown() error { return n.err }

func (n *node) Status() Status { return Status{Node: "n1", Role: "follower"} }

func (n *node) Hint() Hint { return n.hint }

func (n *node) answer(f func(context.Context, quota.SyncRequest, bool) (quota.SyncResponse, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync = f
}

func echo(_ context.Context, req quota.SyncRequest, _ bool) (quota.SyncResponse, error) {
	return quota.SyncResponse{Seq: req.Seq, Session: 1, TTL: time.Second, Agents: 1}, nil
}
