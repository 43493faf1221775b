package world

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/chargecheck"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// newRemoteConfig sets up the remote charges of an agent's process.
func (a *agent) newRemoteConfig() *decider.RemoteConfig {
	w := a.region.w
	isPaying := false
	pay := a.newAlarm(func() {
		if !isPaying {
			isPaying = true
			a.spawn(nil, a.payCharges, func(bool) { isPaying = false })
		}
	})
	return &decider.RemoteConfig{
		Process: fairshare.Rank(a.name, ""),
		Now:     a.now,
		TimeLeft: func(ctx context.Context) time.Duration {
			at, _ := ctx.Deadline()
			return (quota.Micros(at.UnixMicro()) - w.loop.Now()).Duration()
		},
		Send: func() {
			if c := w.callerNow(); c != nil {
				a.noteCharges(&c.remote)
			}
			a.stepping.in(0)
		},
		Pay:   func() { pay.in(0) },
		Count: a.countCharge,
	}
}

func (a *agent) payCharges() {
	a.region.w.running.pays = true
	a.enforcer.Remote().Pay(context.Background())
}

// countCharge notes how a remote charge has ended.
func (a *agent) countCharge(id quota.ChargeID, outcome string) {
	w := a.region.w
	w.count("remote charges: " + outcome)
	w.note("%s: remote charge of %v of %s: %s", a.name, id.Cost, id.Key, outcome)
	switch c := w.callerNow(); {
	case outcome == "credit":
		a.noteUnpaidHit(c, id)
	case outcome == "waived" && a.hasLeftWindow(id.Key):
		w.charges.Dropped(a.name, id.Key)
	case outcome == "waived" && w.tolerances.HasHappened(tolerance.Edit|tolerance.Restore): // its limit may be gone
		w.charges.Dropped(a.name, id.Key)
	case c != nil:
		a.noteOutcome(&c.remote, id, outcome)
	}
}

// hasLeftWindow reports whether a key is that of a fixed window which is over by the agent's clock.
func (a *agent) hasLeftWindow(k quota.Key) bool {
	window := rules.WindowOf(k)
	return !window.IsZero() && window.End <= a.wall()
}

// An agent's side of remote charges: what a request lacks, and what a region has paid, are read from the store's calls.
// The product only names the charge by which it admits a request.

func (w *World) newChargeChecker() *chargecheck.Checker {
	return chargecheck.New(chargecheck.Config{
		Clock: &w.loop, DriftPPM: w.plan.Faults.DriftPPM, Log: w.tolerances,
		Violate: func(format string, args ...any) { w.violate("Payment", format, args...) },
	})
}

// remoteCharges is what the auditor knows of a request's remote charges.
type remoteCharges struct {
	// lacks has the rate limits that have denied the request last, and lacksBudget says that a budget did. Both leave
	// out the rules in quota_mode, which deny nothing by themselves.
	lacks       []bucket.Ask
	lacksBudget bool
	deniedUnder *rules.Set
	made        []*remoteCharge
	// isJustDenied says that the store has denied the request, and that no call has failed and no wait begun since.
	isJustDenied bool
	// sentAt is when the request has last called the store.
	sentAt quota.Micros
	// withoutStore has each time at which it may have made charges in the fallback.
	withoutStore []fallbackMoment
}

// of returns the request's charge for a key, nil if it should have made none.
func (c *remoteCharges) of(k quota.Key) *remoteCharge {
	for _, charge := range c.made {
		if charge.use.Key == k {
			return charge
		}
	}
	return nil
}

// remoteCharge is the charge for one limit.
type remoteCharge struct {
	use chargecheck.Use
	// probed says that a take has left out the cost, which shows that the request has got a payment.
	probed bool
	// id and outcome are what the product has counted.
	id      quota.ChargeID
	outcome string
}

// priceBy returns a cost with the key's limit in some rules, which is zero if they have none.
func priceBy(set *rules.Set, k quota.Key, cost quota.Tokens) chargecheck.Price {
	p := chargecheck.Price{Key: k, Cost: cost}
	if _, l := set.LimitOf(k); l != nil {
		p.Limit = l.Capacity
	}
	return p
}

