package redisbucket

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// A lane is a queue of takes and the one flush that serves it.
//
//	Take ──► group of its set of buckets ─┐
//	Take ──► the same group               ├─ queue ──► flush: one script call ──► answers
//	Take ──► group of another set ────────┘     ▲             for all groups
//	                                            └── what comes meanwhile waits here
//
// If the lane is idle, a request is flushed at once and alone. During a flush, requests for the same
// set of buckets gather in one group, and the next flush carries all groups that wait. So a busy key
// costs one script call for each round trip, however many requests it has, and many keys share a
// call. No request waits only to share a call.
//
// A lane has one flush at a time. So requests are served in the order of their arrival, exactly as if
// each had its own call. A server has one lane: a second one would halve the batches, and a call costs
// several times as much as a request in it. In a cluster each partition has a lane.
//
// A lane holds at most maxWaiting requests and refuses more at once. The memory of a waiting request
// belongs to its caller, who waits, too.
type lane struct {
	mu      sync.Mutex
	queue   []*group          // in the order of their first requests
	spare   []*group          // the previous queue, to use its memory again
	open    map[uint64]*group // the groups of queue that can be joined, by identity
	waiting int               // requests in queue
	busy    bool              // a flush is under way
	closed  bool
	flusher flusher // of the flush under way
	carried int     // requests in the last flush; only a flush uses it

	// In a cluster only: the lane's partition, and refunds, which go before the queue.
	partition int
	refunds   []refund
}

const (
	// maxWaiting is how many requests may wait in one lane. At a round trip of 1 ms the last of them
	// waits for about 50 ms. More requests would only time out.
	maxWaiting = 8192
	// maxGroup bounds the requests of one group. A group cannot be split between script calls.
	maxGroup = 1024
)

// group holds requests for the same buckets. The script reads these buckets once for all of them.
type group struct {
	id          uint64
	incarnation string
	config      uint64
	asks        []bucket.Ask // a copy of the first request's; ignore Cost and Prefetch
	waiters     []*waiter
	busy        bool // a request wants to prefetch tokens
	// prefetch is how much to prefetch from each bucket, empty for nothing.
	prefetch []quota.Tokens
}

// waiter is one request in a lane.
type waiter struct {
	asks    []bucket.Ask
	budgets budgetTake    // in a budgetLane, in the place of asks
	gone    bool          // its caller has given up; guarded by the lane's lock, as is sent
	sent    bool          // a flush has taken it
	done    chan struct{} // holds a token when answer is there
	// budget is the timer of the caller. It runs only while the caller waits.
	budget *time.Timer
	answer
}

// answer is the result of a flush for one request.
type answer struct {
	err        error
	waited     time.Duration       // at most
	now        quota.Micros        // on the clock of the server that answered
	start      []bucket.Balance    // before the request's run; shared by its group
	place, n   int                 // position in the run, and how many of the run were admitted
	prefetched []bucket.Prefetched // nil if nothing was prefetched for it
	verdicts   []budget.Verdict    // in a budgetLane
}

func newWaiter() any {
	w := &waiter{done: make(chan struct{}, 1), budget: time.NewTimer(0)}
	w.budget.Stop()
	return w
}

// result turns the answer into the result of a request for asks.
func (a *answer) result(asks []bucket.Ask) (enforce.TakeResult, error) {
	if a.err != nil {
		return enforce.TakeResult{Waited: a.waited}, a.err
	}
	verdicts := bucket.Verdicts(asks, a.start, a.place, a.n)
	for i, g := range a.prefetched {
		verdicts[i].Prefetched = g
	}
	return enforce.TakeResult{Now: a.now, Admitted: a.place < a.n, Verdicts: verdicts}, nil
}

// fits reports whether a take can join the group.
func (g *group) fits(incarnation string, config uint64, asks []bucket.Ask) bool {
	if len(g.waiters) >= maxGroup || g.config != config || g.incarnation != incarnation || len(g.asks) != len(asks) {
		return false
	}
	for i := range asks {
		a, b := &g.asks[i], &asks[i]
		if a.Key != b.Key || a.Mode != b.Mode || a.Standing != b.Standing || a.Debt != b.Debt || a.Settle != b.Settle {
			return false
		}
	}
	return true
}

// join puts a request into the lane and makes sure that a flush will take it.
func (l *lane) join(s *Store, id uint64, t enforce.Take, asks []bucket.Ask) (*waiter, error) {
	l.mu.Lock()
	if l.closed || l.waiting >= maxWaiting {
		closed := l.closed
		l.mu.Unlock()
		if closed {
			return nil, fmt.Errorf("take in regional store: %w: the store is closed", enforce.ErrStoreDown)
		}
		s.metrics.failed("take", "queue_full")
		return nil, fmt.Errorf("take in regional store: %w: %d requests wait for it already", enforce.ErrStoreDown, maxWaiting)
	}
	w := s.waiters.Get().(*waiter)
	w.asks, w.gone, w.sent = asks, false, false
	g := l.open[id]
	if g == nil || !g.fits(t.Incarnation, t.Config, asks) {
		g = s.groups.Get().(*group)
		g.id, g.incarnation, g.config = id, t.Incarnation, t.Config
		g.asks, g.prefetch, g.busy = append(g.asks[:0], asks...), g.prefetch[:0], false
		l.queue = append(l.queue, g)
		l.open[id] = g
	}
	g.waiters = append(g.waiters, w)
	for i := range asks {
		g.busy = g.busy || asks[i].Prefetch > 0
	}
	l.waiting++
	idle := l.claimFlush(s)
	l.mu.Unlock()
	if idle {
		go l.run(s) // ends when nobody waits any more
	}
	return w, nil
}

// claimFlush reports whether the lane was idle. Then the caller must start run. The caller holds the
// lock, so that Close waits for this flush.
func (l *lane) claimFlush(s *Store) (idle bool) {
	if l.busy {
		return false
	}
	l.busy = true
	s.flushes.Add(1)
	return true
}

// leave says that the caller of w has given up. It reports whether w was sent. If not, it never will be.
func (l *lane) leave(w *waiter) (sent bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w.gone = true
	return w.sent
}

// run flushes until nobody waits.
func (l *lane) run(s *Store) {
	defer s.flushes.Done()
	for {
		l.yield()
		groups, refunds := l.next()
		if len(groups)+len(refunds) == 0 {
			return
		}
		if s.cluster != nil {
			s.cluster.flush(&l.flusher, l.partition, groups, refunds)
		} else {
			l.flusher.flush(s, groups)
		}
		for _, g := range groups {
			clear(g.waiters)
			clear(g.asks)
			g.waiters = g.waiters[:0]
			s.groups.Put(g)
		}
		clear(groups)
	}
}

// yield lets callers that were just answered run first: their next request may join this flush. For a lone caller
// it would only wake another thread.
func (l *lane) yield() {
	if l.carried > 1 {
		runtime.Gosched()
	}
}

// next takes all requests and refunds that wait. If there are none, the lane is idle.
func (l *lane) next() (groups []*group, refunds []refund) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue)+len(l.refunds) == 0 {
		l.busy = false
		return nil, nil
	}
	groups, refunds, l.refunds = l.queue, l.refunds, nil
	l.queue, l.spare, l.carried, l.waiting = l.spare[:0], groups, l.waiting, 0
	clear(l.open)
	for _, g := range groups {
		g.waiters = slices.DeleteFunc(g.waiters, func(w *waiter) bool { return w.gone })
		for _, w := range g.waiters {
			w.sent = true
		}
	}
	return groups, refunds
}

// close refuses all further requests.
func (l *lane) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
}
