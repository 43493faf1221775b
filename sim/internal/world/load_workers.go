package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/waitqueue"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/ratecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// In a long world, the workers begin shortly before the healing.
var _ = activity(draw.WaitingCallers, func(w *World) {
	w.loop.At(max(w.loop.Now(), w.faultsEnd()-draw.FaultsFor), w.startWorkers)
})

// longPause is the think time of a slow worker.
const longPause = 300 * millisecond

// startWorkers starts four workers per region: two cheap ones and one with a short timeout at the first agent, and an
// expensive one at the last.
func (w *World) startWorkers() {
	at := slices.IndexFunc(w.keys, func(k *key) bool { return k.Entries[0].Value == draw.Partner })
	if at < 0 {
		return // a scenario that has the feature without the key
	}
	k := w.keys[at]
	burst := k.limit.Burst
	for _, l := range k.more {
		burst = min(burst, l.Burst)
	}
	crew := workerGroup{w: w, key: k, cheap: uint32(max(1, burst.Floor()/40))}
	for range w.regions {
		crew.costly = append(crew.costly, uint32(max(1, burst.Floor()/draw.OneOf[int64](w.rand, 2, 5, 10))))
	}
	for _, r := range w.regions {
		cheap := worker{agent: r.agents[0], key: k, hall: newWaitingRoom(r), cost: crew.cheap}
		cheap.pause = draw.OneOf(w.rand, millisecond, longPause)
		if k.first.Settle {
			cheap.pause = longPause // such a limit denies no cost, so nothing else slows the worker
		}
		cheap.excuse = crew.excuseFor(r, cheap.cost)
		hasty := cheap
		hasty.maxWait = draw.OneOf(w.rand, 100*millisecond, 2*quota.Second)
		hasty.pause = 200 * millisecond
		large := cheap
		large.agent = r.agents[len(r.agents)-1]
		large.cost = crew.costly[r.number]
		large.excuse = crew.excuseFor(r, large.cost)
		for _, one := range []worker{cheap, cheap, hasty, large} {
			w.loop.At(w.measureFrom(), func() { one.patience = crew.patienceIn(r) })
			one.begin()
			w.atEnd(one.finish)
		}
	}
}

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
		w.note("%s gives a turn to a call for %d of %s", wk.agent.name, wk.cost, wk.key.key)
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

// workerGroup holds the request costs of a key's workers.
type workerGroup struct {
	w      *World
	key    *key
	cheap  uint32   // of three workers in each region
	costly []uint32 // of the fourth, by region
}

func (c workerGroup) limits() []rules.Limit {
	return append([]rules.Limit{*c.key.first}, c.key.more...)
}

// patienceIn returns how long a turn may take in a region: twice as long as one queue with the region's part of the
// slowest limit would take. If the regions take turns at a limit, each of the others may have its turn first.
func (c workerGroup) patienceIn(r *region) quota.Micros {
	patience := tolerance.LateLease + 2*c.round(r) + c.repayment() + c.longestDelay()
	if !slices.ContainsFunc(c.limits(), c.needsTurns) {
		return patience
	}
	for _, other := range c.w.regions {
		if other != r {
			patience += tolerance.LateTurn + c.round(other)
		}
	}
	return patience
}

// needsTurns reports whether a burst cannot hold the costly calls of all regions at once.
func (c workerGroup) needsTurns(l rules.Limit) bool {
	var together quota.Tokens
	for _, r := range c.w.regions {
		together += max(quota.Whole(uint64(c.costly[r.number])), c.keptBy(r, l.Limit))
	}
	return !l.Whole && together > l.Burst
}

// keptBy returns the part of a burst that a region never lends.
func (c workerGroup) keptBy(r *region, l quota.Limit) quota.Tokens {
	if l.Window == 0 || l.Whole {
		return 0
	}
	return l.StandingShare(r.name, c.w.plan.Shares()).Burst
}

// repayment returns how long a local_first limit may admit nothing while the regions repay their overshoot.
func (c workerGroup) repayment() quota.Micros {
	if !c.key.isLocalFirst() {
		return 0
	}
	l := c.key.limit
	return timeFor(ratecheck.Ahead(l.Capacity, len(c.w.regions))-l.Burst, l.Rate.PerSecond())
}

// longestDelay returns how long a shaped call may be held back after it was admitted: the time of a full queue.
func (c workerGroup) longestDelay() quota.Micros {
	if l := c.key.first; l.Shape {
		return timeFor(l.Burst, l.Rate.PerSecond())
	}
	return 0
}

// round returns how long the slowest limit takes to serve each of a region's workers once: the time to refill their
// costs and the debt at the region's share, plus one window.
func (c workerGroup) round(r *region) (longest quota.Micros) {
	for _, l := range c.limits() {
		debt := l.MaxDebt
		if l.OnColdStart == rules.OnColdStartAdmit {
			debt += l.Burst
		}
		debt = max(debt, r.debt(c.w.current(c.w.life(c.key)))) // from a store outage
		tokens := quota.Whole(uint64(3*c.cheap+c.costly[r.number])) + debt
		if l.InFixedWindows() { // same throughput as a sliding window
			l.Window = l.Rate.Per
		}
		longest = max(longest, timeFor(tokens, c.partOf(r, &l))+l.Window)
	}
	return longest
}

// partOf returns a region's fair share, in tokens per second.
func (c workerGroup) partOf(r *region, l *rules.Limit) float64 {
	whole := l.Steady(l.Capacity).PerSecond()
	switch {
	case l.Enforcement == rules.EnforcementLocalFirst: // it has no weights
		return whole / float64(len(c.w.regions))
	case l.Whole:
		return whole
	}
	wants := map[string]float64{}
	for _, other := range c.w.regions {
		wants[other.name] = whole
	}
	return Divide(l.Limit, c.w.plan.Shares(), wants)[r.name]
}

// timeFor returns the time to refill tokens at a rate.
func timeFor(tokens quota.Tokens, perSecond float64) quota.Micros {
	const longest = 1e9 // seconds, for a region without a part
	return quota.Micros(min(float64(tokens.Floor())/perSecond, longest) * float64(quota.Second))
}

// excuseFor returns the tolerance under which a call may starve, or nil.
func (c workerGroup) excuseFor(r *region, cost uint32) *tolerance.Tolerance {
	left := c.key.limit.Burst
	for _, other := range c.w.regions {
		if other != r {
			left -= c.keptBy(other, c.key.limit)
		}
	}
	if quota.Whole(uint64(cost)) > left {
		return tolerance.TooLarge
	}
	return nil
}