// noteDenial notes which limits have denied a request.
func (t *take) noteDenial() {
	if t.caller == nil || t.result.Admitted {
		return
	}
	c := &t.caller.remote
	c.isJustDenied = true
	c.deniedUnder = t.rules.Set
	c.lacks = c.lacks[:0]
	for i, a := range t.Asks {
		if !t.result.Verdicts[i].Admitted && !isAlternative(c.deniedUnder, a.Key) {
			c.lacks = append(c.lacks, a)
		}
	}
	c.lacksBudget = false
	for i, v := range t.result.Budgets {
		if !v.Fits && !isAlternative(c.deniedUnder, t.Budgets[i].Key) {
			c.lacksBudget = true
		}
	}
}

// isAlternative reports whether a key belongs to a rule in quota_mode.
func isAlternative(set *rules.Set, k quota.Key) bool {
	rule, _ := set.LimitOf(k)
	return rule != nil && rule.QuotaMode
}

// noteCharges takes a request that wakes the sync loop. Without a session, it may also charge limits that do not deny.
func (a *agent) noteCharges(c *remoteCharges) {
	c.noteWithoutStore(a.region.w.loop.Now(), a.enforcer.InForce().Set)
	if c.isJustDenied {
		a.auditCharges(c)
	}
}

// auditCharges checks that a request makes remote charges only while rate limits alone deny it, and once for a limit.
// It expects a charge for each of them.
func (a *agent) auditCharges(c *remoteCharges) {
	w := a.region.w
	c.isJustDenied = false
	if len(c.lacks) == 0 || c.lacksBudget {
		w.violate("Payment", "%s makes remote charges while %d rate limits%s deny",
			a.name, len(c.lacks), only(c.lacksBudget, " and a budget"))
		return
	}
	if len(c.made)+len(c.lacks) > 1 {
		w.count("requests with several remote charges")
	}
	for _, ask := range c.lacks {
		if c.of(ask.Key) != nil {
			w.violate("Payment", "%s makes a second remote charge of %s for one request", a.name, ask.Key)
			continue
		}
		use := chargecheck.Use{Price: priceBy(c.deniedUnder, ask.Key, ask.Cost), Agent: a.name, AskedAt: w.loop.Now()}
		c.made = append(c.made, &remoteCharge{use: use})
	}
}

// noteOutcome notes how the product has counted a charge of a request.
func (a *agent) noteOutcome(c *remoteCharges, id quota.ChargeID, outcome string) {
	charge := c.of(id.Key)
	if charge == nil && id.Session == 0 && len(c.withoutStore) > 0 {
		charge = c.addWithoutStore(a.name, id)
	}
	if charge == nil {
		a.region.w.violate("Payment", "%s has made a remote charge of %s, which did not deny", a.name, id.Key)
		return
	}
	charge.id = id
	charge.outcome = outcome
}

// noteProbe notes a take that is about to be sent without the costs for which its request has made remote charges.
func (t *take) noteProbe() {
	if t.caller == nil {
		return
	}
	t.caller.remote.sentAt = t.agent.region.w.loop.Now()
	if t.onlyReadsRefusedStore() {
		return
	}
	for _, c := range t.caller.remote.made {
		price := priceBy(t.rules.Set, c.use.Key, c.use.Cost)
		isProbe := func(a bucket.Ask) bool { return a.Key == c.use.Key && a.Cost == 0 }
		switch {
		case price.Cost > price.Limit.Burst: // an edit has made the request too large, so it only reads the level
			c.use.Price = price
		case slices.ContainsFunc(t.Asks, isProbe):
			c.probed = true
			c.use.Price = price
			t.agent.stamp(&c.use)
		}
	}
}

// onlyReadsRefusedStore reports whether a take asks a refused store about budgets, and charges none. The agent then
// leaves out all costs, paid or not, and sends those of the rate limits in a second take.
func (t *take) onlyReadsRefusedStore() bool {
	hasCost := func(a usage.Check) bool { return a.Cost != 0 }
	return len(t.Budgets) > 0 && !slices.ContainsFunc(t.Budgets, hasCost) && t.rounds.reporter.StoreIsRefused()
}

// stamp notes that a request relies on its payment now.
func (a *agent) stamp(u *chargecheck.Use) {
	u.At = a.region.w.loop.Now()
	u.Session = a.renewed
}

