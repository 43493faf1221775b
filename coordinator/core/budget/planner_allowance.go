package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file computes the allowances that the planner proposes with each booking (Booking.Wishes). They affect only how
// often requests wait or are denied early, and not the limit, because the books cap them at what is left.
// planner_divide.go describes the policy.

// idleAfter is how long an account without usage keeps its per-key allowances.
const idleAfter = 60 * quota.Second

// plan fills a booking with its entries and proposed allowances. It considers the keys that were charged, that are
// wanted, or that a review has flagged. The batch must follow its line's last one.
func (p *Planner) plan(now quota.Micros, b *Books, r *region, bk *Booking, entries []usage.Entry, wants []usage.Want) {
	planned := &p.peer(r).lines[bk.Shard]
	bk.Entries = slices.Clip(entries)

	// concerned has each key that was charged or is wanted, with its entry.
	concerned := map[quota.Key]*usage.Entry{}
	none := new(usage.Entry)
	isSteady := len(wants) == 0 && p.isSteady(b, r, bk.Shard)
	entries = b.mapPlans(r, summed(entries))
	for i, e := range entries {
		if isSteady && p.isRoutine(b, r, e) {
			continue
		}
		if len(concerned) == 0 { // if one entry is no routine, most are not
			concerned = make(map[quota.Key]*usage.Entry, len(entries)-i)
		}
		concerned[e.Key] = &entries[i]
		if e.Net > 0 {
			p.spent(now, b, r, e)
			p.noteDrainedUsage(now, b, r, e.Key)
		}
	}
	for _, w := range wants {
		e := *cmp.Or(concerned[w.Key], none)
		if bringsAnotherLimit(b, r, w, e) || followsErasure(b, w) {
			bk.Entries = append(bk.Entries, w.Entry(0))
			e = b.mapPlan(r, w.Entry(e.Net))
		}
		concerned[w.Key] = &e
		if w.Least > 0 {
			p.addPendingWant(w.Key, pendingWant{region: r.name, minCost: w.Least, total: w.Total, until: now + keepWants})
		}
		if w.Least > 0 && b.renames.mayBeHeld() { // so that the customer's other keys yield in this batch
			p.review(now, b, w.Key)
		}
	}

	perKey := &r.lines[bk.Shard].perKey
	consider := func(k quota.Key, e *usage.Entry) {
		o := p.project(now, b, k, b.peek(k), *e)
		if proposed := p.propose(b, r, &o); proposed != perKey.get(o.account.place, present) {
			bk.Wishes.Exceptions = append(bk.Wishes.Exceptions, usage.Allowance{Name: string(k), Tokens: proposed})
		}
	}
	for k, e := range concerned {
		consider(k, e)
	}
	for k := range p.keysToReplan(planned, bk.Shard) {
		if concerned[k] == nil {
			consider(k, none)
		}
	}
	sortByName(bk.Wishes.Exceptions)
	if planned.defaultsVersion != b.cfg.Version {
		bk.Wishes.Defaults = slices.Clone(p.peer(r).proposeDefaults(b, r, bk.Shard))
	}
}

// bringsAnotherLimit reports whether a want changes the customer's plan, beyond what the key's entry e does. The
// booking then needs an entry of cost 0 to record that.
func bringsAnotherLimit(b *Books, r *region, w usage.Want, e usage.Entry) bool {
	if !w.Entry(0).NamesPlan() {
		return false
	}
	if w.Least <= 0 && b.account(w.Key) == nil { // a want for a hint opens no account
		return false
	}
	a := b.peek(w.Key)
	a.choosePlan(&b.accountContext, e)
	had := a.plan()
	a.choosePlan(&b.accountContext, b.mapPlan(r, w.Entry(0)))
	return a.plan() != had
}

// followsErasure reports whether a request waits that was made after the erasure of its key. It needs a new account.
func followsErasure(b *Books, w usage.Want) bool {
	return w.Least > 0 && w.Made != 0 && b.IsErased(w.Key) && !b.erasures.follows(w.Entry(0))
}

// propose returns the per-key allowance that a region should have, or None for the default.
func (p *Planner) propose(b *Books, r *region, o *projection) quota.Tokens {
	shard := int(o.account.shard)
	booked := &r.lines[shard]
	if o.account.limit == nil {
		return p.proposeUncounted(b, r, o)
	}

	var proposed quota.Tokens
	if !p.closing(b, r) {
		proposed = p.allowanceFor(b, r, o)
	}
	byDefault := max(0, booked.defaults.get(o.account.limit.Class(), present))
	if proposed != byDefault {
		return proposed
	}
	// While older rules are in use, a key may need a cap below its default. The books check that if they charge it.
	if p.peer(r).lines[shard].defaultsVersion == b.cfg.Version || o.entry.Net > 0 && p.isSteady(b, r, shard) {
		return usage.None // the books would make the same of it
	}
	return proposed
}

