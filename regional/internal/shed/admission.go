package shed

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// QueueConfig sets up an AdmissionQueue.
type QueueConfig struct {
	// Capacity is how many requests may wait before Arrive blocks. It bounds their memory.
	Capacity int
	// PerRound bounds both the arrivals and the rejections of one round, per processor. Both cost CPU time, and would
	// otherwise delay the reading of Redis replies until these time out.
	PerRound int
	// MinWait is how long a request may queue however short its deadline is.
	MinWait time.Duration
	// Backpressure makes a request wait before it is shed, which slows its sender. It suits HTTP/1.1, where a rejection
	// costs nearly as much as a decision, and frees the connection for the next request.
	Backpressure bool
}

// AdmissionQueue is where the requests of one front end, gRPC or HTTP, wait for a permit from the Gate. It has a FIFO
// for each priority, so that a flood of checks does not delay settlements. It is safe for concurrent use.
//
// A front end calls Arrive before it reads a request, may call Refuses to shed it before the costly decoding, and
// calls Enter before it decides it.
type AdmissionQueue struct {
	gate *Gate
	pool *permitPool
	cfg  QueueConfig
	// shedding says that one of the FIFOs sheds. It can be read without the gate's lock.
	shedding atomic.Bool

	byKind [kinds]fifo
	// rejected holds the requests that are shed, but whose callers have not been woken yet: see QueueConfig.PerRound.
	rejected []waiter
	arrivals int // in this round

	// byShard has the front end's second queue for each shard, and shardWaiters counts the requests in all of these.
	byShard      []*AdmissionQueue
	shardWaiters atomic.Int64
}

// NewQueue adds the admission queue of a front end. Call it before Run.
func (g *Gate) NewQueue(cfg QueueConfig) *AdmissionQueue {
	a := g.pool.newQueue(cfg)
	for i := range g.shards {
		a.byShard = append(a.byShard, g.shards[i].newQueue(cfg))
	}
	return a
}

func (p *permitPool) newQueue(cfg QueueConfig) *AdmissionQueue {
	a := &AdmissionQueue{gate: p.gate, pool: p, cfg: cfg}
	for kind := range kinds {
		a.byKind[kind] = fifo{kind: kind, highWater: cfg.Capacity * 7 / 8, minWait: cfg.MinWait}
	}
	p.queues = append(p.queues, a)
	return a
}

// Arrive blocks until the front end may take one more request or connection from the network.
func (a *AdmissionQueue) Arrive() {
	g := a.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.running && a.isFull() {
		g.askForRound()
		g.newRound.Wait()
	}
	a.arrivals++
}

func (a *AdmissionQueue) isFull() bool {
	return a.held() >= a.cfg.Capacity || a.arrivals >= a.perRound()
}

func (a *AdmissionQueue) perRound() int { return a.cfg.PerRound * a.gate.cfg.Processors }

// Shedding reports, without locking, whether the queue sheds at present. If not, callers can skip Refuses.
func (a *AdmissionQueue) Shedding() bool { return a.shedding.Load() }

// Refuses reports whether a request that has just arrived is shed. If not, it goes on to Enter. It does not block.
func (a *AdmissionQueue) Refuses(kind Kind) bool {
	g, q := a.gate, &a.byKind[kind]
	g.mu.Lock()
	defer g.mu.Unlock()
	q.rollPeriod(g.now())
	ahead := len(q.waiters) + q.expected - a.pool.permits
	if !q.shedding || ahead < q.targetLength() {
		q.expected++
		return false
	}
	a.countShed(q, 1)
	return true
}

// Enter blocks until a request may be decided, or returns ErrOverloaded. offered is how long its caller has offered to
// wait for tokens.
func (a *AdmissionQueue) Enter(ctx context.Context, kind Kind, offered time.Duration) error {
	a.gate.mu.Lock()
	answer, err := a.join(ctx, kind, offered)
	a.gate.mu.Unlock()
	if answer == nil {
		return err
	}
	return <-answer
}

// join admits a request (nil, nil), sheds it (an error), or queues it and returns the channel for its outcome. The
// caller holds the gate's lock.
func (a *AdmissionQueue) join(ctx context.Context, kind Kind, offered time.Duration) (<-chan error, error) {
	g, q := a.gate, &a.byKind[kind]
	q.expected = max(0, q.expected-1)
	if !g.running {
		return nil, nil
	}
	if a.pool.permits > 0 {
		a.pool.spendPermit()
		q.admitted++
		return nil, nil
	}
	if q.shedding && !a.cfg.Backpressure && len(q.waiters) >= q.targetLength()+a.margin() {
		a.countShed(q, 1)
		return nil, ErrOverloaded
	}
	if a.held() == 0 { // otherwise the next round is already scheduled
		g.askForRound()
	}
	return q.add(g.now(), a.maxWait(ctx), offered), nil
}

func (a *AdmissionQueue) isForShard() bool { return a.pool != &a.gate.pool }

// margin is extra queue length for the requests that Refuses has let pass, so that Enter does not shed them after all.
func (a *AdmissionQueue) margin() int {
	if a.isForShard() {
		return 0
	}
	return a.gate.fullRound
}

// maxWait returns how long a request may queue: half of its remaining time. The other half is for the decision.
func (a *AdmissionQueue) maxWait(ctx context.Context) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return time.Hour
	}
	return max(a.cfg.MinWait, time.Until(deadline)/2)
}

// shedsShortDeadlines reports whether the gate should run short rounds: see shortMaxWait.
func (a *AdmissionQueue) shedsShortDeadlines() bool {
	return slices.ContainsFunc(a.byKind[:], func(q fifo) bool { return q.shedding && q.maxWait < shortMaxWait })
}

func (a *AdmissionQueue) countShed(q *fifo, n int) {
	q.shed += n
	a.gate.shed[q.kind] += n
	if a.isForShard() {
		a.gate.shedForShards += n
	}
}

// held returns how many callers of Enter are blocked.
func (a *AdmissionQueue) held() int {
	n := len(a.rejected)
	for kind := range kinds {
		n += len(a.byKind[kind].waiters)
	}
	return n
}

// expire takes the requests that cannot wait any longer out of the queues.
func (a *AdmissionQueue) expire(now time.Duration) {
	for kind := range kinds {
		q := &a.byKind[kind]
		q.rollPeriod(now)
		rejected := q.expire(now, a.pool.stall)
		a.countShed(q, len(rejected))
		a.rejected = append(a.rejected, rejected...)
	}
}

// endRound wakes some rejected callers, allows new arrivals, and updates whether the queue sheds.
func (a *AdmissionQueue) endRound(now time.Duration) {
	a.notifyRejected(a.perRound())
	a.arrivals = 0
	shedding := false
	for kind := range kinds {
		q := &a.byKind[kind]
		q.endRound(now)
		shedding = shedding || q.shedding
	}
	a.shedding.Store(shedding)
}

func (a *AdmissionQueue) notifyRejected(maximum int) {
	n := min(maximum, len(a.rejected))
	for _, w := range a.rejected[:n] {
		w.answer <- ErrOverloaded
	}
	a.rejected = a.rejected[n:]
}

// releaseAll unblocks every caller at shutdown. Those that were not shed already are admitted.
func (a *AdmissionQueue) releaseAll() {
	a.notifyRejected(len(a.rejected))
	a.shedding.Store(false)
	for kind := range kinds {
		for q := &a.byKind[kind]; len(q.waiters) > 0; {
			q.admitOldest()
		}
	}
}
