package coordinator

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// setTerm sets the term that this node serves, nil for none.
func (n *Node) setTerm(t *term) {
	n.serving.Store(t)
	n.checkRules()
	n.updateHealth()
}

// servedTerm returns the term that this node serves.
func (n *Node) servedTerm() (*term, error) {
	if t := n.serving.Load(); t != nil {
		return t, nil
	}
	if why := n.whyNotMigrated(); why != nil {
		return nil, why
	}
	if !n.opened.Load() { // Raft has not started yet
		return nil, rpc.ErrNotLeader
	}
	// Leadership is not updated while Raft hangs on its disk, even after the node has begun to stop.
	if now, _ := n.raft.Leadership(); now.Leading && n.raft.Leads(now.Term) && !n.draining.Load() {
		return nil, rpc.ErrNotReady
	}
	return nil, rpc.ErrNotLeader
}

// Sync implements rpc.Node.
func (n backend) Sync(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error) {
	n.noteReach(req)
	t, err := n.servedTerm()
	if errors.Is(err, rpc.ErrMigrating) { // the stream stays open, which shows that the region is there
		refusal := &quota.Refusal{Code: quota.RefusedBusy, Message: err.Error()}
		return quota.SyncResponse{Seq: req.Seq, Cluster: n.cluster(), Refusal: refusal}, nil
	}
	if err != nil {
		return quota.SyncResponse{}, err
	}
	if why := n.missingRules(); why != nil {
		return quota.SyncResponse{Seq: req.Seq, Cluster: n.cluster(), Refusal: refuseWithoutRules(why)}, nil
	}
	t.noteDropped(ctx, req)
	return t.sync(ctx, req, fresh)
}

// Report implements rpc.Node.
func (n backend) Report(req quota.SyncRequest) error {
	t, err := n.servedTerm()
	if errors.Is(err, rpc.ErrMigrating) { // as in Sync
		return nil
	}
	if err != nil {
		return err
	}
	t.report(req)
	return nil
}

// Gone implements rpc.Node.
func (n backend) Gone(region, agent string) {
	t, err := n.servedTerm()
	if err != nil {
		return
	}
	t.with(func(now quota.Micros, l *ledger.Ledger) {
		t.planner.Gone(now, region, agent)
		t.clocks.Gone(region, agent)
	})
	t.scheduleNow()
}

// Read implements rpc.Node. It checks the leadership after reading. This proves that the
// state was not older than the call.
func (n backend) Read(ctx context.Context, read func(rpc.View)) error {
	t, err := n.servedTerm()
	if err != nil {
		return err
	}
	t.view(read)
	_, err = t.verify(ctx)
	return err
}

// view calls read with the ledger and the planner.
func (t *term) view(read func(rpc.View)) {
	t.withChore(func(now quota.Micros, l *ledger.Ledger) {
		read(rpc.View{Ledger: l, Term: t.planner, Budgets: t.books.planner, Activity: t.activity, Now: now, Timing: t.node.cfg.Timing})
	})
}

// Activity implements rpc.Node.
func (n backend) Activity(q activity.Question) (activity.View, error) {
	t, err := n.servedTerm()
	if err != nil {
		return activity.View{}, err
	}
	return t.activity.Look(t.now(), q), nil
}

// Edit implements rpc.Node. It needs no leadership check: a committed entry stays committed,
// even if the term is over.
func (n backend) Edit(ctx context.Context, op ledger.Op, read func(rpc.View, ledger.Result)) error {
	t, err := n.servedTerm()
	if err != nil {
		return err
	}
	res, err := t.edit(ctx, []ledger.Op{op})
	if errors.Is(err, rpc.ErrNotApplied) && (n.draining.Load() || !n.raft.Leads(t.number)) {
		err = fmt.Errorf("%w: %w", rpc.ErrNotLeader, err) // so the caller asks the next leader
	}
	if err == nil {
		err = res.Errs[0]
	}
	if err != nil {
		return err
	}
	t.view(func(v rpc.View) { read(v, res) })
	return nil
}

// Propose commits operations and returns one error for each, nil if it was applied. After
// rpc.ErrUnknown the operations may or may not be applied.
func (n backend) Propose(ctx context.Context, ops ...ledger.Op) ([]error, error) {
	t, err := n.servedTerm()
	if err != nil {
		return nil, err
	}
	res, err := t.edit(ctx, ops)
	return res.Errs, err
}

// maxRollout is how long an edit waits for the regions to adopt the one before it.
const maxRollout = 2 * time.Second

// Turn implements rpc.Node. A region that skips a configuration begins with little of the limits that are new to it:
// others may have used them before. So one edit after the other waits for the rollout of the last one, but not for long.
func (n backend) Turn(ctx context.Context) (done func(), err error) {
	none := func() {}
	t, err := n.servedTerm()
	if err != nil {
		return none, err
	}
	select {
	case t.editing <- struct{}{}:
	case <-ctx.Done():
		return none, fmt.Errorf("%w: %w", rpc.ErrNotApplied, ctx.Err())
	}
	done = func() { <-t.editing }
	wait, cancel := context.WithTimeout(ctx, maxRollout)
	defer cancel()
	for out := false; !out && wait.Err() == nil; pause(wait, 20*time.Millisecond) {
		t.with(func(now quota.Micros, l *ledger.Ledger) { out = t.planner.RolledOut(now, l) })
	}
	if ctx.Err() != nil { // the caller has given up
		done()
		return none, fmt.Errorf("%w: %w", rpc.ErrNotApplied, ctx.Err())
	}
	return done, nil
}

