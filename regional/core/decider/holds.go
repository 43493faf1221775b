package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Under a budget with billing periods, the estimate of a reservation is a hold. It counts against the limit like a
// charge, but is booked apart, is never billed, and expires. The settlement makes two asks in one store call. For a
// call that reserves 4,000 and costs 100:
//
//	              reservation   settlement
//	hold          +4,000        -4,000
//	final cost                  +100
//
// No cost is a difference, so a release that is lost only delays the quota, and never reaches an invoice. A settlement
// after the expiry releases nothing.

const (
	// DefaultHoldFor is the default of Config.HoldFor.
	DefaultHoldFor = time.Hour
	// holdSteps is into how many steps the duration of a hold is divided. An account has a sum for each.
	holdSteps = 8
)

// holdPart says what a question does in the settlement of a hold.
type holdPart struct {
	role holdRole
	// until is that of the hold, in a release.
	until quota.Micros
	// isEnforced says that other requests are checked against the key, although this cost is not.
	isEnforced bool
}

type holdRole uint8

const (
	releasesHold holdRole = iota + 1
	chargesFinalCost
)

// takesHolds reports whether the estimates of a budget are holds. A token bucket or a sliding window frees them by
// itself, and has no invoice.
func takesHolds(l *rules.Limit) bool {
	hasPeriods := l.InFixedWindows() || l.Prepaid()
	return hasPeriods && !l.IsMeter()
}

// holdUntil returns when the request's hold on a budget expires, rounded up to the next step. It returns 0 if the
// budget takes no holds.
func (t *task) holdUntil(l *rules.Limit) quota.Micros {
	if !takesHolds(l) {
		return 0
	}
	lasts := quota.MicrosOf(cmp.Or(t.e.cfg.HoldFor, DefaultHoldFor))
	step := max(1, lasts/holdSteps)
	return (t.holdsBegin()+lasts)/step*step + step
}

// holdsBegin returns the time from which the request's holds last. The books let them expire by their own clock, which
// may be ahead of the agent's. A hold must not be that much shorter, or its quota is spent again while the call runs.
func (t *task) holdsBegin() quota.Micros {
	if t.heldSince == 0 {
		ahead := t.e.cfg.Reporter.BooksTime(quota.MicrosOf(t.now), t.plan.plannedAt) - t.plan.plannedAt
		t.heldSince = t.plan.plannedAt + max(0, min(ahead, usage.ClockSlack))
	}
	return t.heldSince
}

// settledHold is what the descriptors of a settlement have held of one key, and what they have cost.
type settledHold struct {
	key              quota.Key
	until            quota.Micros
	estimate, actual quota.Tokens
}

// settleHolds adds the release and the final cost of each hold to the plan of a settlement.
func (t *task) settleHolds() {
	if !t.req.Settle || !t.countsBudgets() {
		return
	}
	accounts := t.req.Accounts
	if accounts == nil && t.req.AfterReserve {
		accounts = t.accountsByRules()
	}
	for _, h := range sumHolds(&t.req, accounts) {
		t.settleHold(h)
	}
}

// accountsByRules returns the accounts that the descriptors of a settlement would have if they were reserved now.
func (t *task) accountsByRules() (all []enforce.Account) {
	note := func(descriptor int, k quota.Key, l *rules.Limit) {
		a := t.accountOf(descriptor, k, l)
		if takesHolds(l) {
			a.Until = usage.OldestHolds
		}
		all = append(all, a)
	}
	for i := range t.plan.descriptors {
		d := &t.plan.descriptors[i]
		if d.claim >= 0 {
			c := &t.plan.claims[d.claim]
			for _, q := range t.plan.questions[c.first : c.first+c.n] {
				if q.budget {
					note(i, q.ask.Key, q.limit)
				}
			}
		}
		for k, l := range t.metersOf(d) {
			note(i, k, l)
		}
	}
	return all
}

// sumHolds returns one settledHold for each key of some accounts that has a hold.
func sumHolds(req *enforce.Request, accounts []enforce.Account) (all []settledHold) {
	for _, a := range accounts {
		if a.Until == 0 {
			continue
		}
		i := slices.IndexFunc(all, func(h settledHold) bool { return h.key == a.Key })
		if i < 0 {
			i = len(all)
			all = append(all, settledHold{key: a.Key, until: a.Until})
		}
		h := &all[i]
		unit := quota.Tokens(max(1, a.Hits))
		h.estimate = min(h.estimate+quota.Whole(req.Descriptors[a.Descriptor].Estimate)/unit, quota.MaxTokens)
		h.actual = min(h.actual+actualCost(req, a.Descriptor)/unit, quota.MaxTokens)
	}
	return all
}

// settleHold turns the question for a hold's key into its release, and adds another for the final cost.
func (t *task) settleHold(h settledHold) {
	p := &t.plan
	own := p.takeQuestion(h.key)
	apart := formerAccount(h.key)
	if own != nil {
		apart = *own
		apart.hold.isEnforced = !own.limit.NeverDenies()
	}
	if own != nil && own.limit.MaxDebt > 0 && h.actual > h.estimate { // max_debt bounds what exceeds the estimate
		own.ask.Cost = h.actual - h.estimate
		h.actual = h.estimate
		own = nil
	}
	if hasExpired := h.until != usage.OldestHolds && t.e.cfg.Wall() >= h.until; hasExpired {
		h.estimate = 0
	}

	release := holdPart{role: releasesHold, until: h.until}
	if own != nil {
		own.ask.Cost = -h.estimate
		own.hold = release
	} else if h.estimate > 0 {
		q := apart
		q.hold = release
		p.addUnchecked(q, -h.estimate)
	}
	if h.actual > 0 {
		apart.hold.role = chargesFinalCost
		p.addUnchecked(apart, h.actual)
	}
}

// takeQuestion clears the costs that the rules have given the questions for a key, and returns the first, or nil. The
// result is valid until a question is added.
func (p *plan) takeQuestion(k quota.Key) (first *question) {
	for i := range p.questions {
		if q := &p.questions[i]; q.budget && q.ask.Key == k {
			q.ask.Cost = 0
			first = cmp.Or(first, q)
		}
	}
	return first
}

// showFinalCosts has the response to a settlement show what is left once it is booked. The store's verdict on a release
// lacks the final cost, and has a hold that was reported already.
func (t *task) showFinalCosts() {
	for i := 0; t.req.Settle && i < len(t.items); i++ {
		it := &t.items[i]
		if it.hold.role != releasesHold {
			continue
		}
		it.budgetState.Used -= it.budgetState.Releasing
		for _, final := range t.meters {
			if final.hold.role == chargesFinalCost && final.ask.Key == it.ask.Key {
				it.budgetState.Used += final.ask.Cost
				it.budgetState.Room -= final.ask.Cost
			}
		}
	}
}
