package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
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
//	               is paid or when the store is reset. The debts of all regions may exceed
//	               the Bound: by max_debt in each, or by the burst with on_cold_start: admit.
//	Debt           No charge leaves a bucket further below zero than that. Only a settlement
//	               takes tokens from a bucket that is not above zero, and it leaves a part
//	               uncharged only at the largest debt.

// withRefunds refunds or settles admitted requests in every seventh world: those of the first key
// in one way, those of the other key perhaps in another way or not at all. Half of these worlds
// allow debts, and all with settlements: what is settled always counts, so without max_debt there is no
// bound to check. They admit nothing without the store, because such debts would have no known limit.
// The worlds are selected by a random source of their own, so that the others do not change.
func withRefunds(p Plan, seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x5e7f))
	if r.IntN(7) != 0 {
		return p
	}
	first := []Afterwards{Refund, Settle}[r.IntN(2)]
	kinds := []Afterwards{first, []Afterwards{"", Refund, Settle}[r.IntN(3)]}
	for i := range p.Keys { // windows and limits that requests bring have no max_debt
		if kinds[i] == Settle && (!p.Keys[i].Override.IsZero() || strings.Contains(p.Rules[0].Text, "fixed_window")) {
			kinds[i] = Refund
		}
	}
	most := []uint32{1, 10, 40}[r.IntN(3)]
	for i := range p.Load {
		l := &p.Load[i]
		l.Afterwards, l.MostCost = kinds[l.Key], max(l.MostCost, most)
	}
	for i := range p.Final {
		p.Final[i].Afterwards = kinds[p.Final[i].Key]
	}
	if debt := fmt.Sprintf("max_debt: %d", []int{5, 20, 60}[r.IntN(3)]); r.IntN(2) == 0 || slices.Contains(kinds, Settle) {
		p.Rules = withDebts(p.Rules, debt)
		for i := range p.Edited {
			p.Edited[i] = withDebts(p.Edited[i], debt)
		}
	}
	return p
}

// withDebts adds a setting that allows debts to all documents of a random world that have buckets.
func withDebts(documents []quota.Source, setting string) (edited []quota.Source) {
	for _, d := range documents {
		if strings.Contains(d.Text, "burst: ") {
			d.Text = strings.Replace(d.Text, "burst: ", setting+", burst: ", 1)
			d.Text = strings.Replace(d.Text, "on_store_failure: local", "on_store_failure: deny", 1)
		}
		edited = append(edited, d)
	}
	return edited
}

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
	if then == Settle {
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
			w.audit.givenBack(a, k, at, cost, d)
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
func (a *audit) givenBack(by *agent, k int, at moment, cost quota.Tokens, d enforce.Decision) {
	t, now, name := a.keys[k], a.w.loop.Now(), a.w.keys[k].in(at.window)
	given := min(cost, by.refunded)
	if owed := min(cost, by.owed[name]); d.Degraded && owed > 0 {
		by.owed[name] -= owed
		given += owed
	}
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
	m.meter.GiveBack(now, given)
	if t.inForce != nil {
		t.inForce.GiveBack(now, given)
	}
	t.givenBack += given
	if acct := a.w.truth.Draft(name); acct != nil && !acct.InFixedWindow() && a.w.truth.Overflow(&acct.Account) > 0 {
		t.intoOverflow += given
	}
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

// debt returns how far below zero a region may take the bucket of a key: max_debt or, with
// on_cold_start: admit, the burst if that is more.
func (k *key) debt() quota.Tokens {
	if k.account != "" {
		return 0 // regions owe nothing of a budget
	}
	if k.first.OnColdStart == rules.OnColdStartAdmit {
		return max(k.first.MaxDebt, k.limit.Burst)
	}
	return k.first.MaxDebt
}

// findDebts finds the keys that may be in debt.
func (w *World) findDebts() {
	w.debts = map[quota.Key]*key{}
	for _, k := range w.keys {
		if k.debt() > 0 {
			w.debts[k.key] = k
		}
	}
}

// checkDebt checks the level that an admitted take leaves in a bucket.
func (a *audit) checkDebt(r *region, ask bucket.Ask, v bucket.Verdict) {
	k := a.w.debts[ask.Key]
	if k == nil || ask.Cost <= 0 || v.Holding == bucket.Allowed {
		return
	}
	if v.Level < 0 {
		a.w.count("debts made")
	}
	charged := ask.Cost - v.Uncharged
	if v.Level < -k.debt() && charged > 0 || !ask.Settle && v.Level+charged <= 0 {
		a.w.violate("Debt", "%s takes %v of %s and leaves %v", r.name, charged, ask.Key, v.Level)
	}
	if v.Uncharged > 0 && v.Level > -ask.Debt {
		a.w.violate("Debt", "%s leaves %v of a settlement of %s uncharged, and %v in the bucket", r.name, v.Uncharged, ask.Key, v.Level)
	}
}

// level returns the level of a key's bucket, negative if it is in debt. The key has no fixed
// windows. If the region's standing share is unknown, it is the level that was last written.
func (r *region) level(of *key) quota.Tokens {
	now := r.time()
	ask := bucket.Ask{Key: of.key}
	if adoption, _ := r.adoption(); adoption != nil {
		ask.Standing = adoption.StandingAt(of.key, now, 0)
	}
	_, v := r.store.Take(now, []bucket.Ask{ask})
	return v[0].Level
}

// owed returns what all regions together owe of a key.
func (w *World) owed(of *key) (sum quota.Tokens) {
	if of.debt() == 0 {
		return 0
	}
	for _, r := range w.regions {
		sum += max(0, -r.level(of))
	}
	return sum
}

// recordDebts records what each region owes when the measurement of its fair share begins.
func (w *World) recordDebts() {
	for i, k := range w.keys {
		for _, r := range w.regions {
			if k.debt() > 0 {
				w.audit.keys[i].owedAtStart[r.name] = max(0, -r.level(k))
			}
		}
	}
}

// forgive counts a region's debts as refunded, because its store is about to lose them.
func (w *World) forgive(r *region) {
	for i, k := range w.keys {
		if k.debt() == 0 {
			continue
		}
		if owed := -r.level(k); owed > 0 {
			w.count("debts lost with their store")
			w.audit.keys[i].meter.GiveBack(w.loop.Now(), owed)
		}
	}
}

// maxDebts returns how much all regions together may owe of a key: the debt that each may have, and
// all that agents have admitted without the store.
func (w *World) maxDebts(k int) quota.Tokens {
	most := w.keys[k].debt()
	if most == 0 {
		return 0
	}
	return most*quota.Tokens(len(w.regions)) + w.audit.keys[k].blind
}
