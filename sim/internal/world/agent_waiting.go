package world

import (
	"context"
	"errors"
	"iter"
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/waitqueue"
	"github.com/quorate/quorate/regional/enforce"
)

// never is later than the end of any run.
const never = quota.Micros(math.MaxInt64)

// errWaitOver represents any cancellation of a wait.
var errWaitOver = errors.New("the wait is over")

// waitingRoom holds a region's wait state: its agents' queues, and the claim in its store.
type waitingRoom struct {
	region *region
	queues map[string]*waitqueue.Queues // by the name of the agent's process
	claim  claim
}

// claim is the state of claim.lua. Times are on the store's clock.
type claim struct {
	incarnation int
	holder      string
	since, ends quota.Micros
}

func newWaitingRoom(r *region) *waitingRoom {
	return &waitingRoom{region: r, queues: map[string]*waitqueue.Queues{}}
}

func (h *waitingRoom) queuesOf(a *agent) *waitqueue.Queues {
	if h.queues[a.name] == nil {
		h.queues[a.name] = &waitqueue.Queues{}
	}
	return h.queues[a.name]
}

// execute models claim.lua.
func (h *waitingRoom) execute(holder string, age, life quota.Micros) (left quota.Micros) {
	now := h.region.time()
	c := h.claim
	isAhead := c.holder != holder && c.since <= now-age
	if isAhead && c.incarnation == h.region.lives && c.ends > now {
		return c.ends - now
	}
	if life > 0 || c.holder == holder {
		h.claim = claim{incarnation: h.region.lives, holder: holder, since: now - age, ends: now + life}
	}
	return 0
}

// waitingCall implements waitqueue.Caller for one request. The wait runs as a coroutine that yields each blocking
// operation to the event loop.
type waitingCall struct {
	agent       *agent
	life        int // the agent's incarnation on arrival
	waitingRoom *waitingRoom
	req         enforce.Request
	ends        quota.Micros // the true time of its deadline

	next  func() (func(), bool)
	stop  func()
	yield func(func()) bool
	// over is called from the event loop when the coroutine has returned.
	over func()
	// wake unblocks Await. It is nil until Await is called.
	wake func()
	// isLooking is set while the function passed to Go runs, outside the coroutine.
	isLooking bool
}

// start runs a wait as package regional does for a request over HTTP.
func (c *waitingCall) start(wait *waitqueue.Wait, answered func(d enforce.Decision, admitted bool)) {
	var d enforce.Decision
	var err error
	c.over = func() { answered(d, err == nil && !d.Over) }
	c.next, c.stop = iter.Pull(func(yield func(func()) bool) {
		c.yield = yield
		d, err = wait.Run()
		if _, mayAsk := wait.DenialAhead(); mayAsk && len(d.Statuses) == 0 {
			d, err = c.Ask()
		}
	})
	c.resume()
}

func (c *waitingCall) resume() {
	begin, blocks := c.next()
	if !blocks {
		begin = c.over
	}
	begin()
}

// block has the event loop call begin, and returns once done is called. done is idempotent.
func (c *waitingCall) block(begin func(done func())) error {
	isDone := false
	done := func() {
		if !isDone {
			isDone = true
			c.resume()
		}
	}
	if !c.yield(func() { begin(done) }) || c.agent.lives != c.life {
		return errWaitOver
	}
	return nil
}

// blockUntil is like block, with the checks of Sleep and Await, and a timeout at the true time at.
func (c *waitingCall) blockUntil(at quota.Micros, begin func(done func())) error {
	loop := &c.agent.region.w.loop
	err := c.block(func(done func()) {
		if end := min(at, c.ends); end != never {
			loop.At(max(end, loop.Now()), done)
		}
		begin(done)
	})
	if c.agent.stopping || loop.Now() >= c.ends {
		return errWaitOver
	}
	return err
}

func (c *waitingCall) Now() time.Duration { return c.agent.now() }

func (c *waitingCall) Ask() (d enforce.Decision, err error) {
	isDecided := false
	err = c.block(func(done func()) {
		c.agent.decide(c.req, func(decision enforce.Decision, ok bool) {
			d = decision
			isDecided = ok
			done()
		})
	})
	if err != nil || !isDecided {
		return enforce.Decision{}, errWaitOver
	}
	return d, nil
}

func (c *waitingCall) Claim(age, life time.Duration) (time.Duration, error) {
	if c.agent.lives != c.life {
		return 0, errWaitOver
	}
	holder := c.agent.name
	var left quota.Micros
	var failure error
	call := func() {
		_, failure = port{c.agent}.call(context.Background(), longStoreTimeout, func() {
			left = c.waitingRoom.execute(holder, quota.MicrosOf(age), quota.MicrosOf(life))
		})
	}
	if c.isLooking {
		call()
		return left.Duration(), failure
	}
	err := c.block(func(done func()) { c.agent.spawn(nil, call, func(bool) { done() }) })
	return left.Duration(), errors.Join(err, failure)
}

func (c *waitingCall) Sleep(pause time.Duration) error {
	if c.agent.lives != c.life {
		return errWaitOver // the pause was computed from the clocks of two processes
	}
	return c.blockUntil(c.agent.region.w.loop.Now()+quota.MicrosOf(pause), func(func()) {})
}

func (c *waitingCall) Await() error {
	return c.blockUntil(never, func(done func()) { c.wake = done })
}

// Wake goes through the event loop, so Await has begun by then.
func (c *waitingCall) Wake() { c.agent.region.w.loop.After(0, func() { c.wake() }) }

// Go is called only at the end of a wait.
func (c *waitingCall) Go(look func()) {
	c.agent.region.w.loop.After(0, func() {
		c.isLooking = true
		c.agent.spawn(nil, look, func(bool) {})
	})
}
