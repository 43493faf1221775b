package agentloop

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
)

// Config sets up a Loop. All fields are required.
type Config struct {
	Keeper lease.Config
	Link   Link
	Store  Store
	Fence  *Fence
	Local  Local
	Demand Demand
	Events Events

	// Prepare is called before a configuration is adopted. It may block, or return the maximum time that it still needs.
	// The loop then does nothing else, and calls it again with each step.
	Prepare func(context.Context, *quota.Config) (wait quota.Micros)

	// Clocks reads the clocks of the machine. All waits are on the monotonic one.
	Clocks func() lease.Clock
	// Time is kept to the cluster's time.
	Time *Clock
	// WithTimeout is context.WithTimeout on these clocks, and StoreTimeout bounds one call of the store.
	WithTimeout  func(context.Context, time.Duration) (context.Context, context.CancelFunc)
	StoreTimeout time.Duration
}

// Loop is an agent's heartbeat with the leader. Each sync reports demand, and its answer renews the region's session
// and brings leases and rules, which the loop writes to the store. lease.Keeper makes the protocol's decisions; Loop
// does the I/O. It is a state machine driven by Step, so that the simulator can run it. It is not safe for concurrent
// use.
type Loop struct {
	cfg      Config
	keeper   *lease.Keeper
	state    state
	outbox   outbox
	refusals refusals
	remote   *decider.Remote // nil if Local has no remote charges
	// seen is the region's state as it was read for the last sync, with the renewals since.
	seen bucket.State
	// config is the version of the configuration that decisions used at the last followConfig.
	config uint64
	// census is the ID of the last one that Local has got, and scan is nil unless the leader has ordered one.
	census uint64
	scan   *scan
	// status lacks what Status takes from the keeper and from seen.
	status Status
}

// state is what a Loop is doing: resting, expiring, dropping, asking or applying.
type state interface {
	// step does what is due. wait is 0 if more may be due at once.
	step(ctx context.Context, l *Loop) (next state, wait quota.Micros)
}

// never is the wait when no timer is needed.
const never = quota.Micros(math.MaxInt64)

// Status is a Loop's state, for operators.
type Status struct {
	Phase       lease.Phase
	Session     quota.SessionID
	Incarnation string
	Agents      int
	// Problem is the last one since a report was sent.
	Problem string
	// UnknownRegion says that the coordinators did not know the region when they last answered.
	UnknownRegion bool
	// NoRules says why the coordinators last answered that they have no rules for this region yet, or is empty.
	NoRules string
}

// New returns a loop whose first step begins a sync.
func New(cfg Config) *Loop {
	cfg.Demand.Collect(cfg.Clocks().Mono) // the first report is about the time from now on
	l := &Loop{cfg: cfg, keeper: lease.New(cfg.Keeper), state: resting{}, remote: cfg.Local.Remote()}
	l.outbox.applied = map[quota.Key]quota.Applied{}
	return l
}

// Step does the next thing that is due, and returns when to call it again: 0 for at once. Call it sooner when the link
// has a message or has ended, and after Urgent; and soon after Demand or Local.Config has changed, or a local-first
// rate limit was used. A call that is too early does no harm. If ctx has ended, a sync that would have to wait fails.
func (l *Loop) Step(ctx context.Context) (wait quota.Micros) {
	l.sendRemoteCharges()
	l.state, wait = l.state.step(ctx, l)
	if wait == 0 {
		return 0
	}
	return min(wait, l.stepScan(ctx))
}

// Resting reports whether the loop is between two syncs, and done with the last message.
func (l *Loop) Resting() bool { return l.state == resting{} }

// Urgent says that some key needs the coordinator now.
func (l *Loop) Urgent() { l.outbox.urgent = true }

// Leave makes the next step of a resting loop begin a sync that says that the agent is shutting down. Call it for
// each attempt. storeEnds says that the region's store ends with the agent.
func (l *Loop) Leave(storeEnds bool) { l.keeper.Leave(l.cfg.Clocks(), storeEnds) }

// Status returns what the loop knows now.
func (l *Loop) Status() Status {
	s := l.status
	s.Phase, s.Session, s.Incarnation = l.keeper.Phase(l.cfg.Clocks()), l.seen.Session, l.seen.Incarnation
	return s
}

// resting is the state between two syncs.
type resting struct{}

// step begins a sync, or else takes one message: a push, or the end of the stream. A sync that is due goes first,
// because a slow store must not delay the renewal of the session.
func (resting) step(ctx context.Context, l *Loop) (state, quota.Micros) {
	now := l.cfg.Clocks()
	l.followConfig(now.Mono)
	later := min(l.outbox.checkTimer(now.Mono), l.checkUsageTimer())
	wait := l.keeper.NextSync(now, l.pending())
	if wait == 0 {
		return l.begin(ctx), 0
	}
	switch m, err := l.take(); {
	case err != nil:
		l.closeLink(err)
		return resting{}, 0
	case m != nil:
		return l.receive(ctx, m, nil), 0
	}
	return resting{}, min(wait, later)
}

// pending returns what decides when the next sync is due.
func (l *Loop) pending() lease.Pending {
	p := l.outbox.forSync(l.cfg.Demand)
	p.LeaseLeft = l.cfg.Local.LastLeaseLeft()
	return p
}

// followConfig notices when decisions use another configuration, also if another agent had the region
// adopt it, and makes a sync confirm it.
func (l *Loop) followConfig(now quota.Micros) {
	was := l.config
	switch l.config = l.cfg.Local.Config(); {
	case l.config == was:
	case was == 0:
		l.outbox.due = true // no tokens were prefetched before
	default:
		l.outbox.dueBy(now + prefetchExpiry)
	}
}

// take returns the next message of the link, or why its stream has ended, or neither.
func (l *Loop) take() (*Message, error) {
	m, lost, err := l.cfg.Link.Take()
	if lost {
		l.outbox.due = true // the answer repeats what was not confirmed
	}
	return m, err
}

// closeLink closes the link because of err, and backs off unless err is a redirect.
func (l *Loop) closeLink(err error) {
	l.setLeaderUp(false)
	if moved := l.cfg.Link.Close(err); moved {
		l.keeper.Redirected(l.cfg.Clocks())
		return
	}
	l.backOff(err)
}

// backOff gives up the open sync, and puts off the next one.
func (l *Loop) backOff(err error) {
	l.keeper.Failed(l.cfg.Clocks())
	l.problem(err)
}

func (l *Loop) problem(err error) {
	if !errors.Is(err, context.Canceled) {
		l.status.Problem = err.Error()
		l.cfg.Events.Problem(err)
	}
}

func (l *Loop) now() quota.Micros { return l.cfg.Clocks().Mono }

// timed runs f with the store's timeout.
func (l *Loop) timed(ctx context.Context, verb string, f func(context.Context) error) error {
	ctx, cancel := l.cfg.WithTimeout(ctx, l.cfg.StoreTimeout)
	defer cancel()
	if err := f(ctx); err != nil {
		return fmt.Errorf("%s: %w", verb, err)
	}
	return nil
}
