package planner

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A flood of new keys under one rule can request more leases than the leader can grant, and more accounts than the
// ledger has room for. Each rule has a lane, which isolates the other rules from it:
//
//   - A round takes due keys from the lanes in round-robin order.
//   - A lane leaves the last free accounts to smaller lanes.
//   - A lane paces its new keys: see new_keys.go.

const (
	// maxKeysPerFreeAccount limits a lane's size relative to the free accounts, so that a single rule can use at most
	// 15/16 of all accounts.
	maxKeysPerFreeAccount = 15
	// maxBacklogAge is how long a lane may have overdue keys before its rule is reported as crowded.
	maxBacklogAge = 2 * quota.Second
	// crowdedAge is how long that report lasts.
	crowdedAge = 60 * quota.Second
)

// lane is the planning queue of one rule. An entry stays in its lane when the rules change.
type lane struct {
	rule  string // rule ID
	keys  int    // number of entries, queued or not; at least 1
	queue queue

	behindSince  quota.Micros // start of the current backlog; never if the last round cleared it
	crowdedUntil quota.Micros

	prefetch, starved pacer // rate limiters for new keys
}

// nextDue returns when the first entry in the queue is due.
func (n *lane) nextDue() quota.Micros {
	if len(n.queue) == 0 {
		return never
	}
	return n.queue[0].nextDue()
}

// endRound records whether the round left a backlog.
func (n *lane) endRound(now quota.Micros) {
	if n.nextDue() > now {
		n.behindSince = never
		return
	}
	n.behindSince = min(n.behindSince, now)
	if now-n.behindSince >= maxBacklogAge {
		n.crowdedUntil = now + crowdedAge
	}
}

// hasRoom reports whether a region may take another account for a key in the lane, and marks the rule as crowded if
// not. n is nil if the rule has no keys yet.
func (n *lane) hasRoom(now quota.Micros, l *ledger.Ledger, region string, opens bool) bool {
	if n == nil {
		return !l.Full(region, opens)
	}
	totalFree, free := l.Room(region)
	if opens {
		free = min(free, totalFree)
	}
	if n.keys <= maxKeysPerFreeAccount*free {
		return true
	}
	n.crowdedUntil = now + crowdedAge
	return false
}

// ruleOf returns the ID of a key's rule, "" if it has none.
func ruleOf(l *ledger.Ledger, k quota.Key) string {
	if rule, _ := l.Current().Rules().LimitOf(k); rule != nil {
		return rule.ID
	}
	return ""
}

// add creates the entry for a key in its rule's lane.
func (b *schedule) add(k quota.Key, rule string, now, due quota.Micros) *entry {
	n := b.lanes[rule]
	if n == nil {
		n = &lane{rule: rule, behindSince: never}
		b.lanes[rule] = n
	}
	e := &entry{key: k, lane: n, due: due, restAt: max(due, now+restAge), addedAt: now, reportedAt: now}
	b.entries[k] = e
	n.keys++
	heap.Push(&n.queue, e)
	return e
}

// remove deletes an entry, which must not be queued.
func (b *schedule) remove(e *entry) {
	delete(b.entries, e.key)
	e.lane.keys--
	if e.lane.keys == 0 {
		delete(b.lanes, e.lane.rule)
	}
}

// nextDue returns when the first entry of any lane is due.
func (b *schedule) nextDue() quota.Micros {
	due := never
	for _, n := range b.lanes {
		due = min(due, n.nextDue())
	}
	return due
}

// dueLanes returns the lanes that have a key due, most overdue first.
func (b *schedule) dueLanes(now quota.Micros) (due []*lane) {
	for _, n := range b.lanes {
		if n.nextDue() <= now {
			due = append(due, n)
		}
	}
	slices.SortFunc(due, func(m, n *lane) int {
		return cmp.Or(cmp.Compare(m.nextDue(), n.nextDue()), cmp.Compare(m.rule, n.rule))
	})
	return due
}

// Crowded returns the sorted IDs of the rules that recently needed more leases than the leader could grant.
func (t *Term) Crowded(now quota.Micros) (ids []string) {
	for id, n := range t.schedule.lanes {
		if now < n.crowdedUntil && id != "" {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}
