package world

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

const (
	millisecond = quota.Second / 1000
	// These timeouts correspond to redisbucket's Budget and Patience.
	shortStoreTimeout = 25 * millisecond
	longStoreTimeout  = 250 * millisecond
)

// call is one call of a region's store, from an agent's process.
//
//	sent ──lag──► the store is paused ──► executed ──lag──► answered
//
// The agent may give up at any time between these. The store executes the call all the same.
type call struct {
	// answeredAt is when the reply arrives, even after a timeout. It is meaningless if the reply is lost.
	answeredAt quota.Micros
	lost       bool
}

// call runs execute in the store, and waits until patience or the deadline of ctx expires. On error, the returned call
// is nil if it was never sent.
func (p port) call(ctx context.Context, patience quota.Micros, execute func()) (*call, error) {
	if err := p.reach(); err != nil {
		return nil, err
	}
	w := p.a.region.w
	c := &call{answeredAt: w.loop.Now()}
	if w.running == nil || w.running.yield == nil {
		execute()
		err := p.reply()
		c.lost = err != nil
		return c, err
	}
	if ctx.Err() != nil {
		return nil, enforce.ErrStoreDown
	}

	executeAt := max(w.loop.Now()+w.anyLag(), p.a.region.pausedUntil)
	w.loop.At(executeAt, execute)
	c.answeredAt = executeAt + w.anyLag()
	c.lost = p.reply() != nil

	giveUpAt := w.loop.Now() + patience
	if at, ok := ctx.Deadline(); ok {
		giveUpAt = min(giveUpAt, quota.Micros(at.UnixMicro())+1)
	}
	if !c.lost && c.answeredAt < giveUpAt {
		w.running.sleepUntil(c.answeredAt)
		return c, nil
	}
	w.tolerances.Happen(tolerance.StoreTimeout)
	w.running.sleepUntil(giveUpAt)
	if !c.lost {
		w.count("store replies late")
	}
	return c, enforce.ErrStoreDown
}

// storeTimes is the latency model for store calls.
type storeTimes struct {
	// lag is the maximum normal one-way latency, or 0 if calls are instantaneous.
	lag quota.Micros
	// stragglers is the fraction of messages that take much longer.
	stragglers float64
}

var _ = activity(draw.SlowStores, func(w *World) {
	w.stores.lag = draw.OneOf[quota.Micros](w.rand, 1, 4, 12) * millisecond
	w.stores.stragglers = draw.OneOf(w.rand, 0, 0.02)
})

var _ = activity(draw.StorePauses, func(w *World) { w.often(3*quota.Second, w.pauseStore) })

// lag returns the maximum normal one-way latency between an agent and its store, which may be 0.
func (w *World) lag() quota.Micros { return w.stores.lag }

// anyLag draws the latency of one message between an agent and its store. Before healing, it has a long tail.
func (w *World) anyLag() quota.Micros {
	if w.healed {
		return millisecond / 10
	}
	most := w.stores.lag
	if w.rand.Float64() < w.stores.stragglers {
		most = 2 * longStoreTimeout
	}
	return w.between(1, most)
}

func (w *World) pauseStore() {
	r := w.anyRegion()
	r.pause(draw.OneOf[quota.Micros](w.rand, 30, 100, 400, 1500) * millisecond)
}

// pause stalls a store for d. It then runs the calls that queued up.
func (r *region) pause(d quota.Micros) {
	w := r.w
	w.count("stores paused")
	w.tolerances.Happen(tolerance.StoreTimeout)
	w.note("store of %s pauses for %v", r.name, d.Duration())
	r.trouble(d)
	r.pausedUntil = max(r.pausedUntil, w.loop.Now()+d)
}
