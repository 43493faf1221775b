package shed

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

// ErrOverloaded means that a request was shed. Nothing was charged.
var ErrOverloaded = errors.New("overloaded: the request was not decided")

const (
	// permitsPerProcessor keeps a processor busy for a few milliseconds.
	permitsPerProcessor = 64
	// A decision spans four or five rounds, which can exceed a short timeout such as Envoy's default of 20 ms. So while
	// requests that may queue for less than shortMaxWait are shed, rounds have fewer permits and end sooner. Otherwise
	// the admitted requests would time out too.
	shortMaxWait                  = 25 * time.Millisecond
	shortRoundPermitsPerProcessor = 16
	// pollInterval is the pause between two rounds while Redis has no headroom.
	pollInterval = time.Millisecond
)

// Config sets up a Gate.
type Config struct {
	// Processors is how many goroutines run at a time.
	Processors int
	// AwaitCPU blocks until the goroutines that are ready now have run. Outside tests it is Barrier.Wait.
	AwaitCPU func()
	// Headroom returns how many more requests fit into the next Redis batch, if that has at most this size. If a reply is
	// overdue, stalled is the age of its call, and otherwise 0.
	Headroom func(batch int) (requests int, stalled time.Duration)
	// Shards is nil for a store that does not describe its servers.
	Shards Shards
}

// Gate is the scheduler that limits how fast an agent starts decisions. Each round, it issues permits to the
// admission queues, one for each request that may start. With 2 processors a round has 128 permits, but only 40 if
// the next Redis batch has headroom for 40. It admits everything while Run is not running.
type Gate struct {
	cfg Config
	// fullRound is the number of permits in a round if Redis has enough headroom.
	fullRound int
	start     time.Time
	wake      chan struct{}
	waited    waitTimes   // since the last report
	congested atomic.Bool // some shard is

	mu        sync.Mutex // also guards the permit pools and the admission queues
	newRound  sync.Cond
	running   bool
	lastRound time.Duration
	pool      permitPool // for the agent as a whole
	shards    []shard    // empty for a single server

	shed          [kinds]int // requests shed since the last report
	shedForShards int        // those of them that a congested shard has shed
}

// New returns a gate that has no admission queues yet.
func New(cfg Config) *Gate {
	g := &Gate{
		cfg:       cfg,
		fullRound: permitsPerProcessor * cfg.Processors,
		start:     time.Now(),
		wake:      make(chan struct{}, 1),
	}
	g.newRound.L = &g.mu
	g.pool.gate = g
	if cfg.Shards != nil && cfg.Shards.Len() > 1 {
		g.shards = make([]shard, cfg.Shards.Len())
		for i := range g.shards {
			g.shards[i].gate = g
		}
	}
	return g
}

func (g *Gate) now() time.Duration { return time.Since(g.start) }

// Run hands out permits until ctx ends. Then it admits all that still queue.
func (g *Gate) Run(ctx context.Context) {
	defer g.stop()
	for {
		redisIsFull, shardHasWaiters := g.round()
		if redisIsFull || shardHasWaiters {
			g.awaitRedis(redisIsFull)
		}
		if shardHasWaiters {
			g.askForRound()
		}
		select {
		case <-ctx.Done():
			return
		case <-g.wake:
			began := g.now()
			g.cfg.AwaitCPU()
			g.waited.addCPUWait(g.now() - began)
		}
	}
}

// awaitRedis pauses until it is time to poll the headroom again. If only some shards are full, a request for a round
// ends the pause, so that the other shards lose no throughput.
func (g *Gate) awaitRedis(allFull bool) {
	began := g.now()
	if allFull {
		time.Sleep(pollInterval)
	} else {
		select {
		case <-g.wake:
		case <-time.After(pollInterval):
		}
	}
	g.waited.addRedisWait(g.now() - began)
}

// askForRound schedules another round, without blocking. Rounds run only on demand, so an idle gate uses no CPU.
func (g *Gate) askForRound() {
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// round renews the permits, and serves the queues. redisIsFull says that no server has headroom.
func (g *Gate) round() (redisIsFull, shardHasWaiters bool) {
	g.mu.Lock()
	permits, batch := g.pool.sizeOfRound()
	g.mu.Unlock()
	headroom, stalled := g.cfg.Headroom(batch)
	g.mu.Lock()
	defer g.mu.Unlock()
	select {
	case <-g.wake: // this is the round that was asked for
	default:
	}
	now := g.now()
	g.running = true
	g.lastRound = now
	shardHasWaiters = g.serveShards(now)
	if waiting := g.pool.round(now, min(headroom, permits), stalled); waiting {
		g.askForRound()
	}
	g.newRound.Broadcast()
	return headroom <= 0, shardHasWaiters
}

func (g *Gate) stop() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running = false
	g.pool.releaseAll()
	for i := range g.shards {
		g.shards[i].releaseAll()
	}
	g.newRound.Broadcast()
}
