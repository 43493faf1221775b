package world

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// trackedRequest is one request of the budget workload, with all its charges. Paid and Innocent (see Run) are checked
// against these at the end of the run. All methods are no-ops on a nil receiver.
type trackedRequest struct {
	workload *budgetWorkload
	region   *region
	agent    *agent
	came     quota.Micros
	// answered is 0 while it waits.
	answered quota.Micros
	req      enforce.Request
	// route has the limit of each descriptor, and is nil unless the request is the gateway's.
	route draw.Route

	// held is the net charge to each key, in the store and in the agent's memory. Prefetched tokens, and what a rate
	// admits without the store, are paid at other times and are not in it.
	held map[quota.Key]quota.Tokens
	// forfeited is the part of held that counts against a budget, but is never billed.
	forfeited map[quota.Key]quota.Tokens
	// beyondDebt is the cost that the store has left uncharged, because a rate limit had its largest debt.
	beyondDebt map[quota.Key]quota.Tokens
	// stored is what the store has charged to each key. Other agents see no more of held than that.
	stored map[quota.Key]quota.Tokens
	// paid is the sum of held.
	paid payment
	// unpaid is what was admitted as unpaid hits. The checker of remote charges follows their repayment.
	unpaid quota.Tokens
	// paidRemotely is the part of paid.rates that a remote charge has paid, which needs no store in this region.
	paidRemotely quota.Tokens
	// waived is how much its budgets may be undercharged because of in-doubt calls.
	waived quota.Tokens
	// decision is nil while there is none.
	decision *enforce.Decision
	// troubles holds the failures of its store calls.
	troubles trouble
	// rivals has an entry for each denial at which other requests held tokens of the key.
	rivals []rivalry
}

type payment struct{ budgets, rates quota.Tokens }

// trouble is a bit set of store call failures.
type trouble uint8

const (
	// gaveUp: the agent stopped waiting for the reply.
	gaveUp trouble = 1 << iota
	// unanswered: the reply never arrived.
	unanswered
	// unknown: the agent could not determine the outcome.
	unknown
	// orphaned: the agent exited before correcting a charge.
	orphaned
)

// rivalry records that a request was short of tokens while undecided requests held some.
type rivalry struct {
	key    quota.Key
	lacked quota.Tokens
	held   map[*trackedRequest]quota.Tokens
}

// track begins to track a request.
func (wl *budgetWorkload) track(a *agent, req enforce.Request) *trackedRequest {
	tr := &trackedRequest{
		workload: wl, region: a.region, agent: a, came: wl.w.loop.Now(), req: req,
		held: map[quota.Key]quota.Tokens{}, stored: map[quota.Key]quota.Tokens{},
		forfeited: map[quota.Key]quota.Tokens{}, beyondDebt: map[quota.Key]quota.Tokens{},
	}
	wl.requests = append(wl.requests, tr)
	wl.undecided = append(wl.undecided, tr)
	return tr
}

// trackedNow returns the tracked request that the running process decides, nil for none.
func (w *World) trackedNow() *trackedRequest {
	if c := w.callerNow(); c != nil {
		return c.tracked
	}
	return nil
}

// end records the decision. ok is false if there is none.
func (tr *trackedRequest) end(d enforce.Decision, ok bool) {
	if ok {
		tr.decision = &d
	}
	wl := tr.workload
	tr.answered = wl.w.loop.Now()
	wl.undecided = slices.DeleteFunc(wl.undecided, func(other *trackedRequest) bool { return other == tr })
}

func (tr *trackedRequest) had(t trouble) {
	if tr == nil {
		return
	}
	tr.troubles |= t
	if t == unanswered {
		tr.excuse(tolerance.Unanswered)
	}
	if t == unknown { // its fault is the call's own timeout, however long a partition has delayed this
		for k := range tr.held {
			tr.region.w.tolerances.Continue(tolerance.Unanswered, k)
		}
	}
}

// orphan records that the agent exited before undoing a charge.
func (tr *trackedRequest) orphan(cause *tolerance.Tolerance) {
	if tr != nil {
		tr.had(orphaned)
		tr.excuse(cause)
	}
}

func (tr *trackedRequest) excuse(cause *tolerance.Tolerance) {
	for k := range tr.held {
		tr.region.w.tolerances.Apply(cause, k)
	}
}

