package world

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// lines is the budget state in a region's store. All methods are no-ops on a nil receiver.
type lines struct {
	r     *region
	store *allowance.Lines
	seen  *bookcheck.Store
	loss  loss
	// writes holds all ticketed writes. reversals indexes the reversed ones by the reversal's write ID.
	writes, reversals map[usage.WriteID]*ticketedWrite
	// numbered has the lines of which the books know a batch, and its number.
	numbered usage.Set
	// forgotAt is when the books last lost the lines or their write IDs, or -1.
	forgotAt quota.Micros
	// overlong has the lines whose hints may outlast their period: see noteAge.
	overlong usage.Set
	// sweeps lets the agents share their sweeps.
	sweeps allowance.SweepLog
	// keptUntil is how long, in the books' time, they must keep the lines of a forcibly removed region, or 0.
	keptUntil quota.Micros
	// reportsTo received the last round. For any request after knownFrom, it knows whether the region reported it.
	reportsTo *leader
	knownFrom quota.Micros
	marks     marks
	// isKillDue says that an agent is to be killed amid its next settlements.
	isKillDue bool
	// wipe empties the store, and rollBack reverts it to the last call of replicate.
	wipe, rollBack func()
	// replicatedIn is the incarnation of the store to which rollBack returns.
	replicatedIn int
}

func newLines(r *region) *lines {
	if r.w.budgets == nil {
		return nil
	}
	l := &lines{r: r, store: new(allowance.Lines), seen: r.w.budgets.check.Store(r.name), marks: newMarks()}
	l.writes = map[usage.WriteID]*ticketedWrite{}
	l.reversals = map[usage.WriteID]*ticketedWrite{}
	l.forgotAt = -1
	l.replicate()
	l.wipe = l.rollBack
	return l
}

func (l *lines) observer() observer { return l.r.w.observer }

// replicate snapshots the lines, to model a replica that lags from now on.
func (l *lines) replicate() {
	if l == nil {
		return
	}
	replica := l.store.Clone()
	rolledBack := l.seen.Replica()
	marks := maps.Clone(l.marks.stored)
	l.replicatedIn = l.r.lives
	l.rollBack = func() {
		l.rollBackMarks(marks)
		l.loseStore(l.unreported())
		l.loss.unnoticed++
		l.revive(replica)
		l.store = replica.Clone()
		rolledBack()
	}
}

// lose drops all data, or only the writes that were not replicated.
func (l *lines) lose(all bool) {
	switch {
	case l == nil:
	case all:
		l.wipe()
	default:
		l.rollBack()
		if l.replicatedIn != l.r.lives { // in Redis, a line names the incarnation of its last answer
			l.store.Distrust()
		}
	}
}

// restart tells the lines that the store has a new incarnation, after lose.
func (l *lines) restart() {
	if l != nil {
		l.store.Distrust()
		l.loss.unanswered = usage.All
		l.marks.incarnatedAt = l.r.w.loop.Now()
		l.loss.unnoticed--
	}
}

// noteReport notes a round that reaches a leader.
func (l *lines) noteReport(to *leader, req *usage.Request) {
	isUndated := func(b usage.Batch) bool {
		return slices.ContainsFunc(b.Entries, func(e usage.Entry) bool { return e.Made == 0 })
	}
	isNew := cmp.Or(l.reportsTo, l.r.w.leaders[0]) != to
	if isNew || slices.ContainsFunc(req.Batches, isUndated) {
		l.knownFrom = l.r.w.wall() + tolerance.BooksClock
	}
	l.reportsTo = to
}

// time reads the store's clock, which also drifts during skipped time.
func (l *lines) time() quota.Micros { return l.r.clock.Read(l.r.w.loop.Now() + l.r.w.budgets.skipped) }

// linesPort implements usage.Store on top of port.
type linesPort struct{ port }

func (p linesPort) Take(ctx context.Context, asks []usage.Check) ([]usage.Verdict, error) {
	res, err := p.port.Take(ctx, enforce.Take{Budgets: asks, Patient: true})
	return res.Budgets, err
}

func (p linesPort) Seal(ctx context.Context, due, force usage.Set, id uint64) ([]usage.Batch, usage.Set, error) {
	l := p.a.region.lines
	var batches []usage.Batch
	if _, err := p.call(ctx, longStoreTimeout, func() {
		batches = l.store.Seal(due, force, id)
		l.seen.Sealed(batches)
		l.noteSealed(batches, id)
	}); err != nil {
		return nil, 0, err
	}
	idle := due
	for _, b := range batches {
		idle &^= usage.Only(b.Shard)
	}
	p.a.rounds.part.Reported(idle)
	return batches, due, nil
}

func (p linesPort) Apply(ctx context.Context, answers []usage.Answer) error {
	l := p.a.region.lines
	_, err := p.call(ctx, longStoreTimeout, func() {
		l.noteAnswers(answers)
		l.observer().Answered(l.r.name, answers)
		l.store.Apply(l.time(), answers)
		l.seen.Applied(answers)
	})
	return err
}

// The log of sweeps survives the loss of the lines, as in a Redis Cluster that loses another node than the log's. That
// is the harder case, because a lost log grants the next sweep at once.

func (p linesPort) ClaimSweep(ctx context.Context, every quota.Micros) (usage.SweepClaim, error) {
	l := p.a.region.lines
	var claim usage.SweepClaim
	if _, err := p.call(ctx, longStoreTimeout, func() { claim = l.sweeps.Claim(l.time(), every) }); err != nil {
		return usage.SweepClaim{}, err
	}
	if !claim.Granted {
		l.r.w.count("sweeps left to another agent")
	}
	return claim, nil
}

func (p linesPort) FinishSweep(ctx context.Context, number uint64, booked usage.Set) error {
	l := p.a.region.lines
	_, err := p.call(ctx, longStoreTimeout, func() { l.sweeps.Finish(number, booked) })
	return err
}