// auditPayment records a take that the store has executed for another region.
func (t *take) auditPayment() {
	if !t.pays || !t.result.Admitted || t.Asks[0].Cost == 0 {
		return
	}
	w := t.agent.region.w
	ask := t.Asks[0]
	v := t.result.Verdicts[0]
	if len(t.Budgets) > 0 || v.Level < 0 || v.Holding != bucket.OnLease && v.Holding != bucket.OnStanding {
		w.violate("Payment", "%s pays for %s with something other than its tokens", t.agent.name, ask.Key)
	}
	w.count("payments by a region")
	w.note("%s pays %v of %s", t.agent.name, ask.Cost, ask.Key)
	t.payment = &chargecheck.Payment{Price: priceBy(t.rules.Set, ask.Key, ask.Cost), At: w.loop.Now()}
	w.charges.Paid(t.payment)
}

// auditSent checks the remote charges and results that an agent sends, and returns the payments among them.
func (a *agent) auditSent(m quota.RemoteCharges) []*chargecheck.Payment {
	checker := a.region.w.charges
	for _, c := range m.Charges {
		checker.Sent(a.name, c.ID)
		a.region.w.noteApprovable(c)
		if c.Purpose != quota.ForRequest {
			checker.Repays(a.name, c.ID)
		}
	}
	return checker.Reported(a.name, m.Results)
}

// auditOutcome checks the remote charges of a decided request.
func (a *agent) auditOutcome(c *caller, d *enforce.Decision) {
	for _, charge := range c.remote.made {
		a.auditChargeOutcome(c, charge, d)
	}
}

// auditChargeOutcome checks that a request has made a charge that it should have, that it has a payment if it needs
// one, and that a payment that it has got in vain is counted as lost.
func (a *agent) auditChargeOutcome(c *caller, charge *remoteCharge, d *enforce.Decision) {
	w := a.region.w
	if charge.outcome != "paid" || d.Over {
		if charge.outcome == "" || charge.outcome == "paid" || charge.probed && charge.outcome != "lost" {
			w.violate("Payment", "%s counts an unused remote charge of %s as %q", a.name, charge.use.Key, charge.outcome)
		}
		return
	}
	if !charge.probed { // it was decided without the store
		a.stamp(&charge.use)
	}
	if charge.id.Session == 0 && !d.Degraded { // the store was catching up, and has decided the other limits
		charge.use.At = c.remote.sentAt
	}
	use := charge.use
	w.charges.Used(charge.id, use)
	c.tracked.chargedRemotely(use.Key, use.Cost)
	c.taken = append(c.taken, taken{use.Key, use.Cost})
}

// The leader's side of remote charges: what pools pay, and what it tells agents.

// auditPush checks the remote charges and results in a message. learned are the payments that have just become known.
func (l *leader) auditPush(p *planner.Push, learned []*chargecheck.Payment) {
	for _, c := range p.Remote.Charges {
		l.w.checkNewestLimit(c.ID.Key, c.Limit, l.ledger.Current())
		if !l.w.mayNeedTallies(c.ID.Key) {
			l.w.checkNoEdit(c.ID.Key, c.Limit, l.ledger.Current())
		}
	}
	for _, res := range p.Remote.Results {
		switch res.Outcome {
		case quota.ChargePaid:
			l.w.charges.Assigned(p.Agent, res.ID, learned)
		case quota.ChargeApproved:
			l.checkOwnApproval(p.Region, res.ID)
			l.w.charges.Approved(p.Agent, res.ID)
		case quota.ChargeWaived:
			l.w.charges.Waived(p.Agent, res.ID)
		default:
		}
	}
}

// poolPayments returns the payments among the planner's operations. errs is nil if their outcome is unknown.
func (l *leader) poolPayments(ops []ledger.Op, errs []error, proposedAt quota.Micros) (all []*chargecheck.Payment) {
	for i, err := range errs {
		if op, ok := ops[i].(ledger.Spend); ok && err == nil {
			price := priceBy(l.ledger.Current().Rules(), op.Key, op.Tokens)
			p := &chargecheck.Payment{Price: price, At: proposedAt, IsSpend: true, Session: op.Session}
			l.w.count("payments by a pool")
			l.w.charges.Paid(p)
			all = append(all, p)
		}
	}
	return all
}

