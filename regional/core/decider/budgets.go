package decider

import (
	"cmp"
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// This file adapts budgets (usage quotas) to the stages of a decision, which work on token buckets. It converts a
// bucket.Ask to a usage.Check, and the budget's outcome back to a bucket.Verdict. In that verdict, Level is what the
// region can spend right now, and Burst is its allowance, or the whole limit if the budget is local-first. What has no
// equivalent in a bucket, such as global usage and the customer's terms, is kept in a budgetState.

// Reporter counts the limits of a day or more: see allowance.Reporter.
type Reporter interface {
	// Take charges all asks or none. ok is false if the region's store is unavailable.
	Take(ctx context.Context, now quota.Micros, asks []usage.Check) (all []allowance.Outcome, ok bool)
	// TakeInMemory is Take in the in-memory fallback, against this agent's part of the allowances. Without charge it only
	// checks.
	TakeInMemory(now quota.Micros, asks []usage.Check, charge bool) []allowance.Outcome
	// Prepare completes asks before the store gets them, and Follow takes its verdicts.
	Prepare(now quota.Micros, asks []usage.Check)
	Follow(now quota.Micros, asks []usage.Check, verdicts []usage.Verdict, charged bool) []allowance.Outcome
	// Undo refunds what a request that was not admitted may have charged.
	Undo(now quota.Micros, s allowance.Stray)
	// GiveUp releases the headroom that Prepare has reserved, if the store has not answered.
	GiveUp(asks []usage.Check)
	// ReportPlan has the leader learn the plan of an ask that is not sent to the store.
	ReportPlan(now quota.Micros, a usage.Check)
	// Withholds reports whether an unreachable region holds the allowance that an ask lacks.
	Withholds(now quota.Micros, a usage.Check, v usage.Verdict) bool
	// StoreIsRefused reports whether the leader books nothing of the store, because another one has the session.
	StoreIsRefused() bool
	// BooksTime estimates the Unix time by the books' clock, or returns 0. wall is the agent's.
	BooksTime(now, wall quota.Micros) quota.Micros
}

// budgetState is the state of one budget key during one request: the inputs of its ask, and the last outcome.
type budgetState struct {
	limit *rules.Limit
	// These are as in usage.Check, where windowStart is PeriodStart.
	chosen                   quota.Tokens
	plan                     rules.PlanID
	made, windowStart, until quota.Micros
	unprotected              bool
	// shadow says that the budget is in shadow mode: it denies nothing, and counts all that is served.
	shadow bool
	// fallback is as in usage.Check.
	fallback usage.Fallback
	allowance.Outcome
}

// budgetStateOf returns a new state for a budget, or shares that of an earlier item that asks the same key alike.
func budgetStateOf(q *question, others []item) *budgetState {
	for i := range others {
		o := &others[i]
		isAlike := o.hold.role == q.hold.role && o.limit.NeverDenies() == q.limit.NeverDenies()
		if o.budget && o.ask.Key == q.ask.Key && isAlike {
			return o.budgetState
		}
	}
	return &budgetState{limit: q.limit, chosen: planOf(q.limit)}
}

// need returns the headroom that an ask requires. Refunds and late costs require none. A permitted debt lowers it: a
// cost of 10 with max_debt 4 needs 6. However large that debt, something must be left.
func need(a *bucket.Ask) quota.Tokens {
	switch {
	case a.Cost < 0 || a.Settle:
		return 0
	case a.Debt > 0:
		return max(a.Cost-a.Debt, 1)
	}
	return a.Cost
}

// left returns what is left of the limit and the balance, as far as the region knows.
func (bs *budgetState) left() quota.Tokens { return bs.Terms.Total(bs.limit.Burst) - bs.Used }

// check converts a question into the form that the store takes for budgets. policy is Allowed or Denied if
// on_disconnect or on_store_failure overrides the allowance, and 0 otherwise.
func (bs *budgetState) check(q *question, policy bucket.Holding) usage.Check {
	l, a := bs.limit, &q.ask
	b := usage.Check{
		Key: a.Key, Class: l.Class(), Cost: a.Cost, Purpose: q.purpose, Treatment: q.treatment, Need: q.need(),
		Limit: l.Burst, Chosen: bs.chosen, MaxUsed: min(l.Burst+a.Debt, quota.MaxTokens),
		Made: bs.made, PeriodStart: bs.windowStart,
		LocalFirst: l.IsLocalFirstBudget() && policy != bucket.Denied,
	}
	b.Fallback = bs.fallback
	b.Plan = bs.plan
	b.EmptyPlan = l.IsEmptyPlan()
	b.Until = cmp.Or(q.hold.until, bs.until)
	b.Unprotected = bs.unprotected
	b.Notify = !bs.shadow && len(l.NotifyAt()) > 0
	b.Expires = l.LongestWindow() + l.LongestWindow()/cache.ClockError
	if a.Cost == 0 && !a.Settle && l.Burst <= 0 {
		// A cost of 0 needs no headroom and would always pass. But a limit of 0 must deny it, unless the customer has a
		// balance or a limit of their own.
		b.Need = max(b.Need, 1)
	}
	switch {
	case b.IsMeter():
		b.Need = 0
	case policy == bucket.Allowed && b.Need <= l.Burst:
		// Failing open covers costs up to the rule's limit. A larger cost needs an allowance, which shows that the
		// customer has more than that limit.
		b.Need = 0
		b.Treatment = usage.Uncapped
	}
	return b
}

// forMemory returns a check for the in-memory fallback, where a meter counts even before the allowances have arrived.
func forMemory(a usage.Check) usage.Check {
	if a.IsMeter() {
		a.Treatment = usage.Uncapped
	}
	return a
}

// recordOutcome keeps the answer about a budget in its state, and converts it to a verdict like that of a rate limit.
func (bs *budgetState) recordOutcome(o allowance.Outcome, policy bucket.Holding) bucket.Verdict {
	if policy == bucket.Denied {
		o.Fits = false
		o.Coming = false
	}
	bs.Outcome = o
	v := bucket.Verdict{Admitted: o.Fits, Holding: cmp.Or(policy, bucket.OnLease), Uncharged: o.Uncharged}
	v.Level = o.Spendable(bs.limit.Burst)
	v.Capacity.Burst = o.Allowance
	if o.LocalFirst {
		v.Capacity.Burst = max(o.Allowance, o.Terms.Total(bs.limit.Burst))
	}
	if o.Coming {
		v.Retry = quota.MicrosOf(pollInterval / 2)
	}
	return v
}

// budgetCheck is one budget in a store call.
type budgetCheck struct {
	item *item
	question
	// policy is 0 unless on_disconnect decides the ask.
	policy bucket.Holding
	// verdict is zero until the store has answered.
	verdict bucket.Verdict
}

// impossibleNeed is more than any allowance. A budget that fails closed is sent with it, so that the store denies the
// whole take, and charges none of the request's other limits.
const impossibleNeed = quota.MaxTokens

// sendWithBudgets adds the budgets of a step to the store call for its rate limits, makes that call, and sets the
// budgets' verdicts.
func (t *task) sendWithBudgets(ctx context.Context, s *step, take enforce.Take) (res enforce.TakeResult, err error) {
	partitioned := !t.e.connected(t.snap.now())
	take.Budgets = make([]usage.Check, len(s.budgets))
	for i := range s.budgets {
		b := &s.budgets[i]
		allow := partitioned && b.ask.Mode == bucket.ModeAllow
		deny := partitioned && b.ask.Mode == bucket.ModeDeny
		b.policy = policyOf(&b.ask, allow, deny)
		take.Budgets[i] = b.item.budgetState.check(&b.question, b.policy)
		if b.policy == bucket.Denied {
			take.Budgets[i].Need = impossibleNeed
		}
		// A request that the enforced rules deny must not be invoiced, so it only probes a shadow budget.
		if b.item.budgetState.shadow && !t.serves(b.item) && b.onDenial != isSpent {
			take.Budgets[i].Cost = 0
		}
	}
	if t.isCheckOnly() {
		dropCosts(take.Budgets)
	}
	if slices.ContainsFunc(s.items, (*item).outlivesCaller) && !slices.ContainsFunc(s.items, (*item).needsCaller) {
		ctx = context.WithoutCancel(ctx)
	}

	now := quota.MicrosOf(t.now)
	call := t.e.callWithReporter
	if t.avoidsStore(take.Budgets) {
		call = t.e.probeRefusedStore
	}
	res, outcomes, err := call(ctx, now, take)
	t.leaveFinalCostsToReporter(res.Strays)
	if err == nil && !res.Admitted && deniedOnlyByEmptyStore(res.Verdicts, outcomes) {
		res, outcomes, err = t.e.retryWithFallback(ctx, now, take, res, outcomes)
	}
	for i := 0; err == nil && i < len(s.budgets); i++ {
		b := &s.budgets[i]
		b.verdict = b.item.budgetState.recordOutcome(outcomes[i], b.policy)
		b.item.budgetState.unprotected = take.Budgets[i].Unprotected
	}
	return res, err
}

// outlivesCaller reports whether a cost must be recorded even if the caller cancels: a late cost, a refund, or a cost
// that counts when denied.
func (it *item) outlivesCaller() bool {
	return it.planned.ask.Settle || it.count.cost < 0 || it.chargesDenied()
}

// needsCaller reports whether an item is a budget that must not be billed once the caller has left. Its store call ends
// with the caller's context, and the fallback then charges the late costs of the same request.
func (it *item) needsCaller() bool {
	return it.budget && !it.count.meter && it.ask.Cost > 0 && !it.outlivesCaller()
}

// undo has the reporter refund what an item was charged. It reports false for a rate limit, or without a reporter: then
// the caller must send the refund to the store.
func (t *task) undo(it *item) bool {
	if !it.budget {
		return false
	}
	asks := []usage.Check{it.budgetState.check(it.question, 0)}
	t.e.cfg.Reporter.Undo(quota.MicrosOf(t.now), allowance.Charge(asks, []usage.Verdict{{Uncharged: it.v.Uncharged}}))
	return true
}

// policyOf returns Allowed if an ask fails open, Denied if it fails closed, and 0 if the allowance decides. An ask that
// needs no headroom, such as a refund, never fails closed.
func policyOf(a *bucket.Ask, allow, deny bool) bucket.Holding {
	switch {
	case allow:
		return bucket.Allowed
	case deny && need(a) > 0:
		return bucket.Denied
	}
	return 0
}

// decideLocally applies a policy to a budget in the in-memory fallback. Without charge it only checks. With charge it
// records the cost unchecked, because the request has been admitted by then.
func (bs *budgetState) decideLocally(
	budgets Reporter, now quota.Micros, q *question, policy rules.OnStoreFailure, charge bool,
) bucket.Verdict {
	holding := policyOf(&q.ask, policy == rules.OnStoreFailureAllow, policy == rules.OnStoreFailureDeny)
	if holding == bucket.Denied {
		return bs.recordOutcome(allowance.Outcome{FromMemory: true}, holding)
	}
	ask := forMemory(bs.check(q, holding))
	if charge && ask.Need > 0 { // it has been admitted
		ask.Need = 0
		ask.Treatment = usage.Uncapped
	}
	return bs.recordOutcome(budgets.TakeInMemory(now, []usage.Check{ask}, charge)[0], holding)
}

// deniedOnlyByEmptyStore reports whether a take was denied only by budgets for which the store lacks its table or
// hints, and which the in-memory fallback can decide instead.
func deniedOnlyByEmptyStore(rates []bucket.Verdict, budgets []allowance.Outcome) bool {
	rateDenies := slices.ContainsFunc(rates, func(v bucket.Verdict) bool { return !v.Admitted })
	budgetDenies := slices.ContainsFunc(budgets, func(o allowance.Outcome) bool { return !o.Fits && !o.NeedsMemory })
	return !rateDenies && !budgetDenies && slices.ContainsFunc(budgets, needsFallback)
}

func needsFallback(o allowance.Outcome) bool { return o.NeedsMemory }

// retryWithFallback decides a take again that was denied only because the store is empty, as after a restart of Redis.
// Such a store denies every budget until the leader has sent allowances and hints, but local-first budgets must keep
// working without a leader. res and outcomes are the result of the denied take, which has charged nothing.
//
// It first charges the budgets with Outcome.NeedsMemory in the agent's in-memory fallback (Reporter.TakeInMemory). If
// they fit, it sends the remaining limits to the store. If these deny or the call fails, it undoes the first charge, so
// that the request still pays all limits or none. The outcomes are returned in the order of t.Budgets.
func (e *Enforcer) retryWithFallback(
	ctx context.Context, now quota.Micros, t enforce.Take, res enforce.TakeResult, outcomes []allowance.Outcome,
) (enforce.TakeResult, []allowance.Outcome, error) {
	var err error
	var inMemory []usage.Check
	rest := t
	rest.Budgets = nil
	for i, a := range t.Budgets {
		if outcomes[i].NeedsMemory {
			inMemory = append(inMemory, forMemory(a))
		} else {
			rest.Budgets = append(rest.Budgets, a)
		}
	}
	fromMemory := e.cfg.Reporter.TakeInMemory(now, inMemory, true)
	fromStore := slices.DeleteFunc(slices.Clone(outcomes), needsFallback)
	res.Admitted = allFit(fromMemory)
	if res.Admitted && len(rest.Asks)+len(rest.Budgets) > 0 {
		res, fromStore, err = e.callWithReporter(ctx, now, rest)
		if err != nil || !res.Admitted {
			e.cfg.Reporter.Undo(now, allowance.ChargeInMemory(inMemory, make([]usage.Verdict, len(inMemory))))
		}
	}
	if err != nil {
		return res, nil, err
	}
	for i, o := range outcomes {
		if o.NeedsMemory {
			outcomes[i] = fromMemory[0]
			outcomes[i].Coming = o.Coming && !fromMemory[0].Fits // worth a wait: a round will refill the store
			fromMemory = fromMemory[1:]
		} else {
			outcomes[i] = fromStore[0]
			fromStore = fromStore[1:]
		}
	}
	return res, outcomes, nil
}

func allFit(outcomes []allowance.Outcome) bool {
	return !slices.ContainsFunc(outcomes, func(o allowance.Outcome) bool { return !o.Fits })
}
