package world

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/waitqueue"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// worker sends blocking requests to one agent in a loop. If the agent exits, it retries with the next process.
type worker struct {
	agent *agent
	key   *key
	hall  *waitingRoom
	cost  uint32
	// maxWait is the timeout of one wait, or 0 for none.
	maxWait quota.Micros
	// pause is the time between two waits.
	pause quota.Micros
	// patience bounds the wait of a worker without a timeout, after healing. It is 0 before.
	patience quota.Micros
	// excuse is the tolerance under which the worker may starve, or nil.
	excuse *tolerance.Tolerance

	since quota.Micros // start of the current wait
	call  *waitingCall // the last one
}

func (wk *worker) world() *World { return wk.agent.region.w }

// begin starts waiting for the next turn.
func (wk *worker) begin() {
	wk.since = wk.world().loop.Now()
	wk.ask()
}

// ask sends one blocking request.
func (wk *worker) ask() {
	req := enforce.Request{
		Domain: wk.key.Domain, Hits: wk.cost, MaxDelay: wk.maxWait.Duration(), Waits: true,
		Descriptors: []enforce.Descriptor{{Entries: wk.key.Entries}},
	}
	wk.call = &waitingCall{agent: wk.agent, life: wk.agent.lives, waitingRoom: wk.hall, req: req, ends: never}
	wait := &waitqueue.Wait{
		Queues: wk.hall.queuesOf(wk.agent), Name: draw.Partner, Costs: []uint64{uint64(wk.cost)},
		Deadline: waitqueue.Forever, Caller: wk.call,
	}
	if wk.maxWait > 0 {
		wait.Deadline = wk.agent.now() + wk.maxWait.Duration()
		wk.call.ends = wk.world().loop.Now() + wk.maxWait
	}
	wk.call.start(wait, wk.answered)
}

// answered handles a response as a client would.
func (wk *worker) answered(d enforce.Decision, admitted bool) {
	w := wk.world()
	switch {
	case admitted:
		w.count("turns of waiting callers")
		w.note("%s gives a turn to a call of %d", wk.agent.name, wk.cost)
		if !w.measures() {
			wk.since = never // the delay may stem from a slower limit, and cannot be shortened
		}
		w.loop.After(quota.MicrosOf(d.Delay), func() {
			wk.checkTurn()
			wk.since = never
			w.loop.After(wk.pause, wk.begin)
		})
	case wk.maxWait > 0:
		w.count("waits that were given up")
		w.loop.After(wk.pause, wk.begin)
	default:
		w.count("waits that were sent again")
		w.loop.After(quota.Second, wk.ask)
	}
}

// checkTurn checks that a worker without a timeout has not starved since healing.
func (wk *worker) checkTurn() {
	w := wk.world()
	if wk.maxWait > 0 || !w.measures() {
		return
	}
	if wk.excuse != nil {
		w.tolerances.Apply(wk.excuse, wk.key.key)
		return
	}
	if wk.patience < w.plan.Duration-w.measureFrom() {
		w.count("turns that were timed")
	}
	// The last checks of budgets come after the plan's end, and have faults of their own.
	waited := min(w.loop.Now(), w.plan.Duration) - max(wk.since, w.measureFrom())
	if waited <= wk.patience {
		return
	}
	what := fmt.Sprintf("a call of %d has waited at %s for %v, and may take %v",
		wk.cost, wk.agent.name, waited.Duration(), wk.patience.Duration())
	if wk.key.first.InFixedWindows() {
		w.meet(tolerance.NoOrder, "Turns: %s", what)
		return
	}
	w.violate("Turns", "%s", what)
}

// finish checks and cancels the last wait at the end of the run.
func (wk *worker) finish() {
	wk.checkTurn()
	wk.call.stop()
}