// spent checks a committed Spend, whether or not a request gets it.
func (a *audit) spent(op ledger.Spend) {
	w := a.w
	at := a.entryTime()
	config := w.truth.Current()
	w.note("log: the pool pays %v of %s for %s, as of %v", op.Tokens, op.Key, op.Region, at.Duration())
	if op.Session != 0 {
		w.checkNoEdit(op.Key, priceBy(config.Rules(), op.Key, op.Tokens).Limit, config)
	}
	w.checkSharesSlept(op.Key, at)
	if w.rates != nil {
		w.rates.Spend(op.Key, op.Tokens, at)
	}
}

// entryTime returns the true time at which the last entry takes effect: when it was proposed, or a later proposal that
// has overtaken it.
func (a *audit) entryTime() quota.Micros {
	now := a.w.loop.Now()
	l := a.w.begunLeader(a.term)
	if l == nil {
		return now
	}
	isProposed := func(at int) bool { return l.clock.Read(quota.Micros(at))-l.began >= a.proposedAt }
	return quota.Micros(sort.Search(int(now), isProposed))
}

// checkNewestLimit checks that a key is charged remotely under its newest limit.
func (w *World) checkNewestLimit(k quota.Key, limit quota.Capacity, newest *ledger.Config) {
	if want := priceBy(newest.Rules(), k, 0).Limit; limit != want {
		w.violate("Payment", "%s is charged remotely under %v, and its limit is %v", k, limit, want)
	}
}

// checkNoEdit checks that no connected region still has another limit than that of a charge in a session. It asks the
// stores, because the ledger's view of a rollout is what it judges.
func (w *World) checkNoEdit(k quota.Key, limit quota.Capacity, newest *ledger.Config) {
	for _, r := range w.regions {
		adoption := r.adoption()
		enforcesNothing := adoption == nil || adoption.Unknown // a removed region denies everything
		if enforcesNothing || adoption.Version >= newest.Version || r.disconnected() || r.hasUnknownShares() {
			continue
		}
		if old := priceBy(adoption.Set, k, 0).Limit; old != limit && !r.overdue() {
			w.violate("Payment", "%s is charged remotely under %v, while %s still enforces %v", k, limit, r.name, old)
		}
	}
}

// checkSharesSlept checks that no share in a key's pool had woken at some time.
func (w *World) checkSharesSlept(k quota.Key, at quota.Micros) {
	acct := w.truth.Account(k)
	for _, r := range w.regions {
		if acct == nil || acct.Reserved(r.name).Covers(acct.Share(r.name)) {
			continue
		}
		w.count("payments from a sleeping share")
		st := r.store.State(r.time())
		if w.doubtful(r) && st.Now-st.Wake >= w.loop.Now()-at {
			w.violate("Payment", "the pool pays for %s from the share of %s, which has woken", k, r.name)
		}
	}
}

// nonsenseSpends sometimes returns a random payment. Only the leader can know when shares wake, as only it knows when a
// session may end, so there is none shortly before that.
func (l *leader) nonsenseSpends() []ledger.Op {
	const oneIn = 16 // more would leave the pools no tokens for assignments
	w := l.w
	random := w.spendRand
	if random.IntN(oneIn) > 0 {
		return nil
	}
	wakesSoon := func(r *region) bool {
		st := r.store.State(r.time())
		return w.session(r) != nil && st.Now+quota.Second >= st.Wake
	}
	keys := w.rateKeys()
	if len(keys) == 0 || slices.ContainsFunc(w.regions, wakesSoon) {
		return nil
	}
	k := draw.OneOf(random, keys...)
	op := ledger.Spend{Region: draw.OneOf(random, w.regions...).name, Key: w.current(w.life(k))}
	if r := l.ledger.Region(op.Region); r != nil && r.Session != nil {
		op.Session = r.Session.ID - draw.OneOf[quota.SessionID](random, 0, 0, 0, 1)
	}
	op.Tokens = draw.OneOf(random, -quota.Token, quota.Token, quota.Tokens(random.Int64N(int64(k.limit.Burst)+1)))
	if acct := l.ledger.Account(op.Key); acct != nil && random.IntN(4) == 0 {
		op.Tokens = acct.Level(l.ledger.Clock())
	}
	return []ledger.Op{op}
}