// allowanceFor sizes a region's allowance for a key, or returns None if the default will do. It leaves the allowance as
// it is, unless the region is busy, drained or above its ceiling, or others need the quota. For example, a region with
// an allowance of 100 that reports 50 grows to 8 × 50 = 400, if at least 800 are free.
func (p *Planner) allowanceFor(b *Books, r *region, o *projection) quota.Tokens {
	me, floor, free := o.seenBy(r)
	// busy is what the region would spend in its next batches.
	busy := max(ahead(max(o.entry.Net, me.want.total)), me.want.ahead)
	if busy <= 0 && p.isIdle(b, o) {
		return usage.None
	}

	proposed := r.lines[o.account.shard].perKey.get(o.account.place, present)
	if proposed == usage.None {
		// Near the end of a budget, shares are rounded down to 0. A region that has had the default until now keeps
		// headroom for one request, so that its next one need not wait for a round.
		proposed = min(me.has, quota.Token)
	}
	needsMore := busy > 2*max(me.has, me.entitled) || me.want.region != ""
	ceiling := max(me.share, me.want.ceiling(o.now, o.left), o.entry.LastSecond(), quota.Token)
	switch {
	case needsMore:
		maxGrowth := max(usage.RoundDown(free/2), o.entry.Net, me.want.total)
		proposed = max(proposed, min(busy, maxGrowth))
	case isDrained(b, r) && !p.peer(r).isUsing(o.key):
		proposed = 0
	case proposed > ceiling: // well below it, so that the next batches need not cut it again
		proposed = max(usage.RoundDown(o.left/4), quota.Token)
	}
	atLeast := max(0, min(me.entitled, floor, ceiling), me.want.minCost)
	kept := p.peer(r).recovery.kept(o, me.has)
	return max(atLeast, kept, min(proposed, free, ceiling))
}

// isIdle reports whether a key has used nothing and needs nothing but the default of its class.
func (p *Planner) isIdle(b *Books, o *projection) bool {
	a := &o.account
	if o.used+a.customerOrZero().Paid != 0 || len(p.pending[o.key]) > 0 || o.entry.NamesPlan() {
		return false
	}
	if keepsShare(b, o.key, a) || !defaultsFit(b, o) {
		return false
	}
	if !a.hasPlan() && a.customerOrZero().Record != nil { // the record is within the rule's limit
		return true
	}
	return b.now-a.at >= idleAfter
}

// defaultsFit reports whether a key has enough left for all reachable regions to be on their defaults. A custom limit
// of 1,000 under a rule of a million does not, so it is divided like the last 1,000 of any budget.
func defaultsFit(b *Books, o *projection) bool {
	classes := b.classesOf(make([]string, 0, 4), o.key, &o.account)
	left := o.left
	for i := range o.participants {
		if pt := &o.participants[i]; pt.silent {
			left -= pt.has
		} else {
			left -= pt.region.lines[o.account.shard].largestDefault(classes)
		}
	}
	return left >= 0
}

// proposeUncounted proposes the allowance of a key to which no rule applies. If the budget was removed rather than
// renamed, the per-key allowance stays while a region may have the old rules. The result is already capped, because the
// books cut an allowance only if the booking mentions its key.
func (p *Planner) proposeUncounted(b *Books, r *region, o *projection) quota.Tokens {
	if s := b.renamedKeyOf(o.key); s != nil {
		s.account.choosePlan(&b.accountContext, o.entry)
		proposed := p.proposeOldKey(o.now, b, r, s, o.entry.Net)
		if len(p.pending[o.key]) > 0 && proposed != usage.None { // this batch may free quota, and a review needs the account
			return proposed
		}
		return b.grantOldKey(r, s, proposed)
	}
	proposed := usage.None
	if len(b.cfg.Older) > 0 {
		proposed = r.lines[o.account.shard].perKey.get(o.account.place, present)
	}
	return b.grant(r, o.key, new(o.account), proposed) // a copy keeps o on the stack
}

// closing reports whether a region should give up all allowances: it was removed, or it is drained and its agents stop.
func (p *Planner) closing(b *Books, r *region) bool {
	i := slices.IndexFunc(b.cfg.Shares, func(s quota.Share) bool { return s.Region == r.name })
	if i < 0 {
		return true
	}
	return b.cfg.Shares[i].Weight == 0 && p.peer(r).leaving
}

// An allowance cannot be recalled from an unreachable region, so a large one would lock the customer out everywhere
// else. So it has a ceiling: the largest of the region's share, half of what is left, its spending in the last second,
// and what its waiting requests need. With 10,000 left and a share of 1,000, a region that spends 200 a second gets at
// most 5,000.

// ceiling returns the largest allowance that a pending want justifies, given what is left. For the zero value that is
// half.
func (c *pendingWant) ceiling(now quota.Micros, left quota.Tokens) quota.Tokens {
	return max(usage.RoundDown(left/2), c.recent.inSecondBefore(now), c.total, c.minCost)
}

// spendings holds a region's recent batches of one key, to estimate its rate.
type spendings []usage.Spending

// with adds newer batches, and drops those that no longer count. A batch that is sent twice counts once.
func (all spendings) with(newer spendings) spendings {
	for _, s := range newer {
		all = slices.DeleteFunc(all,
			func(old usage.Spending) bool { return old.From == s.From || old.To <= s.To-quota.Second })
		all = append(all, s)
	}
	return all
}

func (all spendings) inSecondBefore(now quota.Micros) (sum quota.Tokens) {
	for _, s := range all {
		sum = usage.Add(sum, s.InSecondBefore(now))
	}
	return sum
}