// gaveUp records that a call timed out. c is nil if it was never sent.
func (tr *trackedRequest) gaveUp(c *call) {
	if c != nil {
		tr.had(gaveUp)
	}
	if c != nil && c.lost {
		tr.had(unanswered)
	}
}

// chargedRate records a charge to a rate limit. A refund is negative.
func (tr *trackedRequest) chargedRate(k quota.Key, net quota.Tokens) {
	if tr != nil {
		tr.held[k] += net
		tr.paid.rates += net
	}
}

// chargedRemotely is chargedRate for the payment of another bucket.
func (tr *trackedRequest) chargedRemotely(k quota.Key, cost quota.Tokens) {
	if tr != nil {
		tr.chargedRate(k, cost)
		tr.paidRemotely += cost
	}
}

// chargedBudget is chargedRate for a budget.
func (tr *trackedRequest) chargedBudget(a *usage.Check, net quota.Tokens) {
	if tr == nil {
		return
	}
	tr.held[a.Key] += net
	tr.paid.budgets += net
	if a.Until != 0 {
		tr.forfeited[a.Key] += net
	}
}

func (tr *trackedRequest) noteStored(k quota.Key, net quota.Tokens) {
	if tr != nil {
		tr.stored[k] += net
	}
}

func (tr *trackedRequest) noteBeyondDebt(k quota.Key, uncharged quota.Tokens) {
	if tr != nil {
		tr.beyondDebt[k] += uncharged
	}
}

// heldFrom returns the tokens of a key that the request keeps from the requests of an agent.
func (tr *trackedRequest) heldFrom(a *agent, k quota.Key) quota.Tokens {
	switch {
	case a == tr.agent:
		return tr.held[k]
	case a.region == tr.region:
		return min(tr.held[k], tr.stored[k])
	}
	return 0
}

func (tr *trackedRequest) waive(amount quota.Tokens) {
	if tr != nil {
		tr.waived += amount
	}
}

// excuseLateAnswer waives what the meters of an admitted request skip if its caller has left: all but spent costs.
func (tr *trackedRequest) excuseLateAnswer(ctx context.Context, d *enforce.Decision) {
	if tr == nil || !tr.region.w.missesAnswer(ctx) {
		return
	}
	for i := range d.Statuses {
		if rule := d.Statuses[i].Rule; isMeterRule(rule) && !tr.isSpent(i) {
			asked := &tr.req.Descriptors[i]
			tr.region.w.tolerances.Apply(tolerance.LateAnswer, rule.Key(tr.req.Domain, asked.Entries, 0))
			tr.waive(quota.Whole(*asked.Hits))
		}
	}
}

func isMeterRule(r *rules.Rule) bool { return r != nil && r.Limits != nil && r.Limits[0].IsMeter() }

// tookRates records the store's verdicts on rate limits.
func (tr *trackedRequest) tookRates(asks []bucket.Ask, verdicts []bucket.Verdict, admitted bool) {
	for i, a := range asks {
		switch {
		case admitted && verdicts[i].Holding != bucket.Allowed:
			tr.chargedRate(a.Key, a.Cost-verdicts[i].Uncharged)
			tr.noteStored(a.Key, a.Cost-verdicts[i].Uncharged)
			tr.noteBeyondDebt(a.Key, verdicts[i].Uncharged)
		case !verdicts[i].Admitted:
			tr.lacked(a.Key, a.Cost-verdicts[i].Level)
		}
	}
}

// tookBudgets records the store's verdicts on budgets.
func (tr *trackedRequest) tookBudgets(asks []usage.Check, verdicts []usage.Verdict, admitted bool) {
	for i, a := range asks {
		switch {
		case admitted:
			tr.chargedBudget(&a, verdicts[i].Net(&a))
			tr.noteStored(a.Key, verdicts[i].Net(&a))
		case !verdicts[i].Fits:
			tr.lacked(a.Key, a.Need-verdicts[i].Spendable(a.Limit))
		}
	}
}

