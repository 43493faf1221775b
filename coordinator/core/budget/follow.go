package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file applies configuration changes to the books. Usage survives every edit; only the limit that it is compared
// with changes. A harmless edit, such as a higher monthly limit, overwrites the limits that accounts share (cells.go).
// Any other edit "recounts" each account, which means looking up its limit again, lazily (catch_up.go). Where regions
// now hold more than is left, their next batches cut the allowances (overgranted.go).
//
// A "single" is a key for which an operator has set a limit. A "lone key" is the only key that its rule matches.

// Follow applies a new configuration: rules, regions, weights or cluster version. Call it after each change.
func (b *Books) Follow(cfg Config) {
	defer b.endCommand(byOperation)
	was := b.cfg
	edited := cfg.Version != was.Version && (cfg.RulesVersion != was.RulesVersion || b.upgradeIsEdit(cfg.Cluster))
	if edited || b.upgradeChangesEnds(cfg.Cluster) {
		b.rollOverAllDue() // periods that have ended keep the terms that they had, and the last edit is finished
	}
	b.cfg = cfg
	b.renames.cache = renameCache{}
	b.followRegions()
	edited = b.upgrade(was) || edited
	b.followRollout(was)
	b.former = b.former.afterAdoptions(&was, &b.cfg)
	if cfg.Version == was.Version {
		return
	}
	defer b.publish()
	plans := b.plans
	single := b.followSingles()
	if edited {
		b.followRules(was, plans, single)
	} else {
		b.followSinglePlans(single, plans)
		b.recountSingles(single)
	}
	b.behaviour.requireLoneCaps(b)
	b.noteFormerLimits(plans)
	if edited || !slices.Equal(cfg.Shares, was.Shares) {
		b.rescanAll()
	}
}

// followSingles indexes the new rules, and returns the keys that are or were singles. It detaches their accounts from
// the shared cells, which are about to be overwritten, so that recount can compare the old limit with the new.
func (b *Books) followSingles() map[quota.Key]bool {
	single := b.hasKeyLimit
	b.index()
	if single == nil {
		single = map[quota.Key]bool{}
	}
	maps.Copy(single, b.hasKeyLimit)
	for k := range single {
		if a := b.account(k); a != nil && !b.isBehind(a) {
			b.apply(k, a, func() []Event { return a.rollOver(&b.accountContext) })
			a.limit = b.cells.lasting(a.limit)
		}
	}
	return single
}

func (b *Books) recountSingles(single map[quota.Key]bool) {
	sorted := slices.Sorted(maps.Keys(single)) // a new account can take the start of its period from another one
	for _, k := range sorted {
		b.catchUp(k)
	}
	for _, k := range sorted {
		if b.hasKeyLimit[k] && b.account(k) == nil {
			b.behaviour.openSingle(b, k)
		}
		if a := b.account(k); a != nil {
			b.recount(k, a)
		}
	}
}

// openSingle opens the account of a new single, and checks its allowances.
func (newestVersion) openSingle(b *Books, k quota.Key) { b.behaviour.requireFitAfterEdit(b, b.open(k)) }

// followRules applies an edit of the rule files. Its fast path, overwriting the cells, gives the same state as visiting
// all accounts.
func (b *Books) followRules(was Config, plans planIndex, single map[quota.Key]bool) {
	moved := b.behaviour.noteEdit(b, was.Rules)
	b.indexRenames()
	b.calendars.needOnly(b.cfg.Rules)
	if !moved && b.keepsVersion(was) && b.plans.keepsPlansOf(plans) && b.cellsSuffice(was.Rules) {
		b.refillCells()
		b.followSinglePlans(single, plans)
		b.recountSingles(single)
	} else {
		b.cells = newCells()
		was.behaviour().recountAll(b, was, moved, single)
	}
	b.checkDefaults()
	b.behaviour.checkLoneKeys(b, was.Rules)
	b.behaviour.checkLoneKeys(b, b.cfg.Rules)
	b.calendars.keepThoseOf(b.cfg.Rules)
	if b.lag.Shards != 0 {
		b.calendars.needAllKnown()
	}
}

// noteEdit records the time of an edit and its renames. It reports whether accounts must move to other keys.
//
// A removed budget keeps its former names while it may have accounts. If it is added again, the allowances, usage and
// refunds that regions have under those names are still its own.
func (newestVersion) noteEdit(b *Books, was *rules.Set) (moved bool) {
	mayHaveAccounts := func(class string) bool { return was.HasBudget(class) || b.totals.uncounted > 0 }
	moved = b.setMoves(b.moves.Then(was, b.cfg.Rules, mayHaveAccounts))
	isAddedAgain := func(m rules.Move) bool { return !was.HasBudget(m.To) && b.cfg.Rules.HasBudget(m.To) }
	return moved || slices.ContainsFunc(b.moves, isAddedAgain)
}

// setMoves stores the renames after an edit, and its time. It reports whether they have changed.
func (b *Books) setMoves(moves rules.Moves) (changed bool) {
	changed = !slices.Equal(b.moves, moves)
	b.edited = b.now
	b.moves = moves
	return changed
}

// recountAll has all accounts follow an edit: those of single keys now, and the others when they catch up.
func (newestVersion) recountAll(b *Books, was Config, moved bool, single map[quota.Key]bool) {
	b.fallBehind(was, moved)
	b.recountSingles(single)
}

