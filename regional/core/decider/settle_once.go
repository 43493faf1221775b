package decider

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// Settlement is the plan of a settlement that counts once. Package settle drives it, in the place of the stages of a
// decision. Nothing denies a settlement, so its enforced limits, shadow limits and meters need only one take for each
// partition of the store. Each take carries a mark, and charges nothing if the store has that mark already.
//
// The in-memory fallback cannot see marks, so it never stands in for a take. After an error, the caller tries again
// with a new plan.
type Settlement struct {
	t          *task
	partitions int
}

var errWaitsForStore = fmt.Errorf("%w: %w", enforce.ErrStoreDown, errNotAsked)

// PlanSettlement plans a settlement that has passed Validate, for a store with some partitions. Call End afterwards.
// The error says that it is invalid, or is ErrStoreDown if the agent may not ask the store yet. It is for quorate's own
// use.
func (e *Enforcer) PlanSettlement(now time.Duration, req enforce.Request, partitions int) (*Settlement, error) {
	s, err := e.rules(&req)
	if err != nil {
		return nil, err
	}
	t := e.newTask(now, s, &req)
	t.planBy(s)
	if t.plan.refusal != nil { // a rule that is newer than Validate would store a secret: charge the other descriptors
		t.req = e.Conceal(req)
		t.planBy(s)
	}
	if e.bypassesStore(&t.plan) || t.owesAny() {
		e.tasks.Put(t)
		return nil, errWaitsForStore
	}
	t.path = slowPath
	return &Settlement{t, partitions}, nil
}

// Incarnation returns that of the store for which the plan is made. Any other refuses its takes.
func (s *Settlement) Incarnation() string { return s.t.snap.Incarnation }

// Partitions returns those in which the settlement has keys.
func (s *Settlement) Partitions() (all usage.Set) {
	for i := range s.t.items {
		if it := &s.t.items[i]; it.isAsked() {
			all |= usage.Only(s.partitionOf(it))
		}
	}
	return all
}

func (s *Settlement) partitionOf(it *item) int { return usage.ShardOf(it.ask.Key) % s.partitions }

// isAsked reports whether an item of a settlement goes to the store. A limit does even without a cost, because the
// response shows what it has left.
func (it *item) isAsked() bool { return !it.count.meter || it.ask.Cost != 0 }

// Take charges the keys of one of the Partitions, and writes a mark with them. After ErrStale, a new plan may succeed.
func (s *Settlement) Take(ctx context.Context, partition int, mark enforce.Mark) (enforce.TakeResult, error) {
	t := s.t
	t.last = t.last.emptied()
	for i := range t.items {
		if it := &t.items[i]; it.isAsked() && s.partitionOf(it) == partition {
			t.last.add(it, it.question)
		}
	}
	res, err := t.sendMarked(ctx, &t.last, mark)
	t.updateCache(&t.last, &cache.Query{At: t.now, Asks: t.last.asks}, &res, err == nil)
	if err != nil {
		t.last.asks = nil // the store may still be reading them
		t.noteFailure(ctx, &res, err)
		return res, err
	}
	if res.Admitted {
		t.recordStepUsage(&t.last, res.Verdicts)
		t.rememberLevels(&t.last, res.Verdicts)
	}
	answered := res
	answered.Verdicts = t.mergeVerdicts(&t.last, res.Verdicts)
	answered.Admitted = true // by this take, or by the one that has written the mark
	t.setVerdicts(&answered)
	return res, nil
}

// sendMarked makes the store call for a step of a Settlement, and sets the verdicts of its budgets.
func (t *task) sendMarked(ctx context.Context, s *step, mark enforce.Mark) (enforce.TakeResult, error) {
	take := enforce.Take{
		Incarnation: t.snap.Incarnation, Config: t.snap.Version, Asks: s.asks, Mark: mark, Patient: !t.e.outage.Down(),
	}
	if len(s.budgets) == 0 {
		return t.e.callStore(ctx, take)
	}
	isPartitioned := !t.e.connected(t.snap.now())
	take.Budgets = make([]usage.Check, len(s.budgets))
	for i := range s.budgets {
		b := &s.budgets[i]
		b.policy = policyOf(&b.ask, isPartitioned && b.ask.Mode == bucket.ModeAllow, false)
		take.Budgets[i] = b.item.budgetState.check(&b.question, b.policy)
		take.Budgets[i].Purpose = usage.Settlement // its mark survives a failover, so its costs need a write ID
	}
	res, outcomes, err := t.e.callWithReporter(ctx, quota.MicrosOf(t.now), take)
	for i := range outcomes {
		b := &s.budgets[i]
		b.verdict = b.item.budgetState.recordOutcome(outcomes[i], b.policy)
	}
	return res, err
}

// End keeps in memory what the takes have left uncharged, because a line had no table or no space. If into is not nil,
// all partitions must have answered, and it gets the decision. The settlement must not be used afterwards.
func (s *Settlement) End(ctx context.Context, into *enforce.Decision) {
	t := s.t
	for i := range t.counts {
		t.counts[i].charged = true // what no take has charged is left to the next plan
	}
	t.record(ctx)
	if into != nil {
		t.observe(&t.enforced, false)
		t.observe(&t.shadows, false)
		t.answer(into)
		t.noteDecided()
	}
	t.e.tasks.Put(t)
}

// StoreIsDown reports whether the store has not answered since its last failure.
func (e *Enforcer) StoreIsDown() bool { return e.outage.Down() }
