package world

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// After some requests were admitted, a part of their cost is given back, or an estimate is settled.
// The auditor checks these promises for them:
//
//	Bound, Tokens  hold for what is admitted less what is given back, each when it happens.
//	               Tokens that are given back count only if a bucket has room for them. During
//	               an overflow it can have room that a central bucket lacks, and they may
//	               exceed the Bound. A
//	               settlement counts with the tokens that it reports as charged.
//	               A debt is a level below zero, also in the sums of Tokens. It ends when it
//	               is paid or when the store is reset. The debts that regions have at
//	               some moment may exceed the Bound.
//	Debt           No charge leaves a bucket further below zero than max_debt, or than the
//	               burst with on_cold_start: admit. Only a settlement takes tokens from a
//	               bucket that is not above zero. It has no such floor without max_debt, and
//	               leaves a part uncharged only at the floor.

// newAmendRand returns a random source of its own, so that worlds without refunds do not change.
func newAmendRand(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0xaf7e2)) }

// amendMean is the mean time between a request and its refund or settlement. One in 20 takes 30 times as long,
// so that some come in the next window.
const amendMean = quota.Second

// scheduleAmend schedules the refund or settlement of a request that a region has admitted, if the
// load has any.
func (w *World) scheduleAmend(r *region, k int, hits uint32, then Afterwards) {
	if then == "" {
		return
	}
	in := quota.Micros(w.amendRand.ExpFloat64() * float64(amendMean))
	if w.amendRand.IntN(20) == 0 {
		in *= 30
	}
	id := &w.keys[k].Key
	d := enforce.Descriptor{Entries: id.Entries, Override: id.Override}
	req := enforce.Request{Domain: id.Domain, Descriptors: []enforce.Descriptor{d}}
	if then == plan.Settle {
		// It has no costs of its own, so it can be settled.
		req, _ = enforce.Settlement(req, uint64(hits), w.amendRand.Uint64N(2*uint64(hits)+1))
	} else {
		part := w.amendRand.Uint64N(uint64(hits) + 1)
		req.Descriptors[0].Hits, req.Descriptors[0].Refund = &part, true
	}
	if *req.Descriptors[0].Hits > 0 {
		w.loop.After(in, func() { w.amend(r, k, req) })
	}
}

// amend sends a refund or a settlement to one agent of a region, and tells the auditor the result.
func (w *World) amend(r *region, k int, req enforce.Request) {
	a := r.anyAgent(w.amendRand)
	a.refunded = 0
	at := w.moment(a, k)
	cost := quota.Whole(*req.Descriptors[0].Hits)
	a.decide(req, func(d enforce.Decision, ok bool) {
		switch {
		case req.Descriptors[0].Refund:
			w.audit.givenBack(a, k, at, cost)
		case ok:
			w.audit.settled(a, k, at, cost, d)
		}
	})
}

// anyAgent returns one agent of the region.
func (r *region) anyAgent(by *rand.Rand) *agent {
	if len(r.agents) == 1 {
		return r.agents[0]
	}
	return r.agents[by.IntN(len(r.agents))]
}

// givenBack counts a refund. It counts the tokens that the bucket has gained, even if the store's
// answer was lost. It also counts the tokens that this agent no longer owes to the store.
func (a *audit) givenBack(by *agent, k int, at moment, cost quota.Tokens) {
	t, now := a.keys[k], a.w.loop.Now()
	given := min(cost, by.refunded)
	if given < cost {
		a.w.count("refunds that were lost, or a part of them")
	}
	m := t.in(at.window)
	m.ideal.GiveBack(now, cost) // one central bucket would have room for all of it
	at.reference.GiveBack(now, cost)
	if given == 0 {
		return
	}
	a.w.count("refunds")
	t.givenBack += given
}

// settled counts a settlement that charges.
func (a *audit) settled(by *agent, k int, at moment, cost quota.Tokens, d enforce.Decision) {
	a.w.count("settlements that charged")
	uncharged := d.Statuses[0].Uncharged
	if uncharged > 0 {
		a.w.count("settlements that left something uncharged")
	}
	t := a.keys[k]
	t.offered += cost
	t.uncharged += uncharged
	a.cell(by.region).Offered += cost
	t.in(at.window).ideal.Admit(a.w.loop.Now(), cost-uncharged)
	if uncharged < cost {
		a.admitted(by, k, at, cost-uncharged, d)
	}
}

