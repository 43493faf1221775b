package decider

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// Decide answers a request. now is a monotonic clock. An error means that there is no answer: the
// request is invalid, no rules are loaded, or the caller has cancelled ctx. If the store is unavailable,
// that is not an error. A request with a late cost (see HasLateCost) cannot be cancelled.
func (e *Enforcer) Decide(ctx context.Context, now time.Duration, req enforce.Request) (enforce.Decision, error) {
	var d enforce.Decision
	err := e.DecideInto(ctx, now, req, &d)
	return d, err
}

// DecideInto is Decide without its allocations: it overwrites an earlier decision, and reuses its slices.
func (e *Enforcer) DecideInto(
	ctx context.Context, now time.Duration, req enforce.Request, into *enforce.Decision,
) error {
	w, err := e.begin(ctx, now, &req, into, e.cfg.Leases != nil)
	for w != nil {
		waited, applied := e.cfg.Leases.Await(ctx, w.Keys, w.Most)
		*into, w, err = w.Resume(ctx, waited, applied)
	}
	return err
}

// Begin is Decide without the wait for a lease. If the request should wait, Begin returns a Wait,
// and the caller waits in its own way. Begin does not need Config.Leases.
func (e *Enforcer) Begin(ctx context.Context, now time.Duration, req enforce.Request) (enforce.Decision, *Wait, error) {
	var d enforce.Decision
	w, err := e.begin(ctx, now, &req, &d, true)
	return d, w, err
}

// begin validates a request, and tries three shortcuts that need no store: a block, a repeat of a request that
// prefetched tokens have just paid for, and an unknown descriptor in a strict domain. Otherwise it runs the stages.
func (e *Enforcer) begin(
	ctx context.Context, now time.Duration, req *enforce.Request, into *enforce.Decision, mayWait bool,
) (*Wait, error) {
	s, err := e.rules(req)
	if err != nil {
		*into = enforce.Decision{}
		return nil, err
	}
	if denyBlocked(e, s, req, into) {
		e.chargeDespiteBan(ctx, now, s, req)
		return nil, nil
	}
	if decideRepeat(e, now, s, req, into) || denyUnmatched(e, s, req, into) {
		return nil, nil
	}
	t := e.newTask(now, s, req)
	t.mayWait = mayWait
	if mayWait {
		t.setDeadline(ctx)
	}
	return t.run(ctx, stageMatch, into)
}

// stage is a state of the machine that decides a request. The package comment draws the transitions.
type stage uint8

const (
	stageMatch stage = iota
	stageAsk
	stageWait
	stageAwaitCharge
	stageOverdraw
	stageShadow
	stageDiagnose
	stageFallBack
	stageRecord
	// These leave the loop.
	stageAnswer
	stageSuspend
	stageCancel
)

// run executes stages from next on. It ends with a decision in into, with an error if the caller has cancelled, or with
// a Wait if the request has to pause. Returning a Wait instead of blocking lets the simulator run this code.
func (t *task) run(ctx context.Context, next stage, into *enforce.Decision) (*Wait, error) {
	for {
		switch next {
		case stageMatch:
			next = t.match(ctx)
			ctx = t.detach(ctx)
		case stageAsk:
			next = t.ask(ctx)
		case stageWait:
			next = t.wait(ctx)
		case stageAwaitCharge:
			next = t.awaitCharge(ctx)
		case stageOverdraw:
			next = t.overdraw(ctx)
		case stageShadow:
			next = t.shadow(ctx)
		case stageDiagnose:
			next = t.diagnose(ctx)
		case stageFallBack:
			next = t.fallBack(ctx)
		case stageRecord:
			next = t.record(ctx)
		case stageAnswer:
			return nil, t.finish(ctx, into)
		case stageSuspend:
			return t.suspended, nil
		case stageCancel:
			return nil, t.abort(into, fmt.Errorf("decide: %w", cmp.Or(ctx.Err(), t.err)))
		}
	}
}

// finish ends the task with its decision, and tells the agent's counters about it.
func (t *task) finish(ctx context.Context, into *enforce.Decision) error {
	if t.plan.refusal != nil {
		return t.abort(into, t.plan.refusal)
	}
	t.answer(into)
	t.endCharges()
	t.noteDecided()
	t.noteOffenders()
	t.noteProbes(ctx)
	t.noteRefunds(into.Over)
	if into.Prefetched && !t.banned {
		t.snap.repeats.keep(t)
	}
	t.e.tasks.Put(t)
	return nil
}