// Hint implements rpc.Node. The ledger has the address of its last leader. The address is
// used only if Raft names the same leader.
func (n backend) Hint() rpc.Hint {
	if !n.opened.Load() {
		return rpc.Hint{}
	}
	h := rpc.Hint{Node: n.raft.Status().Leader}
	n.fsm.View(func(l *ledger.Ledger) {
		if l.Leader().Node == h.Node {
			h.Address = l.Leader().Address
		}
	})
	return h
}

// Status implements rpc.Node.
func (n backend) Status() rpc.Status {
	r, hint, last := n.raftStatus(), n.Hint(), n.fsm.Last()
	s := rpc.Status{
		Node: r.Node, Role: r.Role, Leader: r.Leader, LeaderAddress: hint.Address,
		Term: r.Term, Applied: last.Index, Commit: r.Commit, Hash: last.Hash,
		Version: n.cfg.Version, Ready: n.ready() == nil, Missing: n.missingNodes(), RulesProblem: n.rulesProblem(),
	}
	n.fsm.View(func(l *ledger.Ledger) { s.Cluster, s.Accounts = l.Cluster(), l.Len() })
	s.TimeZoneData, s.TimeZones = n.zones()
	s.Clock = rpc.UnixTime()
	s.BooksTime = n.booksTime()
	s.StuckRegions = n.stuckRegions()
	s.DiskProblem = n.diskProblem()
	if why := n.whyNotMigrated(); why != nil {
		s.MigrationProblem = why.Error()
	}
	for _, m := range r.Members {
		s.Members = append(s.Members, rpc.Member{ID: m.ID, Node: m.Node, Address: m.Address, Voter: m.Voter, Answers: m.Answers})
	}
	for _, w := range r.Waiting {
		s.Waiting = append(s.Waiting, rpc.Member{Node: w.Node, Address: w.Address})
	}
	if t := n.serving.Load(); t != nil {
		t.mu.Lock()
		s.Headroom, s.HeadroomOK = t.headroom.Worst()
		s.CrowdedRules = t.planner.Crowded(t.now())
		t.mu.Unlock()
		s.Webhook = t.webhookStatus()
	}
	return s
}

// missingNodes returns the nodes without which a new cluster does not start.
func (n *Node) missingNodes() []string {
	if n.opened.Load() {
		return nil
	}
	missing, _ := n.missing.Load().([]string)
	return missing
}

// diskProblem returns why the node waits for disk space, "" if it does not.
func (n *Node) diskProblem() string {
	problem, _ := n.diskFull.Load().(string)
	return problem
}

// raftStatus returns the status of Raft, or that of a starting node if Raft has not started.
func (n *Node) raftStatus() raftnode.Status {
	if n.opened.Load() {
		return n.raft.Status()
	}
	s := raftnode.Status{Node: n.cfg.Node, Role: "starting"}
	if n.diskProblem() != "" {
		return s // its members are in its log, and the initial ones would look like those of a second cluster
	}
	servers, _ := raftnode.ParseCluster(n.cfg.InitialCluster) // checked by Validate
	for _, m := range servers {
		s.Members = append(s.Members, raftnode.Member{Node: m.Node, Address: m.Address, Voter: true})
	}
	return s
}

// AddNode implements rpc.Node.
func (n backend) AddNode(node string) error {
	return n.changeMembers(func() error { return n.raft.Add(node) })
}

// RemoveNode implements rpc.Node.
func (n backend) RemoveNode(member string) error {
	return n.changeMembers(func() error { return n.raft.Remove(member) })
}

// StepDown implements rpc.Node.
func (n backend) StepDown() error { return n.changeMembers(n.raft.StepDown) }

// StepDownTo is StepDown with a chosen successor, for the Leadership service.
func (n backend) StepDownTo(node string) error {
	return n.changeMembers(func() error { return n.raft.StepDownTo(node) })
}

func (n *Node) changeMembers(change func() error) error {
	if _, err := n.servedTerm(); err != nil {
		return err
	}
	err := change()
	for _, e := range []struct{ from, to error }{
		{raftnode.ErrNotLeader, rpc.ErrNotLeader}, {raftnode.ErrMember, rpc.ErrMember},
		{raftnode.ErrNotApplied, rpc.ErrNotApplied}, {raftnode.ErrUnknown, rpc.ErrUnknown},
	} {
		if errors.Is(err, e.from) {
			return fmt.Errorf("%w: %s", e.to, strings.TrimPrefix(err.Error(), e.from.Error()+": "))
		}
	}
	return err
}

// cluster returns the cluster id, "" before the cluster has one.
func (n *Node) cluster() (id string) {
	n.fsm.View(func(l *ledger.Ledger) { id = l.Cluster() })
	return id
}
