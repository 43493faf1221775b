package budget

import (
	"iter"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file has the read-only queries of the books, for the API, the console and exports. They show periods as closed
// and buckets as refilled up to Books.Now, without changing an account. Usage that regions have not reported yet is not
// included.

// Usage is what is booked of a key, at the time Books.Now.
type Usage struct {
	Key quota.Key
	// Counted is not an amount, but the rule's limit that counts the key, such as 1,000 a month. It is nil if no rule
	// applies, as after the rule was deleted.
	Counted *rules.Limit
	// Limit is the amount in effect for this key, which a custom limit or a plan can make differ from that of Counted.
	// Until a request names a plan, it is that of the smallest one. Used is what counts against it.
	Limit, Used quota.Tokens
	// Window has the bounds of the current period. It is zero without fixed windows, and until a leader has posted one.
	Window rules.Window
	// Anchor is the billing date in effect: that of its record, or the one that it inherits from its customer.
	Anchor rules.Anchor
	// Changed is when the account has last changed, in Unix time.
	Changed quota.Micros
	// Customer has the record, the balance and the closed periods. Used is without what the balance has paid.
	Customer Customer
	// Running is the account's own period, if it has one. Its Overdrawn is what a prepaid balance has paid without
	// having it: charges of 120 against a balance of 100 make Paid 120 and Overdrawn 20.
	Running Running
	// Plan is the limit of the plan that a request or an amendment has named. It is 0 while none has.
	Plan quota.Tokens
	// NamedPlan is that plan. It is nil if it was named only by its limit, before cluster version 15.
	NamedPlan *Plan
	// PlanIsUnconfirmed says that a request has changed the plan, and that no command has named the new one since.
	PlanIsUnconfirmed bool
	// PlanLimit is that plan's limit in the rules, if the key has a temporary limit under any plan. Otherwise it is nil.
	PlanLimit *rules.Limit
	// ServesOverage says that nothing is denied when Limit is used up.
	ServesOverage bool
	// Held lowers what is left, but is in neither Used nor the balance (account_hold.go). HeldOfBalance is the part of it
	// that exceeds the limit, and that the balance would pay.
	Held, HeldOfBalance quota.Tokens
}

// Period returns the present period.
//
// For an account without a period of its own, Charged is the sum of Used, what the prepaid balance has paid, and
// Customer.Waived. The last is waived from the limit only, and not from the invoice. Say that a customer uses 300, is
// reset, and then uses all of a limit of 1,000 and 200 of the balance. Used is 1,000, Paid 200, Waived 300, and Charged
// 1,500.
func (u Usage) Period() Period {
	if u.Running.Calendar != noPeriod {
		p := u.Running.Period
		if u.Counted != nil {
			p.Limit = u.Limit
		}
		return p
	}
	c := &u.Customer
	return withCarry(Period{Window: u.Window, Limit: u.Limit, Charged: u.Used + c.Paid + c.Waived, Paid: c.Paid})
}

// TotalUsed returns what counts against the limit, including what is held. Used can have stopped (sumRange), so far
// beyond any limit the period's sums take its place.
func (u Usage) TotalUsed() quota.Total {
	if p := u.Running.Period; p.ChargedCarry > 0 && u.Used > usage.MaxLimit {
		return p.TotalCharged().Sub(p.TotalPaid())
	}
	return quota.TotalOf(u.Used).Add(u.Held - u.HeldOfBalance)
}

// HasPlan reports whether a request or an amendment has named the account's plan.
func (u Usage) HasPlan() bool { return u.Plan != 0 || u.NamedPlan != nil }

// HasPlanOf reports whether the account is on the plan that a change names.
func (u Usage) HasPlanOf(c *Change) bool { return u.Plan == c.Chosen && u.NamedPlan.id() == c.Plan }

// HasOwnLimit reports whether Limit is that of the customer's record.
func (u Usage) HasOwnLimit() bool {
	return u.Customer.Record != nil && u.Customer.Record.Limit != usage.None && u.Counted != nil && !u.Counted.Prepaid()
}

// Left returns what can still be spent.
func (u Usage) Left() quota.Tokens { return max(0, leftOf(u.Limit, u.Used, u.Customer.Balance)-u.Held) }

// Now returns the time of the books, in Unix time. It is 0 until a region has confirmed the leader's clock.
func (b *Books) Now() quota.Micros { return b.now }

// Len returns the number of accounts.
func (b *Books) Len() (n int) { return b.byKey.used }

// Usage returns what is booked of a key, which need not have an account.
func (b *Books) Usage(k quota.Key) Usage {
	a := b.view(k)
	if a.row != 0 {
		return b.usage(k, a)
	}
	if date := b.dateForNew(k); date.holder != nil {
		a.inherited = &date.anchor
		a.limit = a.limit.AnchoredAtHour(date.anchor)
		a.rollOver(&b.accountContext)
		a.startWith(&b.accountContext, date.holder)
	}
	return b.usage(k, a)
}

// UsagesOf yields each entry with the Usage of its key. In large books, that is faster than one call for each.
func (b *Books) UsagesOf(entries []usage.Entry) iter.Seq2[usage.Entry, Usage] {
	return func(yield func(usage.Entry, Usage) bool) {
		b.prefetch(entries)
		for _, e := range entries {
			if !yield(e, b.Usage(e.Key)) {
				return
			}
		}
	}
}

// Usages returns what is booked of the accounts of a shard, in no particular order.
func (b *Books) Usages(shard int) iter.Seq[Usage] {
	return func(yield func(Usage) bool) {
		for k, a := range b.shards[shard].accounts.all {
			if !yield(b.usage(k, a)) {
				return
			}
		}
	}
}

// UsagesAfter is Usages for the keys after one, in their order.
func (b *Books) UsagesAfter(shard int, after quota.Key) iter.Seq[Usage] {
	return func(yield func(Usage) bool) {
		accounts := &b.shards[shard].accounts
		sorted := accounts.byKey()
		first, found := accounts.search(sorted, after)
		if found {
			first++
		}
		for part := range slices.Chunk(sorted[first:], prefetchAtOnce) {
			b.prefetchInShard(shard, part)
			for _, row := range part {
				if a := accounts.list[row]; !yield(b.usage(a.key, a)) {
					return
				}
			}
		}
	}
}

func (b *Books) usage(k quota.Key, a *account) Usage {
	a = a.rolledOver(&b.accountContext).restated()
	u := Usage{
		Key: k, Counted: b.cells.lasting(a.limit), Limit: a.capacity().Burst, Used: a.usedAt(&b.accountContext),
		Window: a.presentWindow(&b.accountContext), Changed: a.at, Customer: *a.customerOrZero(), Plan: a.chosen,
		NamedPlan: a.statement.Newest, ServesOverage: a.servesOverage(), Anchor: a.anchor(),
		PlanIsUnconfirmed: a.statement.Change.isUnconfirmed(),
	}
	if plan := planWithID(b.plans.byKey[k], a.planID); plan != nil {
		u.PlanLimit = plan.Limit
	}
	u.Held = a.heldAt(&b.accountContext)
	if u.Held > 0 {
		u.HeldOfBalance = a.balancePart(a.chosen, u.Used, u.Held)
	}
	if a.hasPeriod() {
		u.Running = Running{a.runningPeriod(&b.accountContext), a.period.Calendar}
		u.Running.Overdrawn = a.overdrawn()
	}
	return u
}

// Allowance returns what a region may spend of a key beyond what is booked, and what it holds: that is more until it
// has confirmed a smaller allowance.
func (b *Books) Allowance(region string, k quota.Key) (now, held quota.Tokens) {
	r := b.region(region)
	a := b.peek(k)
	if r == nil {
		return 0, 0
	}
	booked := &r.lines[usage.ShardOf(k)]
	classes := b.classesOf(nil, k, &a)
	return booked.allowance(a.place, classes[:1], present), booked.held(a.place, classes)
}

// HasDeferred reports whether the books keep settlements that wait for the store of a region.
func (b *Books) HasDeferred(region string) bool {
	r := b.region(region)
	return r != nil && len(r.deferred.all) > 0
}

// Holds reports whether a region may be using any allowance, also one from before a restore or its removal by force,
// or has parked copies that wait for its batches.
func (b *Books) Holds(region string) bool {
	r := b.region(region)
	if r != nil && r.owesBatches() {
		return true
	}
	for i := 0; r != nil && i < usage.Shards; i++ {
		booked := &r.lines[i]
		if booked.hasForeignTable || r.writeIDs.awaitsBatch(i) {
			return true
		}
		tables := []iter.Seq2[string, quota.Tokens]{
			maps.All(booked.defaults.now), maps.All(booked.defaults.before),
			booked.perKey.all(&b.shards[i]), maps.All(booked.perKey.before),
		}
		for _, m := range tables {
			for _, n := range m {
				if n > 0 {
					return true
				}
			}
		}
	}
	return false
}