// cellsSuffice reports whether recount would only give each account the new limit of its class. All nodes must agree on
// that, so it does not look at the cells: a node keeps those of accounts that are gone.
func (b *Books) cellsSuffice(old *rules.Set) bool {
	if b.HasOverrides() || !rules.KeepsClasses(old, b.cfg.Rules) {
		return false
	}
	if b.totals.uncounted > 0 && !rules.KeepsClasses(b.cfg.Rules, old) { // a new budget may count them
		return false
	}
	if b.behaviour.sharesPeriods() && b.totals.records > 0 && indexShapes(old).mayChangeDates(b.shapes) {
		return false
	}
	for _, c := range old.Budgets() {
		was := c.Limit
		next := b.classes[was.Class()].Limit
		if !b.behaviour.renewsAlike(was, next) || next.Burst < was.Burst || !sameCycles(was, next) {
			return false
		}
	}
	return true
}

// sameCycles reports whether two limits put the same anchors into one cell.
func sameCycles(x, y *rules.Limit) bool {
	return x.Unit == y.Unit && x.Multiplier == y.Multiplier && x.TakesAnchor() == y.TakesAnchor()
}

func (b *Books) refillCells() {
	for k, c := range b.cells.byKey {
		if c.limit.Override { // no account has it any more
			b.cells.drop(k)
			continue
		}
		was := c.limit.Calendar()
		c.fill(b.classes[k.class].Limit)
		b.calendars.need(c.limit.Calendar())
		if c.limit.Calendar() != was {
			b.makeAllDue()
		}
	}
}

func (b *Books) makeAllDue() {
	for i := range b.shards {
		b.shards[i].due = 0
	}
}

// checkDefaults marks a line stale if the regions' default allowances of a class add up to more than its new limit.
func (b *Books) checkDefaults() {
	var overdrawn []string
	for shard := range usage.Shards {
		if shard == 0 || !b.haveSameDefaults(shard-1, shard) {
			overdrawn = b.overdrawnClasses(shard)
		}
		for _, r := range b.regions {
			booked := &r.lines[shard]
			hasDefault := func(class string) bool { return booked.defaults.get(class, present) != usage.None }
			if slices.ContainsFunc(overdrawn, hasDefault) {
				booked.markStale()
			}
		}
	}
}

// haveSameDefaults reports whether each region has the same defaults in two shards, as is usual.
func (b *Books) haveSameDefaults(x, y int) bool {
	differs := func(r *region) bool { return r.lines[x].defaults.sum != r.lines[y].defaults.sum }
	return !slices.ContainsFunc(b.regions, differs)
}

// overdrawnClasses returns the classes whose defaults in a shard add up to more than their limit.
func (b *Books) overdrawnClasses(shard int) (classes []string) {
	for class := range b.classes {
		if headroom, _ := b.defaultHeadroom(nil, shard, class); headroom < 0 {
			classes = append(classes, class)
		}
	}
	return classes
}

// checkLoneKeys opens accounts for the lone keys of a rule set of which the regions hold too much. When such a rule is
// added or removed, its key changes class, and a region with older rules uses the old default.
func (newestVersion) checkLoneKeys(b *Books, set *rules.Set) {
	for _, c := range set.Budgets() {
		if c.Only == "" || b.account(c.Only) != nil {
			continue
		}
		if a := b.peek(c.Only); a.limit != nil && b.headroom(nil, c.Only, &a) < 0 {
			b.behaviour.requireFitAfterEdit(b, b.open(c.Only))
		}
	}
}

// renewsAlike reports whether an account can change from one limit to another without first advancing to the present.
// An account with its own period finds the new end when it is next rolled.
func (newestVersion) renewsAlike(was, l *rules.Limit) bool {
	if was == nil || l == nil || was.Prepaid() != l.Prepaid() {
		return false
	}
	return was.RenewsLike(l) || was.InFixedWindows() && l.InFixedWindows()
}

// recount looks up an account's limit in the current rules, and checks its allowances.
func (b *Books) recount(k quota.Key, a *account) {
	was := a.limit
	l := b.limitFor(k, a)
	if b.behaviour.renewsAlike(was, l) { // as after most edits, which must be quick for millions of accounts
		b.touch(a)
		a.limit = l
		if was.Calendar() != l.Calendar() {
			b.shards[usage.ShardOf(k)].due = 0
		}
		if a.unpaid() > 0 { // a lower limit includes less, and what the balance pays for that cannot be granted
			b.change(k, a, a.restate)
		}
	} else {
		b.apply(k, a, func() []Event { return a.switchLimit(&b.accountContext, l) })
	}
	if l != nil && (l.Class() != was.Class() || l.Burst < was.Burst) {
		b.behaviour.requireFitAfterEdit(b, a)
	} else {
		b.behaviour.requireFit(b, a) // another algorithm can leave less, too
	}
}

// limitFor returns the limit that should count an account.
func (b *Books) limitFor(k quota.Key, a *account) *rules.Limit { return b.anchoredLimit(k, a.anchor()) }

// anchoredLimit is limitOf with periods that begin at an anchor. The result is in a cell unless it is the key's own.
func (b *Books) anchoredLimit(k quota.Key, anchor rules.Anchor) *rules.Limit {
	l := b.limitOf(k)
	if l == nil {
		return nil
	}
	isNew := true
	if b.hasKeyLimit[k] {
		l = l.AnchoredAtHour(anchor)
	} else {
		l, isNew = b.cells.of(l, anchor)
	}
	if isNew {
		b.calendars.need(l.Calendar())
	}
	return l
}

// limitOf returns the limit of the rules that counts a key, or nil. For a counter that is the smallest plan, which a
// temporary limit can make another one for this key.
func (b *Books) limitOf(k quota.Key) *rules.Limit {
	if own := smallestPlan(b.plans.byKey[k]); own != nil {
		return own
	}
	return b.behaviour.limitOf(b.cfg.Rules, k)
}

func (newestVersion) limitOf(set *rules.Set, k quota.Key) *rules.Limit {
	_, l := set.Counting(k)
	return l
}
