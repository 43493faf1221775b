package waiting

import (
	"container/list"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// Queues holds the waits of one agent: one queue for each name, first come, first served. Only the head of a queue asks for tokens.
// Its denial says what the limit can supply, and whoever cannot be served from that before their deadline is told at once.
// The zero value is empty. It is safe for concurrent use.
type Queues struct {
	Rivalries Rivalries

	waiting atomic.Int64
	mu      sync.Mutex
	byName  map[string]*queue
}

type queue struct {
	tickets list.List
	cost    uint64        // of all tickets
	supply  supplies      // by the last denial of the head, empty before its first
	fresh   *list.Element // the first ticket that was not compared with a supply, nil for none; those behind it were not, either
}

// Ticket is a place in a queue.
type Ticket struct {
	// Turn gets true when the ticket is the head, or false when it has no chance.
	Turn chan bool

	queues   *Queues
	name     string
	at       *list.Element // nil when it has left
	cost     uint64
	deadline time.Time // zero for none
}

// maxCost is what larger costs count as, so that no sum overflows.
const maxCost = 1 << 36

// Len returns how many tickets there are.
func (qs *Queues) Len() int { return int(qs.waiting.Load()) }

// Enter returns the last ticket of a queue. cost is in hits. Call Leave at the end.
func (qs *Queues) Enter(name string, cost uint64, deadline time.Time) *Ticket {
	t := &Ticket{Turn: make(chan bool, 1), queues: qs, name: name, cost: min(cost, maxCost), deadline: deadline}
	qs.mu.Lock()
	defer qs.mu.Unlock()
	q := qs.byName[name]
	if q == nil {
		if qs.byName == nil {
			qs.byName = map[string]*queue{}
		}
		q = &queue{}
		qs.byName[name] = q
	}
	qs.waiting.Add(1)
	t.at, q.cost = q.tickets.PushBack(t), q.cost+t.cost
	switch {
	case q.tickets.Len() == 1:
		t.Turn <- true
	case q.fresh == nil:
		q.fresh = t.at
		q.judge()
	}
	return t
}

// Denied says that the head of a queue was denied.
func (t *Ticket) Denied(d enforce.Decision) {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	q := t.queues.byName[t.name]
	q.supply = suppliesOf(d, t.cost, time.Now())
	q.judge()
}

// judge sends away the fresh tickets that have no chance, if the supply is known.
func (q *queue) judge() {
	if len(q.supply) == 0 {
		return
	}
	ahead := q.cost
	for at := q.fresh; at != nil; at = at.Next() {
		ahead -= at.Value.(*Ticket).cost
	}
	for q.fresh != nil {
		t := q.fresh.Value.(*Ticket)
		if q.fresh = q.fresh.Next(); t.deadline.IsZero() || q.supply.cover(ahead+t.cost, t.deadline) {
			ahead += t.cost
		} else {
			q.remove(t)
			t.Turn <- false
		}
	}
}

// Leave gives up the ticket. If it was the head, the next one is.
func (t *Ticket) Leave() {
	t.queues.mu.Lock()
	defer t.queues.mu.Unlock()
	if t.at == nil {
		return
	}
	q := t.queues.byName[t.name]
	wasHead := q.tickets.Front() == t.at
	q.remove(t)
	switch next := q.tickets.Front(); {
	case next == nil:
		delete(t.queues.byName, t.name)
	case wasHead:
		if q.supply = nil; q.fresh == next {
			q.fresh = next.Next() // it asks for itself
		}
		next.Value.(*Ticket).Turn <- true
	}
}

func (q *queue) remove(t *Ticket) {
	if q.fresh == t.at {
		q.fresh = t.at.Next()
	}
	q.tickets.Remove(t.at)
	t.at, q.cost = nil, q.cost-t.cost
	t.queues.waiting.Add(-1)
}