// abort ends the task without a decision, and returns why.
func (t *task) abort(into *enforce.Decision, why error) error {
	t.endCharges()
	*into = enforce.Decision{}
	return why
}

// task is the working state of one request: the limits that it matched, their verdicts so far, and its waits and
// errors. Tasks are pooled to avoid allocations. One goroutine owns a task at a time.
type task struct {
	e       *Enforcer
	req     enforce.Request
	snap    *snapshot // the rules of plan
	plan    plan      // the limits to check, with their costs
	outcome           // their verdicts so far

	arrivedAt  time.Duration
	timeToWait time.Duration // from its arrival to its deadline: see deadline.go
	now        time.Duration // its arrival plus its waits
	waited     time.Duration // all its waits together

	mayWait   bool
	inShadow  bool  // by the agent's setting or the domain's switch, at the request's arrival
	banned    bool  // a ban has denied the request, so the task only charges its late costs
	suspended *Wait // set for stageSuspend
	remote    remoteState

	// leftToReporter are the meters whose final costs are in an abandoned call. It outlasts a new plan.
	leftToReporter []quota.Key

	err      error // why the last stage that needed the store has no answer, nil if it has one
	restarts int   // how often it has started again with newer rules after ErrStale, since the last wait
	timeout  timeoutCause
	// unanswered is TakeResult.Unanswered of its last call.
	unanswered time.Duration

	verdicts []bucket.Verdict // buffer for an answer of the cache
	merged   []bucket.Verdict // buffer for the verdicts of a step with budgets
}

// newTask returns a reset task from the pool, which keeps its buffers.
func (e *Enforcer) newTask(now time.Duration, s *snapshot, req *enforce.Request) *task {
	t := e.tasks.Get().(*task)
	t.e = e
	t.req = *req
	t.snap = s
	t.arrivedAt = now
	t.timeToWait = 0
	t.now = now
	t.plan.plannedAt = 0
	t.waited = 0
	t.mayWait = false
	t.inShadow = e.isInShadow(req.Domain)
	t.banned = false
	t.suspended = nil
	t.remote = remoteState{}
	t.leftToReporter = nil
	t.err = nil
	t.restarts = 0
	t.timeout = noTimeout
	t.unanswered = 0
	return t
}

// planBy matches the request against the rules of s. It discards any earlier plan, with its verdicts.
func (t *task) planBy(s *snapshot) {
	t.snap = s
	makePlan(t.e, s, t.now, &t.req, &t.plan)
	if t.banned {
		t.plan.keepOnlyLateCosts()
	}
	t.followAccounts()
	t.settleHolds()
	t.classifyCosts()
	t.outcome.reset(&t.plan)
	t.skipLeftToReporter()
	if t.req.RatesRefunded {
		t.skipRefunded()
	}
	t.stampAccounts()
	t.configureFallbacks()
}

// Validate returns the error that Decide would return for req because it is invalid, or because no rules are loaded.
func (e *Enforcer) Validate(req enforce.Request) error {
	s, err := e.rules(&req)
	if err != nil {
		return err
	}
	return e.checkSecrets(s, &req)
}

// rules returns the snapshot that decides the request, or an error if the request is invalid.
func (e *Enforcer) rules(req *enforce.Request) (*snapshot, error) {
	s := e.snap.Load()
	switch {
	case req.Domain == "":
		return nil, enforce.ErrEmptyDomain
	case len(req.Descriptors) == 0:
		return nil, enforce.ErrNoDescriptors
	case len(req.Descriptors) > enforce.MaxDescriptors:
		return nil, fmt.Errorf("%w: it has %d", enforce.ErrTooManyDescriptors, len(req.Descriptors))
	case s == nil:
		return nil, enforce.ErrNoConfig
	}
	var total uint64
	for i := range req.Descriptors {
		d := &req.Descriptors[i]
		amount := largestAmount(req, d)
		if amount > enforce.MaxCost {
			return nil, enforce.CheckCost(amount)
		}
		total += amount
		if !d.Override.IsZero() {
			if err := rules.CheckEntries(d.Entries); err != nil {
				return nil, err
			}
		}
	}
	if err := req.CheckAccounts(); err != nil || total <= enforce.MaxCost {
		return s, err
	}
	return s, e.checkSums(s, req)
}
