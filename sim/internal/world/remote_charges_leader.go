package world

import (
	"slices"
	"sort"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/chargecheck"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file shows the checkers the leader's side of remote charges: what pools pay, and what it tells agents.

// auditPush checks the remote charges and results in a message. learned are the payments that have just become known.
func (l *leader) auditPush(p *planner.Push, learned []*chargecheck.Payment) {
	for _, c := range p.Remote.Charges {
		l.w.checkNoEdit(c.ID.Key, c.Limit, l.ledger.Current())
	}
	for _, res := range p.Remote.Results {
		if res.Outcome == quota.ChargePaid {
			l.w.charges.Assigned(p.Agent, res.ID, learned)
		}
	}
}

// poolPayments returns the payments among the planner's operations. errs is nil if their outcome is unknown.
func (l *leader) poolPayments(ops []ledger.Op, errs []error, proposedAt quota.Micros) (all []*chargecheck.Payment) {
	for i, err := range errs {
		if op, ok := ops[i].(ledger.Spend); ok && err == nil {
			price := priceBy(l.ledger.Current().Rules(), op.Key, op.Tokens)
			p := &chargecheck.Payment{Price: price, At: proposedAt, Session: op.Session}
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
	w.checkNoEdit(op.Key, priceBy(config.Rules(), op.Key, op.Tokens).Limit, config)
	w.checkSharesSlept(op.Key, at)
	if w.rates != nil {
		w.rates.Spend(op.Key, op.Tokens, at)
	}
}

// entryTime returns the true time at which the last entry takes effect: when it was proposed, or a later proposal that
// has overtaken it.
func (a *audit) entryTime() quota.Micros {
	now := a.w.loop.Now()
	for _, l := range a.w.leaders {
		if l.term == a.term {
			isProposed := func(at int) bool { return l.clock.Read(quota.Micros(at))-l.began >= a.proposedAt }
			return quota.Micros(sort.Search(int(now), isProposed))
		}
	}
	return now
}

// checkNoEdit checks that a key is charged remotely under its newest limit, and that no connected region still has
// another. It asks the stores, because the ledger's view of a rollout is what it judges.
func (w *World) checkNoEdit(k quota.Key, limit quota.Capacity, newest *ledger.Config) {
	if want := priceBy(newest.Rules(), k, 0).Limit; limit != want {
		w.violate("Payment", "%s is charged remotely under %v, and its limit is %v", k, limit, want)
	}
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