// debt returns how far below zero a region may take the bucket of a key.
func (k *key) debt() quota.Tokens {
	if k.account != "" {
		return 0 // regions owe nothing of a budget
	}
	return tolerance.PermittedDebt(k.first)
}

// checkDebt checks the level that an admitted take leaves in a bucket.
func (a *audit) checkDebt(r *region, ask bucket.Ask, v bucket.Verdict) {
	if ask.Cost <= 0 || v.Holding == bucket.Allowed {
		return
	}
	if v.Level < 0 {
		a.w.count("debts made")
	}
	_, most := a.w.rates.Highest(ask.Key)
	charged := ask.Cost - v.Uncharged
	hasFloor := !ask.Settle || a.w.hasMaxDebt(ask.Key)
	if v.Level < -most && charged > 0 && hasFloor || !ask.Settle && v.Level+charged <= 0 {
		a.w.violate("Debt", "%s takes %v of %s and leaves %v", r.name, charged, ask.Key, v.Level)
	}
	if v.Uncharged > 0 && v.Level > -ask.Debt {
		a.w.violate("Debt", "%s leaves %v of a settlement of %s uncharged, and %v in the bucket",
			r.name, v.Uncharged, ask.Key, v.Level)
	}
}

// hasMaxDebt reports whether the rule of a key names its largest debt.
func (w *World) hasMaxDebt(k quota.Key) bool {
	_, l := w.truth.Current().Rules().LimitOf(k)
	return l != nil && l.MaxDebt > 0
}

// debt returns how far below zero the bucket of a key is. Once a temporary limit has ended by some clock, that depends
// on the agent who asks.
func (r *region) debt(k quota.Key) (most quota.Tokens) {
	if log := r.store.Log(k); len(log) > 0 && r.adoption() == nil {
		return r.windowDebt(k, log)
	}
	agents := r.agents[:1]
	if len(r.w.afterExpiry) > 0 {
		agents = r.agents
	}
	for _, a := range agents {
		most = max(most, -a.probe(k).Level)
	}
	return most
}

// windowDebt is debt for a sliding window whose standing share no agent knows. Its record has no level, so this
// compares its log with the slots that the ledger counts for the region.
func (r *region) windowDebt(k quota.Key, log bucket.Log) quota.Tokens {
	acct := r.w.truth.Account(k)
	if acct == nil {
		acct = r.w.truth.Opening(k)
	}
	if acct == nil {
		return 0
	}
	slots := acct.Reserved(r.name).Burst
	if h, _ := acct.Holding(r.name); h.Flight != nil && r.w.mayApply(r, k, h.Epoch) {
		slots -= h.Flight.Credit // it has not repaid the debt yet
	}
	return max(0, -log.Balance(r.time(), acct.Limit().Window, slots, 0).Level)
}

// probe looks at the bucket of a key. If the region's standing share is unknown, it has the level that was last
// written.
func (r *region) probe(k quota.Key) bucket.Verdict { return r.agents[0].probe(k) }

// probe is that of its region, by this agent's clock.
func (a *agent) probe(k quota.Key) bucket.Verdict {
	r := a.region
	now := r.time()
	ask := bucket.Ask{Key: k}
	if adoption := r.adoption(); adoption != nil {
		ask.Standing = adoption.StandingAt(k, now, a.wall())
	}
	_, v := r.store.Take(now, []bucket.Ask{ask})
	return v[0]
}

// owed returns what all regions together owe of a key.
func (w *World) owed(k quota.Key) (sum quota.Tokens) {
	for _, r := range w.regions {
		sum += r.debt(k)
	}
	return sum
}

// recordDebts records what regions and agents owe when the measurement of fair shares begins.
func (w *World) recordDebts() {
	for i, k := range w.keys {
		if k.account != "" {
			continue
		}
		current := w.current(w.life(k))
		w.audit.keys[i].unpaidAtStart = w.charges.Unpaid(current)
		for _, r := range w.regions {
			w.audit.keys[i].owedAtStart[r.name] = r.debt(current)
		}
	}
}

// forgive counts a region's debts as refunded, because its store is about to lose them.
func (w *World) forgive(r *region) {
	if w.rates == nil {
		return
	}
	w.rates.StoreLost(r.number)
	r.excuses.oldPrefetchUntil = w.loop.Now() + bucket.PrefetchSpan
	for _, k := range w.rates.Keys() {
		if owed := r.debt(k); owed > 0 {
			w.count("debts lost with their store")
			w.tolerances.Apply(tolerance.LostDebt, k)
			w.rates.GiveBack(r.number, k, owed)
		}
	}
}