// lacked records a denial, and the shortfall.
func (tr *trackedRequest) lacked(k quota.Key, tokens quota.Tokens) {
	if tr == nil {
		return
	}
	held := map[*trackedRequest]quota.Tokens{}
	for _, other := range tr.workload.undecided {
		if kept := other.heldFrom(tr.agent, k); other != tr && kept > 0 {
			held[other] = kept
		}
	}
	if len(held) > 0 {
		tr.region.w.count("denials beside undecided requests")
		tr.rivals = append(tr.rivals, rivalry{k, tokens, held})
	}
}

// leftToMemory forgets the store's denial of a key, because the agent's memory decides in its place: the store is
// empty, or its answer has not arrived.
func (tr *trackedRequest) leftToMemory(k quota.Key) {
	if tr != nil {
		tr.rivals = slices.DeleteFunc(tr.rivals, func(r rivalry) bool { return r.key == k })
	}
}

func (tr *trackedRequest) denied() bool { return tr.decision != nil && tr.decision.Over }

// checkInnocent checks that a request was not denied for tokens that others held, which were then denied themselves.
// A call that its agent has given up holds tokens until it is undone.
func (tr *trackedRequest) checkInnocent() {
	for _, r := range tr.rivals {
		var wasted quota.Tokens
		for other, tokens := range r.held {
			if other.denied() && other.troubles == 0 && !other.hasSpent(r.key) {
				wasted += tokens
			}
		}
		if tr.denied() && wasted > 0 && wasted >= r.lacked {
			tr.region.w.violate("Innocent", "the request of %v in %s lacked %v of %s, while denied requests held %v",
				tr.region.w.sinceStart(tr.came), tr.region.name, r.lacked, r.key, wasted)
		}
	}
}

// due returns what a request with a decision should have paid.
func (tr *trackedRequest) due() (due payment) {
	for i, s := range tr.decision.Statuses {
		d := &tr.req.Descriptors[i]
		cost := quota.Whole(*d.Hits) - s.Uncharged
		if d.Refund {
			cost = -cost
		}
		switch {
		case tr.isSpent(i) && s.Rule != nil && !tr.cameToRemovedRegion(&s):
			due.budgets += quota.Whole(*d.Hits)
		case tr.decision.Over:
		case isMeterRule(s.Rule):
			due.budgets += cost
			tr.region.w.count("requests that a meter counted")
		case s.Limit == nil:
		case s.Limit.IsBudget():
			due.budgets += cost
		case s.Limit.OnDisconnect != rules.OnDisconnectAllow:
			due.rates += cost
			tr.region.w.count("requests that paid a rate and a budget")
		}
	}
	return due
}

// cameToRemovedRegion reports whether a spent cost is free, because its region was removed before it charged any of it.
func (tr *trackedRequest) cameToRemovedRegion(s *enforce.Status) bool {
	return s.Reason == enforce.UnknownRegion && tr.held[spentKey] == 0
}

// checkPaid checks that a request has paid all its limits once if it was admitted, and only its spent costs if it
// was denied.
func (tr *trackedRequest) checkPaid() {
	if tr.decision == nil || tr.troubles&orphaned != 0 {
		return
	}
	if tr.route != nil {
		tr.checkDeclared()
		return
	}
	due := tr.due()
	paid := tr.paid
	if paid.budgets >= due.budgets-tr.waived { // doubt goes in the customer's favour
		due.budgets = min(due.budgets, paid.budgets)
	}
	paidOtherwise := tr.decision.Degraded || tr.decision.Prefetched
	switch {
	case tr.troubles&unanswered != 0: // without an answer, a rate counts as spent
		due.rates = paid.rates
	case paidOtherwise:
		due.rates = min(due.rates, tr.paidRemotely)
	default: // the store has decided the other limits
		due.rates -= min(due.rates, tr.unpaid)
	}
	if paid != due {
		tr.region.w.violate("Paid", "the request of %v for %s in %s (denied: %v) has paid %v of budgets and %v of rates, "+
			"and owes %v and %v",
			tr.region.w.sinceStart(tr.came), requestKey(tr.req.Domain, tr.req.Descriptors[0].Entries), tr.region.name,
			tr.decision.Over, paid.budgets, paid.rates, due.budgets, due.rates)
	}
}

// checkRequests checks all requests, once the cluster is quiescent.
func (wl *budgetWorkload) checkRequests() {
	for _, tr := range wl.requests {
		tr.checkPaid()
		tr.checkInnocent()
	}
}
