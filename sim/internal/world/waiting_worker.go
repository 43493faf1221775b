package world

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/waitqueue"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// worker waits for turn after turn at one agent. If the agent ends, it asks the next process.
type worker struct {
	agent *agent
	key   *key
	hall  *hall
	cost  uint32
	// most is how long one wait may last, 0 for ever.
	most quota.Micros
	// pause is the time between two waits.
	pause quota.Micros
	// patience is how long a turn may take after the healing, if the worker waits for ever. It is 0 before.
	patience quota.Micros
	// excuse is why it may wait for ever, nil if it may not.
	excuse *tolerance.Tolerance

	since quota.Micros // when it has begun to wait for this turn
	call  *waitingCall // the last one
}

func (wk *worker) world() *World { return wk.agent.region.w }

// begin begins to wait for the next turn.
func (wk *worker) begin() {
	wk.since = wk.world().loop.Now()
	wk.ask()
}

// ask sends one request that waits.
func (wk *worker) ask() {
	req := enforce.Request{
		Domain: wk.key.Domain, Hits: wk.cost, MaxDelay: wk.most.Duration(),
		Descriptors: []enforce.Descriptor{{Entries: wk.key.Entries}},
	}
	wk.call = &waitingCall{agent: wk.agent, life: wk.agent.lives, hall: wk.hall, req: req, ends: never}
	wait := &waitqueue.Wait{
		Queues: wk.hall.queuesOf(wk.agent), Name: draw.Partner, Costs: []uint64{uint64(wk.cost)},
		Deadline: waitqueue.Forever, Caller: wk.call,
	}
	if wk.most > 0 {
		wait.Deadline = wk.agent.now() + wk.most.Duration()
		wk.call.ends = wk.world().loop.Now() + wk.most
	}
	wk.call.start(wait, wk.answered)
}

// answered goes on as a client does.
func (wk *worker) answered(d enforce.Decision, admitted bool) {
	w := wk.world()
	switch {
	case admitted:
		w.count("turns of waiting callers")
		w.note("%s gives a turn to a call of %d", wk.agent.name, wk.cost)
		if !w.measures() {
			wk.since = never // its delay may be by a slower limit, and nobody can shorten it
		}
		w.loop.After(quota.MicrosOf(d.Delay), func() {
			wk.checkTurn()
			wk.since = never
			w.loop.After(wk.pause, wk.begin)
		})
	case wk.most > 0:
		w.count("waits that were given up")
		w.loop.After(wk.pause, wk.begin)
	default:
		w.count("waits that were sent again")
		w.loop.After(quota.Second, wk.ask)
	}
}

// checkTurn checks that a worker who does not give up has not waited for too long since the world is sound again.
func (wk *worker) checkTurn() {
	w := wk.world()
	if wk.most > 0 || !w.measures() {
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

// finish is for the end of the run.
func (wk *worker) finish() {
	wk.checkTurn()
	wk.call.stop()
}
