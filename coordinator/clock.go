package coordinator

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/wallclock"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// All that cannot be undone goes by one confirmed time: closing a period, renewing, erasing, and ending a temporary
// limit or a block. The leader's wall clock passes two guards:
//
//	wall clock ──► without glitches (wallclock) ──► capped by the regions' clocks (budget.Planner.Time)
//
// Both guards err towards the past, which is safe for ending things but not for beginning them. Agents compare the end
// of a ban with the cluster's time, which is the median of all clocks, so a duration counts from the start time
// instead: see awaitStart.

// awaitClocksFor is how long a new leader waits for the clock of any region, before it trusts its own.
const awaitClocksFor = 10 * quota.Second

// wallClock is wallclock.Clock.Now.
type wallClock func() (unix, ignored quota.Micros)

func newWallClock(followJumps bool) wallClock {
	if followJumps {
		return func() (unix, ignored quota.Micros) { return rpc.UnixTime(), 0 }
	}
	start := time.Now()
	return wallclock.New(func() (monotonic, wall quota.Micros) {
		now := time.Now()
		return quota.MicrosOf(now.Sub(start)), quota.Micros(now.UnixMicro())
	}).Now
}

// wall returns the node's Unix time, without glitches.
func (n *Node) wall() quota.Micros {
	unix, _ := n.clock()
	return unix
}

// watchClock reads the clock each second and logs its jumps, until ctx ends. Followers do so too, so that an election
// during a glitch changes nothing.
func (n *Node) watchClock(ctx context.Context) error {
	for hadJumped := false; ctx.Err() == nil; pause(ctx, time.Second) {
		_, ignored := n.clock()
		switch {
		case ignored != 0 && !hadJumped:
			n.log.Warn("the wall clock has jumped; periods and temporary limits follow it unless it is corrected in time",
				"by", ignored.Duration().Round(time.Second).String(), "within", wallclock.Probation.Duration().String())
		case ignored == 0 && hadJumped:
			n.log.Info("the wall clock is followed again")
		}
		hadJumped = ignored != 0
		if t := n.serving.Load(); t != nil && !hadJumped && t.now() >= awaitClocksFor {
			t.with(func(quota.Micros, *ledger.Ledger) { t.books.TrustOwnClock() })
		}
	}
	return nil
}

// observeClock takes the clock of an agent from its sync. An idle region sends no budget rounds that would bring it.
func (t *term) observeClock(now quota.Micros, l *ledger.Ledger, req *quota.SyncRequest) {
	if isOwnAgent(l, req) {
		t.books.ObserveClock(now, req)
		t.clocks.Observe(now, req)
	}
}

// clusterTime returns quota.SyncResponse.Time. The caller holds the term's lock.
func (t *term) clusterTime(now quota.Micros, l *ledger.Ledger, req *quota.SyncRequest) quota.Micros {
	if !isOwnAgent(l, req) {
		return 0
	}
	wall, jump := t.node.clock()
	return t.clocks.ClusterTime(now, wall+jump)
}

func isOwnAgent(l *ledger.Ledger, req *quota.SyncRequest) bool {
	return (req.Cluster == "" || req.Cluster == l.Cluster()) && l.Region(req.Region) != nil
}

// confirmedTime is budget.Planner.Time. The caller holds the term's lock.
func (t *term) confirmedTime(now quota.Micros, l *ledger.Ledger) (at quota.Micros, doubtful bool) {
	if l.Books() == nil {
		return t.node.wall(), false
	}
	return t.books.Time(now, t.node.wall(), l.Books())
}

// awaitTime returns the confirmed time. After downtime, it waits for a region, or until awaitClocksFor.
func (t *term) awaitTime(ctx context.Context) (at quota.Micros, err error) {
	err = t.awaitBooks(ctx, func(now quota.Micros, l *ledger.Ledger) (wait quota.Micros, _ error) {
		var doubtful bool
		at, doubtful = t.confirmedTime(now, l)
		if doubtful {
			wait = quota.MicrosOf(retryDelay)
		}
		return wait, nil
	})
	if err != nil && ctx.Err() != nil {
		return 0, fmt.Errorf("%w: no region has confirmed the time yet; start an agent, or retry", rpc.ErrNotApplied)
	}
	return at, err
}

// errJumpUnconfirmed means that only the leader's machine knows of its clock's jump, which may be a glitch or a fix.
var errJumpUnconfirmed = fmt.Errorf(
	"%w: the leader's clock has jumped ahead, and no agent has confirmed the time; start an agent, or retry in %v",
	rpc.ErrNotApplied, wallclock.Probation.Duration())

// awaitStart returns the time from which a duration counts that begins now. That is the confirmed time, unless the
// clocks of the agents and of this machine agree on a later one. If clocks disagree, a new leader waits for all
// regions, or until awaitClocksFor.
func (t *term) awaitStart(ctx context.Context) (at quota.Micros, err error) {
	if _, err := t.awaitTime(ctx); err != nil {
		return 0, err
	}
	err = t.awaitBooks(ctx, func(now quota.Micros, l *ledger.Ledger) (wait quota.Micros, _ error) {
		confirmed, _ := t.confirmedTime(now, l)
		wall, jump := t.node.clock()
		vote := t.clocks.Vote(now, wall+jump)
		at = max(confirmed, vote.Agreed)
		isDisputed := vote.Latest-confirmed > wallclock.MaxStep
		expectsRegions := now < awaitClocksFor && vote.Regions < len(l.Regions())
		switch {
		case isDisputed && expectsRegions:
			return quota.MicrosOf(retryDelay), nil
		case jump > 0 && vote.Regions == 0:
			return 0, errJumpUnconfirmed
		}
		return 0, nil
	})
	if err != nil && ctx.Err() != nil {
		return 0, fmt.Errorf("%w: the clocks disagree, and not all regions have reported theirs; retry", rpc.ErrNotApplied)
	}
	return at, err
}

// confirmedClock implements rpc.Clock.
type confirmedClock struct{ node *Node }

func (c confirmedClock) Now(ctx context.Context) (quota.Micros, error) {
	t, err := c.node.servedTerm()
	if err != nil {
		return 0, err
	}
	return t.awaitTime(ctx)
}

func (c confirmedClock) Start(ctx context.Context) (quota.Micros, error) {
	t, err := c.node.servedTerm()
	if err != nil {
		return 0, err
	}
	return t.awaitStart(ctx)
}

// booksTime returns the time of the books. It is 0 without accounts, because the leader does not advance it then.
func (n *Node) booksTime() (at quota.Micros) {
	n.fsm.View(func(l *ledger.Ledger) {
		if b := l.Books(); b != nil && b.Len() > 0 {
			at = b.Now()
		}
	})
	return at
}
