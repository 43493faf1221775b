package planner

import (
	"container/heap"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/remotecharge"
	"github.com/quorate/quorate/coordinator/quota"
)

// unsureFor is longer than an entry waits in the log of a node that still leads.
const unsureFor = 60 * quota.Second

// entry is the demand for one key. Each key with an account has one, and each key
// that is about to get an account.
type entry struct {
	key        quota.Key
	lane       *lane
	demands    []demand     // of the regions that reported it, a few
	due        quota.Micros // when to plan it next
	restAt     quota.Micros // when it is planned because it comes to rest; never after that
	visitedAt  quota.Micros // when it was added for a visit under a slow limit, or 0: see visits.go
	index      int          // in the queue, -1 while the outcome of its operations is unknown
	short      bool         // at the last plan a region had less than it should
	noCredit   bool         // the ledger has refused credit: assign without it
	addedAt    quota.Micros // when the entry was made
	reportedAt quota.Micros // the last report; at first addedAt
	// Until then the log may still bring an assignment whose outcome was unknown. Without an entry, nobody would send it.
	unsureUntil quota.Micros
	// windowChargedAt is the time of the last remote charge of a window, which has no traffic.
	windowChargedAt quota.Micros
	// load is counted only for a sliding window.
	load windowLoad
	// traffic is nil until a request for the key could use a remote charge.
	traffic *remotecharge.Traffic
}

// nextDue returns when the key is planned next, for any reason.
func (e *entry) nextDue() quota.Micros { return min(e.due, e.restAt) }

// demand returns the demand of a region, nil if it has reported none.
func (e *entry) demand(region string) *demand {
	for i := range e.demands {
		if e.demands[i].region == region {
			return &e.demands[i]
		}
	}
	return nil
}

// ensureDemand returns the demand of a region, and adds it if it is missing.
func (e *entry) ensureDemand(region string) *demand {
	if d := e.demand(region); d != nil {
		return d
	}
	e.demands = append(e.demands, demand{region: region, lastRequest: -never})
	return &e.demands[len(e.demands)-1]
}

// forgetIdle forgets regions that have not used the key for so long that their buckets are full again.
func (e *entry) forgetIdle(now quota.Micros, s scale) {
	idle := func(d demand) bool {
		return now-max(d.lastRequest, d.reserveUntil) >= forgetAge && seconds(forgetAge) >= s.fillTime
	}
	if slices.ContainsFunc(e.demands, idle) {
		e.demands = slices.Clone(slices.DeleteFunc(e.demands, idle)) // a copy needs less memory
	}
}

// schedule holds all entries. Those without open operations are also in the queue of their lane, by
// the time of their next plan.
type schedule struct {
	entries map[quota.Key]*entry
	lanes   map[string]*lane // by the ID of the rule
}

// demand returns the demand of a region for a key, nil if it has reported none.
func (b *schedule) demand(k quota.Key, region string) *demand {
	if e := b.entries[k]; e != nil {
		return e.demand(region)
	}
	return nil
}

// planBy makes sure that e is planned at the given time or earlier.
func (b *schedule) planBy(e *entry, at quota.Micros) {
	if e.due <= at {
		return
	}
	e.due = at
	if e.index >= 0 {
		heap.Fix(&e.lane.queue, e.index)
	}
}

// reported plans the key of a report, before those of planAllBy: somebody is waiting.
func (b *schedule) reported(e *entry, now quota.Micros) { b.planBy(e, now-quota.Second) }

// planAllBy makes sure that all keys are planned at the given time or earlier. Overdrawn accounts
// come first, because no region gets a session while there are any.
func (b *schedule) planAllBy(at quota.Micros, l *ledger.Ledger) {
	for k, e := range b.entries {
		e.due = min(e.due, at)
		if a := l.Account(k); l.Overdrawn() > 0 && a != nil && a.Overdrawn() {
			e.due = min(e.due, at-2*quota.Second)
		}
	}
	for _, n := range b.lanes {
		heap.Init(&n.queue)
	}
}

// queue is a heap of entries, ordered by due time and then by key, so that no plan
// depends on the order of a map.
type queue []*entry

func (q queue) Len() int { return len(q) }

func (q queue) Less(i, j int) bool {
	a := q[i].nextDue()
	b := q[j].nextDue()
	return a < b || a == b && q[i].key < q[j].key
}

func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].index, q[j].index = i, j
}

func (q *queue) Push(x any) {
	e := x.(*entry)
	e.index = len(*q)
	*q = append(*q, e)
}

func (q *queue) Pop() any {
	old := *q
	e := old[len(old)-1]
	old[len(old)-1] = nil
	*q = old[:len(old)-1]
	e.index = -1
	return e
}

// limitOf returns the limit that is in force for a key, a zero limit if there is none.
func limitOf(l *ledger.Ledger, k quota.Key) quota.Limit {
	if a := l.Account(k); a != nil {
		return a.Limit()
	}
	if _, limit := l.Current().Rules().LimitOf(k); limit != nil && !limit.Whole {
		return limit.Limit
	}
	return quota.Limit{}
}
