package waitqueue

import (
	"container/list"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// Queues holds the waits of one agent, first come, first served. The zero value is empty. It is safe for concurrent
// use.
type Queues struct {
	kept   atomic.Int64 // the length of byName
	lookAt atomic.Int64 // the time from which the next look is due

	mu      sync.Mutex
	byName  map[string]*queue
	sweepAt time.Duration
}

// queue is kept while it has tickets, or a rival.
type queue struct {
	tickets list.List
	cost    uint64 // of all tickets
	// supply is by the last denial of the head, and empty before its first.
	supply supplies
	// fresh is the first ticket that was not compared with a supply, nil for none. Those behind it were not, either.
	fresh *list.Element
	// denial is the last one of any head, and empty before the first. It is never changed in place.
	denial   enforce.Decision
	deniedAt time.Duration
	// rivalUntil is until when heads look for claims before they ask.
	rivalUntil time.Duration
}

// ticket is a place in a queue.
type ticket struct {
	queues   *Queues
	queue    *queue
	name     string
	at       *list.Element // nil when it has left
	cost     uint64
	deadline time.Duration
	// cameBack says that its wait has been the head, before the present one.
	cameBack bool
	// wake is called each time that a ticket behind others becomes the head, or when it has no chance.
	wake func()
}

const (
	// maxCost is what larger costs count as, so that no sum overflows.
	maxCost = 1 << 36
	// rivalLife is how long an agent remembers that it has met a claim on a name.
	rivalLife = 10 * time.Second
	// denialLife is how long a denial speaks for its queue. An older one may be by a block or a limit that has ended.
	denialLife = 3 * longestPause
)

// Len returns how many requests wait.
func (qs *Queues) Len() (n int) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, q := range qs.byName {
		n += q.tickets.Len()
	}
	return n
}

// isContested reports whether others wait for a name, as far as this agent knows.
func (qs *Queues) isContested(name string, now time.Duration) bool {
	if qs.kept.Load() == 0 {
		return false
	}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	if now >= qs.sweepAt {
		qs.sweepAt = now + rivalLife
		maps.DeleteFunc(qs.byName, func(_ string, q *queue) bool { return q.isIdle(now) })
		qs.kept.Store(int64(len(qs.byName)))
	}
	q := qs.byName[name]
	return q != nil && !q.isIdle(now)
}

func (q *queue) isIdle(now time.Duration) bool { return q.tickets.Len() == 0 && q.rivalUntil <= now }

// open returns the queue of a name, which may be new. The lock is held.
func (qs *Queues) open(name string) *queue {
	if qs.byName == nil {
		qs.byName = map[string]*queue{}
	}
	if qs.byName[name] == nil {
		qs.byName[name] = &queue{}
		qs.kept.Add(1)
	}
	return qs.byName[name]
}

// noteRival says that another agent claims a name.
func (qs *Queues) noteRival(name string, now time.Duration) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	qs.open(name).rivalUntil = now + rivalLife
}

// enter returns the last ticket of a queue, and whether that is its head. cost is in hits. Call leave at the end.
func (qs *Queues) enter(name string, cost uint64, deadline time.Duration, wake func()) (t *ticket, isHead bool) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	t = qs.add(name, cost, deadline, wake)
	q := t.queue
	if q.tickets.Len() == 1 {
		return t, true
	}
	if q.fresh == nil {
		q.fresh = t.at
		q.judge()
	}
	return t, false
}

// comeBack is enter for a wait that has been the head. Its place is behind the present one.
func (qs *Queues) comeBack(name string, cost uint64, deadline time.Duration, wake func()) (t *ticket, isHead bool) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	t = qs.add(name, cost, deadline, wake)
	t.cameBack = true
	tickets := &t.queue.tickets
	tickets.MoveAfter(t.at, tickets.Front())
	return t, tickets.Len() == 1
}

// hasElder reports whether a wait has come back behind the head.
func (t *ticket) hasElder() bool {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	return t.elder() != nil
}

// giveWay lets the head change places with such a wait. It reports whether that was still there.
func (t *ticket) giveWay() bool {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	elder := t.elder()
	if elder == nil {
		return false
	}
	t.queue.tickets.MoveAfter(t.at, elder)
	t.queue.promoteNext()
	return true
}

// elder returns the place of such a wait, nil if there is none. A head that has come back itself has none. The lock is
// held.
func (t *ticket) elder() *list.Element {
	next := t.at.Next()
	if t.cameBack || next == nil || !ticketAt(next).cameBack {
		return nil
	}
	return next
}

// add puts a ticket at the end of a queue. The lock is held.
func (qs *Queues) add(name string, cost uint64, deadline time.Duration, wake func()) *ticket {
	q := qs.open(name)
	t := &ticket{queues: qs, queue: q, name: name, cost: min(cost, maxCost), deadline: deadline, wake: wake}
	t.at = q.tickets.PushBack(t)
	q.cost += t.cost
	return t
}

// isSentAway reports whether the ticket has lost its place, because it has no chance.
func (t *ticket) isSentAway() bool {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	return t.at == nil
}

// hasRival reports whether another agent has lately claimed the name.
func (t *ticket) hasRival(now time.Duration) bool {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	return now < t.queue.rivalUntil
}

// denied says that the head of a queue was denied.
func (t *ticket) denied(d enforce.Decision, now time.Duration) {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	t.queue.denial = clone(d)
	t.queue.deniedAt = now
	t.queue.supply = suppliesOf(d, t.cost, now)
	t.queue.judge()
}

// judge sends away the fresh tickets that have no chance, if the supply is known.
func (q *queue) judge() {
	if len(q.supply) == 0 {
		return
	}
	ahead := q.cost
	for at := q.fresh; at != nil; at = at.Next() {
		ahead -= ticketAt(at).cost
	}
	for q.fresh != nil {
		t := ticketAt(q.fresh)
		q.fresh = q.fresh.Next()
		if t.deadline == Forever || q.supply.cover(ahead+t.cost, t.deadline) {
			ahead += t.cost
			continue
		}
		q.remove(t)
		t.wake()
	}
}

// leave gives up the ticket. If it was the head, the next one is. It returns the queue's last denial, if that is
// recent.
func (t *ticket) leave(now time.Duration) enforce.Decision {
	qs, q := t.queues, t.queue
	qs.mu.Lock()
	defer qs.mu.Unlock()
	if now-q.deniedAt > denialLife {
		q.denial = enforce.Decision{}
	}
	if t.at == nil {
		return q.denial
	}
	wasHead := q.tickets.Front() == t.at
	q.remove(t)
	if wasHead {
		q.promoteNext()
	}
	if q.isIdle(now) {
		delete(qs.byName, t.name)
		qs.kept.Add(-1)
	}
	return q.denial
}

// promoteNext lets the first ticket take over from a head that has left.
func (q *queue) promoteNext() {
	q.supply = nil
	next := q.tickets.Front()
	if next == nil {
		return
	}
	if q.fresh == next {
		q.fresh = next.Next() // it asks for itself
	}
	ticketAt(next).wake()
}

func (q *queue) remove(t *ticket) {
	if q.fresh == t.at {
		q.fresh = t.at.Next()
	}
	q.tickets.Remove(t.at)
	t.at = nil
	q.cost -= t.cost
}

func ticketAt(at *list.Element) *ticket {
	t, _ := at.Value.(*ticket)
	return t
}
