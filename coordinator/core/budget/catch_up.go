package budget

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file applies an edit of the rules to accounts lazily. Lowering a budget, renaming it or changing how it refills
// affects every account, and visiting millions in one log entry would stall Raft. So the edit only marks all accounts
// as "behind". Such an account keeps its limit from the previous rules, and catches up when it is next charged or when
// the leader rolls its shard over:
//
//	edit ──► rollover of one shard after another ──► regions get the new rules
//
// The edit is in effect after the last rollover. Until then no default allowance grows, and the leader withholds the
// new rules from regions and billing systems, because a renamed customer's account may not be at its new key yet.

// Lag says which accounts have not caught up with the last edit of the rules. It is zero if all have.
type Lag struct {
	// Shards are those that may have such accounts.
	Shards usage.Set
	// Former holds the rule files from before the edit.
	Former []quota.Source
	// Moves says that the edit moves accounts to other keys.
	Moves bool
}

// Behind returns the shards that the leader must roll over before the last edit of the rules is in effect.
func (b *Books) Behind() usage.Set { return b.lag.Shards }

// fallBehind marks all accounts as not yet updated for an edit. All must have caught up with the previous edit.
func (b *Books) fallBehind(was Config, moves bool) {
	var shards usage.Set
	for i := range b.shards {
		if b.shards[i].accounts.len() > 0 {
			shards |= usage.Only(i)
		}
	}
	if shards != 0 {
		b.edition++
		b.lag = Lag{Shards: shards, Former: was.Sources, Moves: moves}
		b.previousRules = was.Rules
		b.previousPlans = b.behaviour.indexPlans(was.Rules)
	}
}

func (b *Books) isBehind(a *account) bool { return a.edition < b.edition }

// catchUp applies the last edit to the account of k, if it is behind. That can move it to another key. It must precede
// any other change of the account.
func (b *Books) catchUp(k quota.Key) {
	if b.lag.Shards == 0 {
		return
	}
	a := b.account(k)
	if a == nil || !b.isBehind(a) {
		return
	}
	b.touch(a)
	a.edition = b.edition
	plans := b.previousPlansOf(a)
	if b.lag.Moves && b.mayMove(a) {
		if successor := b.successorByRules(k); successor != "" {
			b.catchUp(successor)
			b.asOfEdit(b.account(successor), func() { b.move(k, successor) })
		}
	}
	if b.account(k) == a { // a merge leaves its periods behind
		b.asOfEdit(a, func() { b.recount(k, a) })
	}
	b.asOfEdit(a, func() { b.followPlans(a, plans) })
	b.asOfEdit(a, func() { b.followDate(a) })
	if b.lag.Moves && b.account(k) == a && b.hasPerKeyAt(a.place) { // it had nothing to move
		b.asOfEdit(nil, func() { b.openSuccessorOf(k) })
	}
}

// catchUpSourcesOf catches up the accounts that the last edit moves to the given key. A region can report that key
// before the move, if the edit restores a name that the region's even older rules still use.
func (b *Books) catchUpSourcesOf(successor quota.Key) {
	if !b.lag.Moves {
		return
	}
	for _, k := range b.behaviour.sourcesOf(b, successor) {
		b.catchUp(k)
	}
}

// sourcesOf returns a customer's former keys. The present rules name them, because the previous ones may lack the
// budget.
func (newestVersion) sourcesOf(b *Books, successor quota.Key) []quota.Key {
	lineage := b.renames.lineages[b.limitOf(successor).Class()]
	if lineage == nil {
		return nil
	}
	return lineage.Keys(successor)
}

// asOfEdit runs f with the clock set back to the last edit, so that the result does not depend on when an account
// catches up. If a, which may be nil, has changed since, the time of that change is used.
func (b *Books) asOfEdit(a *account, f func()) {
	now := b.now
	b.now = b.edited
	if a != nil {
		b.now = max(b.now, a.at)
	}
	f()
	b.now = now
}

// maxMoves bounds the accounts that one rollover moves out of a shard. A move costs several times as much as other
// updates.
const maxMoves = 8500

// catchUpShard catches up the accounts of a shard, at most maxMoves of them in a rename. After the last shard it ends
// the lag, and makes the planner rescan all accounts.
func (b *Books) catchUpShard(i int) {
	if !b.lag.Shards.Has(i) {
		return
	}
	var behind []quota.Key
	for k, a := range b.shards[i].accounts.all {
		if b.isBehind(a) {
			behind = append(behind, k)
		}
	}
	now := behind
	if b.lag.Moves {
		slices.Sort(behind) // all nodes must choose the same ones, and several can have the same successor
		now = behind[:min(len(behind), maxMoves)]
	}
	for _, k := range now {
		b.catchUp(k)
		b.recordChanges(byCatchingUp)
	}
	if len(now) < len(behind) {
		return
	}
	b.lag.Shards &^= usage.Only(i)
	if b.lag.Shards == 0 {
		b.lag = Lag{}
		b.previousRules = nil
		b.previousPlans = planIndex{}
		b.rescanAll()
	}
}

// catchUpFor catches up the accounts that a command resets, restores, amends or erases. A leader proposes such commands
// only when no account is behind, but an edit can be committed first.
func (b *Books) catchUpFor(p *Command) {
	if b.lag.Shards == 0 {
		return
	}
	defer b.publish()
	if p.Erase != nil { // it concerns keys that it does not name
		b.rollOverAllDue()
	}
	named := slices.Clone(p.Forgive)
	for _, a := range p.Accounts {
		named = append(named, a.Key)
	}
	if p.Amendment != nil {
		for _, c := range p.Amendment.Changes {
			named = append(named, c.Key)
		}
	}
	for _, k := range named {
		b.catchUp(k)
		present := cmp.Or(b.successorOf(k), k)
		b.catchUpSourcesOf(present)
		b.catchUp(present)
	}
}

// restoreLag takes the lag of a snapshot.
func (b *Books) restoreLag(lag Lag) (err error) {
	b.lag = lag
	b.edition = 1 // accounts that are behind get 0
	if lag.Shards == 0 {
		return nil
	}
	b.previousRules, err = rules.Accepted(lag.Former)
	if err != nil {
		return fmt.Errorf("restore books: the rules before the last edit: %w", err)
	}
	b.previousPlans = b.behaviour.indexPlans(b.previousRules)
	return nil
}

// previousLimit returns the limit of an account that is behind, under the previous rules. Its cell is in a separate
// set, which no edit overwrites.
func (b *Books) previousLimit(previous cells, k quota.Key, a *account) *rules.Limit {
	_, l := b.previousRules.Counting(k)
	if l == nil {
		return nil
	}
	shared, _ := previous.of(l, a.anchor())
	return shared
}
