// Package headroom checks the overshoot bound in a running cluster, by the usage that agents report to the leader. The
// result is the metric quorate_worst_headroom_tokens. It decides nothing.
package headroom

import (
	"maps"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Monitor checks the Bound: it compares what the regions report as admitted with B + R*W,
// and keeps the smallest distance over all accounts.
//
// Each account has a central bucket, which is charged when reports arrive. A report counts
// what was admitted in its window, and can be up to reportDelay late. So what is charged in
// an interval of length W was admitted in one of W + window + reportDelay. The bucket is
// larger by the refill of this additional time. So it never goes below zero while the Bound
// holds, but it does not show an overshoot that is smaller than this refill. The checker of
// the simulator sees each request and needs no such slack.
//
// Keys without an account are left out, because standing shares bound them. Sliding windows
// are left out, because a report does not say in which of two windows a token was admitted.
//
// A refund, a debt or a changed limit lets a key have more than its bucket says. Then the
// bucket begins anew. So keys that often have refunds or debts are hardly checked.
//
// The zero value is ready to use. It is not safe for concurrent use.
type Monitor struct {
	worst    quota.Tokens
	seen     bool
	buckets  map[quota.Key]*bucket
	suspects map[quota.Key]suspect
	last     map[agentName]*repeats
	// held has the agents whose sync is not answered yet, with the reports that have overtaken it.
	held map[agentName][]quota.SyncRequest
}

// suspect is a bucket below zero. It does not count yet, because another agent may still report a refund.
type suspect struct {
	level quota.Tokens
	since quota.Micros
}

const (
	// suspectFor is how long until all agents have reported what they had decided.
	suspectFor = 5 * quota.Second
	// maxSuspects is enough for an alarm.
	maxSuspects = 100
)

// repeats are charges that an agent may repeat, see Report.
type repeats struct {
	at    quota.Micros // of the last report
	usage map[quota.Key]quota.Tokens
	room  quota.Room // for more keys
}

const (
	// repeatedFor is how long after a report an agent may repeat it. It is longer than the life of a session.
	repeatedFor = 60 * quota.Second
	// maxRepeated bounds the keys of one agent, together with quota.Room. Only wrong agents have more.
	maxRepeated = 1_000_000
)

type agentName struct{ region, agent string }

// bucket is the central bucket of one account. Its limits are copies, because a pointer into the ledger would keep a
// whole version of the rules in memory.
type bucket struct {
	limit *quota.Capacity // in force now: after a change, the larger of old and new
	newer *quota.Capacity // in force alone from until on
	until quota.Micros
	slack quota.Micros
	level quota.Tokens
	at    quota.Micros
}

const (
	// reportDelay is how late a report can be. Agents give up after 2 s.
	reportDelay = 3 * quota.Second
	// changeDelay is how long the larger of two limits counts after a change, because
	// leases of the old one are still being recalled.
	changeDelay = 60 * quota.Second
)

// Worst returns the smallest distance so far, which is negative after an overshoot. ok is false until there is one.
func (h *Monitor) Worst() (distance quota.Tokens, ok bool) { return h.worst, h.seen }

// Hold keeps the reports that follow a sync until Release, because Report needs an agent's messages in their order.
func (h *Monitor) Hold(sync quota.SyncRequest) {
	if h.held == nil {
		h.held = map[agentName][]quota.SyncRequest{}
	}
	id := agentName{sync.Region, sync.Agent}
	if _, open := h.held[id]; !open { // else an older stream of the agent still holds some
		h.held[id] = nil
	}
}

// Release charges the reports that were held for a sync.
func (h *Monitor) Release(now quota.Micros, l *ledger.Ledger, sync quota.SyncRequest) {
	id := agentName{sync.Region, sync.Agent}
	for _, req := range h.held[id] {
		h.Report(now, l, req, false)
	}
	delete(h.held, id)
}

// ReportBeside charges a report that is no sync, or holds it.
func (h *Monitor) ReportBeside(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest) {
	id := agentName{req.Region, req.Agent}
	if earlier, open := h.held[id]; open {
		h.held[id] = append(earlier, req)
		return
	}
	h.Report(now, l, req, false)
}

// Report charges the usage in a request. If the request is the first of its stream (fresh),
// the agent may not have got the last answer. Then it repeats the usage of that sync and of
// the reports after it (Seq 0), so this is subtracted.
func (h *Monitor) Report(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest, fresh bool) {
	if h.buckets == nil {
		h.buckets, h.suspects, h.last = map[quota.Key]*bucket{}, map[quota.Key]suspect{}, map[agentName]*repeats{}
	}
	if len(h.buckets) > 2*l.Len()+1024 {
		for k := range h.buckets {
			if l.Account(k) == nil {
				delete(h.buckets, k)
			}
		}
	}
	id := agentName{req.Region, req.Agent}
	last := h.last[id]
	if last == nil {
		maps.DeleteFunc(h.last, func(_ agentName, r *repeats) bool { return now-r.at > repeatedFor })
		last = &repeats{}
		h.last[id] = last
	}
	before := last.usage
	if req.Seq != 0 || before == nil {
		last.usage, last.room = map[quota.Key]quota.Tokens{}, quota.NewRoom(maxRepeated)
	}
	last.at = now
	for _, u := range req.Usage {
		admitted := u.Admitted - u.Undecided // requests that wait may still be denied
		if _, known := last.usage[u.Key]; known || last.room.Take(u.Key) {
			last.usage[u.Key] += admitted
		}
		if fresh {
			admitted = max(0, admitted-before[u.Key])
		}
		a := l.Account(u.Key)
		if a == nil || a.Limit().Window > 0 {
			delete(h.buckets, u.Key)
			continue
		}
		b := h.buckets[u.Key]
		if b == nil {
			limit := new(*a.Capacity())
			b = &bucket{limit: limit, newer: limit, at: now}
			b.level = b.full()
			h.buckets[a.Key] = b // not u.Key, which would take memory of its own
		}
		level := b.charge(now, a.Capacity(), a.Pool(), admitted, quota.MicrosOf(u.Window))
		switch borrowed := admitted > 0 && u.Level < 0; {
		case u.GaveBack || admitted < 0 || borrowed:
			b.level = b.full()
			delete(h.suspects, u.Key)
		case admitted > 0:
			h.note(now, a.Key, level)
		}
	}
	for k, s := range h.suspects {
		if now-s.since >= suspectFor {
			h.count(s.level)
			delete(h.suspects, k)
		}
	}
	if req.Leaving {
		delete(h.last, id)
	}
}

// note takes the level of a bucket that was just charged.
func (h *Monitor) note(now quota.Micros, k quota.Key, level quota.Tokens) {
	switch s, known := h.suspects[k]; {
	case level >= 0:
		h.count(level)
	case known:
		h.suspects[k] = suspect{min(level, s.level), s.since}
	case len(h.suspects) < maxSuspects:
		h.suspects[k] = suspect{level, now}
	}
}

func (h *Monitor) count(level quota.Tokens) {
	if !h.seen || level < h.worst {
		h.worst, h.seen = level, true
	}
}

// charge takes tokens out of the bucket and returns what is left.
func (b *bucket) charge(now quota.Micros, limit *quota.Capacity, pool quota.Capacity, admitted quota.Tokens, window quota.Micros) quota.Tokens {
	b.refill(now)
	if *limit != *b.newer {
		b.newer, b.until = new(*limit), now+changeDelay
		both := b.limit.In(limit.Rate.Per).Max(*limit)
		b.change(&both)
	}
	if *b.limit != *b.newer && now >= b.until && pool.Burst >= 0 && pool.Rate.Tokens >= 0 {
		b.change(b.newer)
	}
	if b.level >= b.full() {
		b.slack = 0 // full again: late charges start from here
		b.level = b.full()
	}
	if slack := window + reportDelay; slack > b.slack {
		more := refilled(*b.limit, slack) - refilled(*b.limit, b.slack)
		b.slack, b.level = slack, b.level+more
	}
	b.level -= admitted
	return b.level
}

// refill brings the level up to now.
func (b *bucket) refill(now quota.Micros) {
	level, unspent := quota.Capacity{Rate: b.limit.Rate, Burst: b.full()}.Refill(b.level, now-b.at)
	b.level, b.at = level, now-unspent
}

// change replaces the limit, and begins anew.
func (b *bucket) change(to *quota.Capacity) {
	b.limit = to
	b.level = b.full()
}

// full returns the level of the full bucket.
func (b *bucket) full() quota.Tokens {
	return min(b.limit.Burst+refilled(*b.limit, b.slack), quota.MaxTokens)
}

// refilled returns how many tokens a limit refills in a time.
func refilled(limit quota.Capacity, d quota.Micros) quota.Tokens {
	g, _ := quota.Capacity{Rate: limit.Rate, Burst: quota.MaxTokens}.Refill(0, d)
	return g
}
