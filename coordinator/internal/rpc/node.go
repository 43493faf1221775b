package rpc

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
)

// Node is what the services need from the node. All methods are called concurrently. Sync, Report,
// Read, Activity and Edit return ErrNotLeader at a follower, and ErrNotReady at a new leader that does not
// serve yet.
type Node interface {
	// Sync answers one request, after a leadership check that began after the call. If ctx ends
	// before, the session is not renewed. fresh says that req is the first one of its stream. Then
	// the agent may not have got the last answer, and repeats what it reported in that request.
	Sync(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error)
	// Report takes a request that needs no answer (Seq 0). It does not renew the session.
	Report(req quota.SyncRequest) error
	// Gone notes that an agent's stream is closed.
	Gone(region, agent string)
	// Read calls read with the ledger and the planner, and then checks that this node led at some
	// moment after the call. The View must not be used after read has returned.
	Read(ctx context.Context, read func(View)) error
	// Activity answers from memory, without a leadership check.
	Activity(activity.Question) (activity.View, error)
	// Turn waits until this edit may begin, before anything is read for it: the regions that answer have the
	// last one. Call done after the edit. After an error nothing has changed, and done does nothing.
	Turn(ctx context.Context) (done func(), err error)
	// Edit commits an operation, and calls read with its outcome and a state that includes it and
	// perhaps later edits. After an error, read is not called. If the ledger has refused the
	// operation, the error is the ledger's. After ErrNotLeader, ErrNotReady or ErrNotApplied the
	// operation will never be applied. After any other error the outcome is unknown.
	Edit(ctx context.Context, op ledger.Op, read func(View, ledger.Result)) error
	// Status returns what every node knows without asking others.
	Status() Status
	// Hint returns the leader, as far as this node knows.
	Hint() Hint
	// AddNode, RemoveNode and StepDown change the nodes of the cluster, at the leader only. After
	// ErrMember nothing has changed.
	AddNode(node string) error
	RemoveNode(member string) error
	StepDown() error
	// StepDownTo is StepDown with a named successor.
	StepDownTo(node string) error
}

// View is the state that Read and Edit show.
type View struct {
	Ledger *ledger.Ledger
	Term   *planner.Term
	// Budgets is the planner of Ledger.Books.
	Budgets *budget.Planner
	// Activity has what the regions have admitted and denied lately.
	Activity *activity.Log
	// Now is the leader's time since its term began.
	Now quota.Micros
	// Timing has the times of the lease protocol.
	Timing quota.Timing
}

// Hint is the leader and its gRPC address. Empty fields are unknown.
type Hint struct{ Node, Address string }

// Status is the state of one node.
type Status struct {
	Node, Cluster, Role, Leader, LeaderAddress string
	Term, Applied, Commit                      uint64
	Hash                                       [32]byte
	Members                                    []Member
	Waiting                                    []Member // nodes that ask to be admitted
	Missing                                    []string // without them a new cluster does not start
	Version                                    string
	Ready                                      bool
	Accounts                                   int
	// Headroom is the smallest distance to the Bound in this term. HeadroomOK is set at a leader
	// that has got reports.
	Headroom   quota.Tokens
	HeadroomOK bool
	// RulesProblem says why the rules of the node's source are not in force. It is empty if they are, or if the
	// node has no source.
	RulesProblem string
	// DiskProblem says why the node waits for disk space before it starts. It is empty if it does not.
	DiskProblem string
	// MigrationProblem says for what this leader waits before it migrates old data. It is empty if it does not wait.
	MigrationProblem string
	// StuckRegions have an agent that reaches this follower, but not the leader.
	StuckRegions []string
	// TimeZoneData says where the node's time zones come from. TimeZones has a digest of each zone that the rules name.
	TimeZoneData string
	TimeZones    map[string]string
	// Clock is the node's wall clock. BooksTime is the time by which billing periods end, and 0 without accounts.
	Clock, BooksTime quota.Micros
	// Webhook is nil unless the node leads, and has a webhook.
	Webhook *WebhookStatus
	// CrowdedRules are the IDs of the rules whose keys have lately asked for more leases than this leader could make.
	CrowdedRules []string
}

// Member is one member of the cluster: a node with its data directory. Answers is set at a leader that the
// member has answered lately.
type Member struct {
	ID, Node, Address string
	Voter, Answers    bool
}

var (
	// ErrNotLeader means that this node does not lead, or cannot prove that it does.
	ErrNotLeader = errors.New("this node is not the leader")
	// ErrNotReady means that this node has just been elected and does not serve yet.
	ErrNotReady = errors.New("this node has just been elected and is catching up; try again")
	// ErrMigrating means that the leader waits for regions before it migrates old data. The text says for which.
	ErrMigrating = errors.New("the leader has to migrate data of an older release, and waits for the regions")
	// ErrCarryingOver means that the rules cannot be edited until the regions have moved the usage of old data.
	ErrCarryingOver = errors.New("edits of the rules wait until all regions have moved their usage into budgets")
	// ErrNotApplied means that a proposal was not and will not be applied.
	ErrNotApplied = errors.New("the change was not applied; try again")
	// ErrUnknown means that a proposal may or may not be applied, now or later.
	ErrUnknown = errors.New("it is not known whether the change was applied; read the state and try again")
	// ErrTooLarge means that a change does not fit one log entry.
	ErrTooLarge = errors.New("the change is too large")
	// ErrMember means that a node cannot be added or removed. The text says why.
	ErrMember = errors.New("the members were not changed")
	// ErrRuleSource means that the rules come from a directory or from servers.
	ErrRuleSource = errors.New("the coordinators take their rules from")
)

// WebhookStatus describes the leader's backlog of webhook events.
type WebhookStatus struct {
	// Waiting counts the undelivered events. OldestAge is 0 if there are none.
	Waiting   int
	OldestAge time.Duration
	// Problem is the last delivery error. It is cleared when the backlog is empty.
	Problem string
	// Paused is the time until delivery resumes.
	Paused time.Duration
}
