package budget

import (
	"iter"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The leader cannot push allowances: a line's table changes only in the answer to one of its batches. So when us needs
// quota that an idle eu holds, eu must be asked to send a batch. A review is a dry run of the planning, which finds
// such lines and flags them for Planner.Due. It does not change the books.

// review flags k in each line whose next batch would change its allowance. If a pending want depends on that change, or
// on the confirmation of an earlier cut, the line becomes urgent. It reports whether it has flagged a line for k.
func (p *Planner) review(now quota.Micros, b *Books, k quota.Key) (flagged bool) {
	k = reviewedKey(b, k)
	a := b.account(k)
	if a == nil {
		return false
	}
	old := b.oldKeysOf(k, a)
	oldKeyWaits := slices.ContainsFunc(old.keys, func(f oldKey) bool { return len(p.pending[f.key]) > 0 })
	if !oldKeyWaits && !b.anyHasPerKey(old) && p.defaultsServe(b, k, a) {
		return false
	}
	p.reviewOldKeys(now, b, k, a, old)
	shard := a.shard
	classes := b.classesOf(make([]string, 0, 4), k, a)
	requestWaits := oldKeyWaits || slices.ContainsFunc(p.pending[k], func(c pendingWant) bool {
		r := b.region(c.region)
		return r != nil && r.lines[shard].allowance(a.place, classes[:1], present) < max(c.minCost, c.ahead)
	})
	o := p.project(now, b, k, *a, usage.Entry{})
	reserved := old.reserved(b.heldOfOldKey)
	for _, r := range b.regions {
		pr := p.peer(r)
		// An unreachable region keeps its allowance. If that exceeds what is left, flag it for when the region returns.
		if pr.silent(now) {
			if isOverdrawn(b, r, k, a) {
				pr.lines[shard].toReplan.add(k)
				flagged = true
			}
			continue
		}
		booked := &r.lines[shard]
		has := booked.perKey.get(a.place, present)
		grant := b.grantBeside(reserved, r, k, a, p.propose(b, r, &o))
		changes := grant != has
		if changes {
			pr.lines[shard].toReplan.add(k)
			flagged = true
		}
		if !requestWaits {
			continue
		}
		confirmsLess := booked.held(a.place, classes) > booked.allowance(a.place, classes, present)
		if confirmsLess || changes && !p.growthCanWait(r, &o, has, grant) {
			pr.lines[shard].urgent = true
			flagged = true
		}
	}
	return flagged
}

// growthCanWait reports whether a region's allowance grows under a budget that refills, and serves no want by that.
// Each round finds a little more refill, so an urgent line would send batches without a pause. Each costs a log entry,
// and the region's agents would delay new rules for them.
func (p *Planner) growthCanWait(r *region, o *projection, has, grant quota.Tokens) bool {
	if l := o.account.limit; l == nil || l.InFixedWindows() {
		return false
	}
	if has == usage.None || grant == usage.None || grant < has {
		return false
	}
	return !slices.ContainsFunc(p.pending[o.key], func(c pendingWant) bool {
		return c.region == r.name && c.isServedBy(has, grant)
	})
}

// reviewedKey returns the key whose review covers k: its successor in a rename, or else k itself.
func reviewedKey(b *Books, k quota.Key) quota.Key {
	if s := b.renamedKeyOf(k); s != nil && b.account(s.successor) != nil {
		return s.successor
	}
	return k
}

// reviewAll reviews some keys, but no customer under both an old key and its successor.
func (p *Planner) reviewAll(now quota.Micros, b *Books, all keys) {
	for k := range all {
		reviewed := reviewedKey(b, k)
		if _, isListed := all[reviewed]; reviewed == k || !isListed {
			p.review(now, b, reviewed)
		}
	}
}

// reviewEntries reviews the keys of a booked batch whose allowances can change with any charge, however small: those
// with a plan, and those that a region wants.
func (p *Planner) reviewEntries(now quota.Micros, b *Books, from *region, batch *usage.Batch) {
	for _, e := range summed(batch.Entries) {
		p.wantOneMore(now, b, from, e)
		if e.NamesPlan() || len(p.pending[e.Key]) > 0 {
			p.review(now, b, e.Key)
		}
	}
}

// defaultsServe reports whether a key has no per-key allowance, and needs none.
func (p *Planner) defaultsServe(b *Books, k quota.Key, a *account) bool {
	if len(p.pending[k]) > 0 || outgrowsDefault(b, k, a) || b.hasPerKeyAt(a.place) {
		return false
	}
	return b.headroom(nil, k, a) >= 0
}

// reviewDefaults marks as urgent the lines of a shard whose next batch would change a default, or confirm a smaller
// one.
func (p *Planner) reviewDefaults(now quota.Micros, b *Books, shard int) {
	for _, r := range b.regions {
		pr := p.peer(r)
		planned := &pr.lines[shard]
		defaults := &r.lines[shard].defaults
		for class, was := range defaults.before {
			if planned.urgent || was != usage.None && was > defaults.get(class, present) {
				planned.urgent = true
				break
			}
		}
		if _, differs := p.proposePermit(b, r, shard); differs {
			planned.urgent = true
		}
		if planned.defaultsVersion == b.cfg.Version || pr.silent(now) {
			continue
		}
		proposals := pr.proposeDefaults(b, r, shard)
		if len(proposals) == 0 && len(b.cfg.Older) == 0 {
			planned.defaultsVersion = b.cfg.Version
		}
		for _, w := range proposals {
			headroom, _ := b.defaultHeadroom(r, shard, w.Name)
			granted := max(0, min(w.Tokens, headroom))
			if granted != max(0, defaults.get(w.Name, present)) {
				planned.urgent = true
				break
			}
		}
	}
}

// Reviews flag the keys whose allowances should change, and a line's next batch usually replans them all. But an edit
// can flag a whole shard. Then each batch takes one part of them, or none if its round has no capacity left.

// replans is a line's backlog of flagged keys.
type replans struct {
	// toReplan has the keys whose allowances the next batch would change.
	toReplan keys
	// postponed says that the last batch was planned without some of them. It took only those in part.
	postponed bool
	part      []quota.Key
	// nextPart is the key at which the next part begins, so that none starves.
	nextPart quota.Key
}

// chooseReplans decides which flagged keys a batch replans.
func (rs *replans) chooseReplans(b *Books, work *workload, shard int) {
	n := min(len(rs.toReplan), keysPerStep(b))
	allowed := n <= fewAccounts || work.mayPlan(shard, n*keyWeight(b))
	rs.postponed = !allowed || n < len(rs.toReplan)
	rs.part = nil
	if !allowed || !rs.postponed {
		return
	}
	sorted := slices.Sorted(maps.Keys(rs.toReplan)) // which keeps a customer's old and new keys together
	first, _ := slices.BinarySearch(sorted, rs.nextPart)
	sorted = slices.Concat(sorted[first:], sorted[:first])
	rs.part = sorted[:n]
	rs.nextPart = sorted[n]
}

// keysToReplan returns the keys to replan with a line's batch. Keys with pending wants are never postponed.
func (p *Planner) keysToReplan(planned *plannedLine, shard int) iter.Seq[quota.Key] {
	if !planned.postponed {
		return maps.Keys(planned.toReplan)
	}
	var chosen keys
	for k := range p.wanted[shard] {
		chosen.add(k)
	}
	for _, k := range planned.part {
		chosen.add(k)
	}
	return maps.Keys(chosen)
}

// takeReplanned removes and returns the flagged keys that the last batch has replanned.
func (rs *replans) takeReplanned() (done keys) {
	if !rs.postponed {
		done = rs.toReplan
		rs.toReplan = nil
	}
	for _, k := range rs.part {
		done.add(k)
		delete(rs.toReplan, k)
	}
	rs.part = nil
	return done
}

// Most entries are small charges of customers who are far from their limit. Planning would only find that the default
// allowance is enough, so the planner skips them to save CPU. That is safe, because the books still check the allowance
// of each key that they charge.

// routineDefaults is the headroom that a key needs for planning to be skipped, in default allowances. With a default of
// 100, at least 400 must be left beyond what the regions hold.
const routineDefaults = 4

// isSteady reports whether a line's defaults are its region's shares, with no rename or drain under way.
func (p *Planner) isSteady(b *Books, r *region, shard int) bool {
	if b.renames.inUse || isDrained(b, r) {
		return false
	}
	pr := p.peer(r)
	return pr.lines[shard].defaultsVersion == b.cfg.Version || len(pr.proposeDefaults(b, r, shard)) == 0
}

// isRoutine reports whether an entry of a steady line leaves its key on the default allowance.
func (p *Planner) isRoutine(b *Books, r *region, e usage.Entry) bool {
	if e.Net <= 0 || e.NamesPlan() {
		return false
	}
	a := b.view(e.Key)
	if len(p.pending[e.Key]) > 0 || b.hasPerKeyAt(a.place) {
		return false
	}
	if a.limit == nil || a.customerOrZero().Record != nil || outgrowsDefault(b, e.Key, a) {
		return false
	}
	byDefault := r.lines[a.shard].defaults.get(a.limit.Class(), present)
	if ahead(e.Net) > byDefault {
		return false
	}
	return b.headroom(nil, e.Key, a)/routineDefaults >= byDefault
}
