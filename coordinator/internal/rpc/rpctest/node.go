package rpctest

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// Node is the node of a Server, with answers set by the test.
type Node struct {
	rpc.Node // for methods that no test here calls

	mu   sync.Mutex
	sync func(context.Context, quota.SyncRequest, bool) (quota.SyncResponse, error)
	gone []string
	told []quota.SyncRequest // reports

	Err    error // of Read and Edit
	Ledger *ledger.Ledger
	Leader rpc.Hint // the result of Hint
	// Before and After are what happens just before and after an edit is applied.
	Before, After func()
}

func (n *Node) Sync(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error) {
	n.mu.Lock()
	f := n.sync
	n.mu.Unlock()
	return f(ctx, req, fresh)
}

func (n *Node) Report(req quota.SyncRequest) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.told = append(n.told, req)
	return nil
}

func (n *Node) Gone(region, agent string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.gone = append(n.gone, region+"/"+agent)
}

func (n *Node) Read(_ context.Context, read func(rpc.View)) error {
	if n.Err != nil {
		return n.Err
	}
	read(n.View())
	return nil
}

func (n *Node) Turn(context.Context) (func(), error) { return func() {}, nil }

func (n *Node) Edit(_ context.Context, op ledger.Op, read func(rpc.View, ledger.Result)) error {
	if n.Err != nil {
		return n.Err
	}
	n.Before()
	res := n.Apply(op)
	n.After()
	if err := res.Err(0); err != nil {
		return err
	}
	read(n.View(), res)
	return nil
}

// Apply commits an operation, without Before and After.
func (n *Node) Apply(op ledger.Op) ledger.Result {
	return n.Ledger.Apply(n.Ledger.Index()+1, ledger.Batch{Term: 1, Ops: []ledger.Op{op}})
}

// View returns the state, as Read shows it.
func (n *Node) View() rpc.View {
	timing := quota.DefaultTiming()
	return rpc.View{
		Ledger: n.Ledger, Term: planner.NewTerm(n.Ledger.Term(), n.Ledger, timing),
		Activity: activity.New(), Timing: timing, Budgets: budget.NewPlanner(),
	}
}

func (n *Node) Activity(activity.Question) (activity.View, error) {
	return activity.View{Effect: activity.Effect{Keys: 2, Denied: 30}}, n.Err
}

func (n *Node) AddNode(string) error { return n.Err }

func (n *Node) RemoveNode(string) error { return rpc.ErrMember }

func (n *Node) StepDownTo(string) error { return n.Err }

func (n *Node) StepDown() error { return n.Err }

func (n *Node) Status() rpc.Status { return rpc.Status{Node: "n1", Role: "follower"} }

func (n *Node) Hint() rpc.Hint { return n.Leader }

// Answer sets how syncs are answered. The default is Echo.
func (n *Node) Answer(f func(context.Context, quota.SyncRequest, bool) (quota.SyncResponse, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sync = f
}

// Echo accepts every sync.
func Echo(_ context.Context, req quota.SyncRequest, _ bool) (quota.SyncResponse, error) {
	return quota.SyncResponse{Seq: req.Seq, Session: 1, TTL: time.Second, Agents: 1}, nil
}

// GoneAgents returns the calls of Gone so far, as region/agent.
func (n *Node) GoneAgents() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.gone)
}

// Reports returns the calls of Report so far.
func (n *Node) Reports() []quota.SyncRequest {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.told)
}
