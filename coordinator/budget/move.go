package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// An edit that renames a budget moves its accounts to their new keys: see rules.Move. Regions go on reporting under
// the former keys for a moment, and the books pass that on.

// heirOf returns the key that has taken the place of one that no rule counts, "" if there is none.
func (b *Books) heirOf(k quota.Key) quota.Key {
	if len(b.moves) == 0 {
		return ""
	}
	if a := b.account(k); a != nil && a.limit != nil {
		return ""
	}
	return b.heirByRules(k)
}

func (b *Books) heirByRules(k quota.Key) quota.Key {
	if b.limitOf(k) != nil {
		return ""
	}
	return b.cfg.Rules.Heir(k, b.moves)
}

// forwarded returns an amendment with the present keys. It may have been made just before an edit moved its accounts. A
// record that has stayed behind is still changed under its own key.
func (b *Books) forwarded(m *Amendment) *Amendment {
	if len(b.moves) == 0 {
		return m
	}
	out := *m
	out.Changes = slices.Clone(m.Changes)
	for i, c := range out.Changes {
		old := b.peek(c.Key)
		if heir := b.heirOf(c.Key); heir != "" && old.of().Record == nil {
			out.Changes[i].Key = heir
		}
	}
	return &out
}

// mayMove reports whether an account that has its limit from before an edit may have an heir, and something to bring.
func (b *Books) mayMove(a *account) bool {
	brings := !a.isBlank() || b.conduct.followsThresholds(a)
	return brings && (a.limit == nil || b.moves.To(a.limit.Class()) != "")
}

// isBlank reports whether an account has nothing that a new one would lack.
func (a *account) isBlank() bool {
	return a.used == 0 && !a.matters() && len(a.of().Former)+len(a.of().Waiting) == 0
}

func (b *Books) move(from, to quota.Key) {
	a := b.account(from)
	if heir := b.account(to); heir != nil && !heir.isBlank() {
		b.recount(to, heir)
		b.merge(from, a, to, heir)
		return
	}
	b.remove(from)
	if b.excepted(from) { // the planner takes back only the exceptions of accounts
		b.insert(from, &account{at: b.now})
	}
	if a.limit != nil {
		b.settle(a)
	}
	if !b.limitOf(to).Chosen() {
		a.chosen = 0
	} else if a.limit != nil && !a.limit.Chosen() {
		a.chosen = a.limit.Burst
	}
	b.remove(to)
	b.insert(to, a)
	b.recount(to, a)
	b.change(to, a, func() { b.settle(a) }) // which makes the account news
}

// merge gives an heir that is in use what another account has used and bought. The periods stay where they were
// charged, so that none changes. If both have a record, the other one's stays, too, with its balance.
func (b *Books) merge(from quota.Key, a *account, to quota.Key, heir *account) {
	var used quota.Tokens
	var bought Customer
	b.change(from, a, func() {
		b.settle(a)
		used = a.used
		a.used = 0
		a.slots = nil
		if a.customer != nil && (a.customer.Record == nil || heir.of().Record == nil) {
			bought = a.customer.handOver()
		}
	})
	b.change(to, heir, func() {
		b.settle(heir)
		heir.own().takeOver(bought)
		b.count(heir, b.limitFor(to, heir))
		b.roll(to, heir)
		b.use(heir, used)
	})
	b.checkRoom(to, heir)
}

// handOver removes the record, the balance and the ids of top-ups, and returns them.
func (c *Customer) handOver() Customer {
	bought := Customer{Record: c.Record, Balance: c.Balance, Former: c.Former, Missing: c.Missing}
	c.Missing = nil
	c.Record = nil
	c.Balance = 0
	c.Former = nil
	return bought
}

// takeOver adds what handOver has returned. At most one of the two has a record.
func (c *Customer) takeOver(bought Customer) {
	ids := slices.Concat(c.topUps(), bought.topUps())
	ids = ids[max(0, len(ids)-KeptTopUps):]
	c.Balance = add(c.Balance, bought.Balance)
	for _, p := range bought.Missing {
		c.Missing = withPending(c.Missing, p)
	}
	if bought.Record != nil {
		c.Record = bought.Record
	}
	if c.Record == nil {
		c.Former = ids
		return
	}
	r := *c.Record
	r.TopUps = ids
	c.Record = &r
	c.Former = nil
}

// grantUncounted is grant for a key that no rule counts. A region with older rules goes on with what it has, as long
// as the key's heir has that much left.
func (b *Books) grantUncounted(booked *bookedLine, k quota.Key, a *account, wish quota.Tokens) quota.Tokens {
	if to := b.heirOf(k); to != "" && len(b.cfg.Older) > 0 {
		heir := b.peek(to)
		left := max(0, b.left(&heir))
		if left < booked.allowance(k, b.classesOf(nil, k, a), present) {
			return left
		}
	}
	return min(wish, booked.exceptions.get(string(k), present))
}
